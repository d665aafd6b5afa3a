/** Changes the settings of the server of this host while it is down. A server that does not start has no keeper that could do that. */
import { existsSync } from 'node:fs';
import type { ActionResult } from '../decide/actions.ts';
import type { SharedSettings } from '../documents/notes.ts';
import { obeySettingsTask, type SettingsTask } from '../server/change-settings.ts';
import type { PostgresRecord } from '../server/record.ts';
import { unusableMark } from '../server/replication-settings.ts';
import { hasFile, postmasterOf } from '../server/server.ts';
import { knownSettings } from '../server/shared-settings.ts';
import type { Database } from './database.ts';
import { findServer } from './find-server.ts';
import { cleanUpResource } from './resource.ts';

export interface StoppedServer {
  readonly settings: SharedSettings;
  readonly obey: (task: SettingsTask) => Promise<ActionResult>;
}

/** null: it runs, or its data is missing or unusable. */
export async function stoppedServer(
  database: Database,
  { pgdata, offer }: PostgresRecord,
): Promise<StoppedServer | null> {
  const server = await findServer(pgdata, offer.version).catch(() => null);
  if (
    server === null ||
    !hasFile(server, 'global/pg_control') ||
    existsSync(unusableMark(server)) ||
    postmasterOf(server) !== null
  )
    return null;
  const use = { isSynchronous: offer.maxLag === undefined, hasLogicalSlots: false };
  return {
    settings: knownSettings(server),
    obey: async (task) => {
      const result = await obeySettingsTask(server, task, use);
      // The change is made even if the cluster does not answer, and status then still shows the failed start.
      if (task.kind === 'set' && result.failure === undefined)
        await cleanUpResource({ ...database, pgdata, warn: () => undefined }).catch(
          () => undefined,
        );
      return result;
    },
  };
}
