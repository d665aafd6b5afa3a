/** Steps that the primary's setup, its rollback and the release of a server have in common. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { changeCopy } from '../../../client/ask-copies.ts';
import { asOwner, writeAsOwner } from '../../../host/postgres/owner.ts';
import { writeSettings } from '../../../host/postgres/replication-settings.ts';
import { type Server, STANDBY_SIGNAL } from '../../../host/postgres/server.ts';
import { type Session, must } from './session.ts';

export async function markOtherSites(session: Session): Promise<void> {
  for (const { address } of session.copies.sites.filter(({ isSelf }) => !isSelf))
    must(await changeCopy(session, { kind: 'behind', site: address }, null));
}

/** Removes the agent's settings from a stopped server. Unless it is made writable, it starts as a standby without a primary. */
export function leaveReplication(server: Server, isWritable: boolean): void {
  writeSettings(server, { primary_conninfo: undefined, synchronous_standby_names: undefined });
  const signal = join(server.pgdata, STANDBY_SIGNAL);
  // A primary that was stopped and has not started since lacks the file.
  if (isWritable) asOwner(server.owner, () => rmSync(signal, { force: true }));
  else writeAsOwner(server.owner, signal, '');
}
