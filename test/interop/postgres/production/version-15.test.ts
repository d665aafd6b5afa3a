/** A realistic database in Debian's layout goes through faults without an operator. */
import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { chosen } from '../faults.ts';
import { events } from './events.ts';
import { inProduction } from './in-production.ts';
import { needs } from './large-database.ts';

const trials = chosen(
  events,
  'a planned move',
  'the standby lags on a slow link, then a power cut',
  'the keeper is killed, and then the standby server',
  'a restart of the daemon',
  'the disk of the primary stalls',
  'both sites lose their power, and the primary returns first, from a snapshot',
);

describeWith(needs, 'PostgreSQL 15 in production', () => {
  inProduction({ version: 15 }, (subject) => playOrdeal({ subject, trials, searched: events }));
});
