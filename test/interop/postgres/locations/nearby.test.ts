/** Commits wait only for the neighbour, so the loss of a location may cost the latest ones. */
import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { needsWithDisks } from '../database-hosts.ts';
import { chosen } from '../faults.ts';
import { useLocations } from './faults.ts';

describeWith(needsWithDisks, 'four hosts with replication nearby', () => {
  const { subject, faults } = useLocations('nearby');
  const trials = chosen(
    faults,
    'the primary is cut off',
    'its neighbour loses its power',
    'its location is cut off',
    'the link between the locations breaks',
    'it moves to the other location, which lags on a slow link',
  );
  playOrdeal({ subject, trials, searched: faults });
});
