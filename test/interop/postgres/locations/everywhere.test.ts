/** Commits wait for all standbys, so no fault may cost one. */
import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { needsWithDisks } from '../database-hosts.ts';
import { chosen } from '../faults.ts';
import { useLocations } from './faults.ts';

describeWith(needsWithDisks, 'four hosts with replication everywhere', () => {
  const { subject, faults } = useLocations('everywhere');
  const trials = chosen(
    faults,
    'the primary loses its power',
    'its location loses its power',
    'the other location loses its power',
    'it moves to the other location',
  );
  playOrdeal({ subject, trials, searched: faults });
});
