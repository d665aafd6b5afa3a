/**
 * Notices when a tablespace has lost its data. A server that replays a write to an empty mount point creates the folder of its version
 * again, so the folder alone proves nothing.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { listAsOwner } from '../../../../core/host/owned-files.ts';
import { majorVersion } from '../server/configuration.ts';
import { isTablespaceEntry, tablespacesOf } from '../server/layout.ts';
import { markAsDamaged } from '../server/read-data.ts';
import { hasFile, postmasterOf, type Server, STANDBY_SIGNAL } from '../server/server.ts';

/** The devices on which a tablespace has been seen since just before the start of the server, with and without its folder. */
export interface TablespaceDevices {
  readonly filled: Set<number>;
  readonly empty: Set<number>;
}

/** `seen` is by OID, because a new tablespace may get the path of a dropped one. It reads the volume, which must not be stalled. */
export function examineTablespace(
  server: Server,
  path: string,
  seen: Map<string, TablespaceDevices>,
): 'missing' | 'replaced' | null {
  const [oid] = [...tablespacesOf(server)].find(([, one]) => one === path) ?? [];
  if (oid === undefined) return null;
  const devices = seen.get(oid) ?? { filled: new Set(), empty: new Set() };
  seen.set(oid, devices);
  const { dev } = statSync(path);
  const own = listAsOwner(server.owner, path).find((name) =>
    isTablespaceEntry(name, majorVersion(server)),
  );
  devices[own === undefined ? 'empty' : 'filled'].add(dev);
  if (own === undefined) return 'missing';
  // An operator may create the folder of a tablespace for temporary files again, but not that of a database in it.
  const isCreatedAgain =
    devices.empty.has(dev) &&
    listAsOwner(server.owner, join(path, own)).some((name) => /^\d+$/.test(name));
  if ((devices.filled.size === 1 && !isCreatedAgain) || postmasterOf(server) === null) return null;
  if (hasFile(server, STANDBY_SIGNAL))
    markAsDamaged(
      server,
      `the volume of the tablespace in ${path} was replaced or empty while the standby ran, so its data is incomplete; check that the right volume is mounted`,
    );
  return 'replaced';
}
