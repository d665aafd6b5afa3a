/** A realistic database at three sites, each with a PgBouncer, goes through faults without an operator. */
import { playOrdeal } from '../../../lab/ordeal.ts';
import { describeWith } from '../../../support/requirements.ts';
import { inProduction } from './in-production.ts';
import { needs } from './large-database.ts';
import { furtherPooledEvents, pooledEvents, withPoolers } from './pooled-sites.ts';

describeWith([...needs, 'pgbouncer'], 'three sites with PgBouncer in production', () => {
  inProduction({ version: 15, hasPoolers: true }, (database, pooled) =>
    playOrdeal({
      subject: () => withPoolers(database(), pooled()),
      trials: pooledEvents,
      searched: furtherPooledEvents,
    }),
  );
});
