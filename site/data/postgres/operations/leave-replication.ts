/** Steps that the primary's setup, its rollback and the release of a server have in common. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { askKeeperDesk, changeCopy } from '../../../../core/client/ask-copies.ts';
import {
  asOwner,
  listAsOwner,
  removeAsOwner,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { setOwnLines, writeSettings } from '../server/replication-settings.ts';
import { STANDBY_SIGNAL, timelineFile, type Server } from '../server/server.ts';
import { slotRecordOf } from '../server/slot-record.ts';
import { isOwnSlot } from '../decide/names.ts';
import { NO_FLOOR } from '../../../../core/ring/wire/floor.ts';
import type { LocalDatabase } from './host-steps.ts';
import { must } from './database.ts';

export async function markOtherSites(database: LocalDatabase): Promise<void> {
  for (const { address } of database.copies.sites.filter(({ isSelf }) => !isSelf))
    must(await changeCopy(database, { kind: 'behind', site: address }, null));
}

/** Removes the agent's settings from a stopped server. Unless it is made writable, it starts as a standby without a primary. */
export function leaveReplication(server: Server, isWritable: boolean): void {
  writeSettings(server, {
    primary_conninfo: null,
    synchronous_standby_names: null,
    synchronized_standby_slots: null,
    sync_replication_slots: null,
  });
  setOwnLines(server, server.config, {});
  // Nothing would read these slots any more, and they would keep all WAL.
  const slots = join(server.pgdata, 'pg_replslot');
  const copies = isWritable ? [] : (slotRecordOf(server)?.declared ?? []);
  for (const name of listAsOwner(server.owner, slots).filter(
    (one) => isOwnSlot(one) || copies.includes(one),
  ))
    removeAsOwner(server.owner, join(slots, name));
  const signal = join(server.pgdata, STANDBY_SIGNAL);
  // A primary that was stopped and has not started since lacks the file.
  if (isWritable) asOwner(server.owner, () => rmSync(signal, { force: true }));
  else writeAsOwner(server.owner, signal, '');
}

/** The next keeper that runs a primary stores a new floor. Call it only while the other sites are marked, and no keeper runs here. */
export async function discardFloor(database: LocalDatabase, server: Server): Promise<void> {
  removeAsOwner(server.owner, timelineFile(server));
  if (
    database.copies.servesKeepers === true &&
    must(await askKeeperDesk(database, {})).floor !== undefined
  )
    must(await changeCopy(database, { kind: 'floor', value: NO_FLOOR }, null));
}
