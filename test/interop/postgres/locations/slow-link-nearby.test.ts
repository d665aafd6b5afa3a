import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { needsWithDisks } from '../database-hosts.ts';
import { chosen } from '../faults.ts';
import { useSlowLink } from './slow-link.ts';

describeWith(needsWithDisks, 'a bulk load over a slow link, with replication nearby', () => {
  const { subject, faults } = useSlowLink('nearby');
  const trials = chosen(faults, 'it moves to its neighbour', 'its neighbour loses its power');
  playOrdeal({ subject, trials, searched: faults });
});
