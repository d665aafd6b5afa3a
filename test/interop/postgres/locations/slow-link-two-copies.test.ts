import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { needsWithDisks } from '../database-hosts.ts';
import { chosen } from '../faults.ts';
import { useSlowLink } from './slow-link.ts';

describeWith(needsWithDisks, 'a bulk load over a slow link, with min-copies 2', () => {
  const { subject, faults } = useSlowLink('nearby', 2);
  const trials = chosen(faults, 'all replication breaks', 'the primary loses its power');
  playOrdeal({ subject, trials, searched: faults });
});
