import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { needsWithDisks } from '../database-hosts.ts';
import { chosen } from '../faults.ts';
import { useSlowLink } from './slow-link.ts';

describeWith(needsWithDisks, 'a bulk load over a slow link, with replication everywhere', () => {
  const { subject, faults } = useSlowLink('everywhere');
  const trials = chosen(faults, 'nothing else happens', 'it moves to its neighbour');
  playOrdeal({ subject, trials, searched: faults });
});
