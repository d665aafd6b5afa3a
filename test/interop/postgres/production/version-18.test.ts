/** A realistic database with a logical subscriber goes through faults without an operator. */
import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { chosen } from '../faults.ts';
import { events } from './events.ts';
import { inProduction } from './in-production.ts';
import { needs } from './large-database.ts';

const trials = chosen(
  events,
  'a move that the arbitrator runs',
  'the holder is cut off while clients still reach it',
  'the server is killed',
  'a restart of the resource',
  'the disk of the standby stalls',
  'the standby returns from a snapshot',
  'the standby lags on a slow link, then a move',
);

describeWith([...needs, 'other-postgresql'], 'PostgreSQL 18 in production', () => {
  inProduction({ version: 18 }, (subject) => playOrdeal({ subject, trials, searched: events }));
});
