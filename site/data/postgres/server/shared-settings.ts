/** Keeps the last change of each setting beside the data directory, for the sites that have missed it. */
import { join } from 'node:path';
import { Check } from 'typebox/schema';
import { parseJson } from '../../../../core/base/json.ts';
import type { Data } from '../decide/facts.ts';
import { ASSUMED_COPIES, isOption, MIN_COPIES } from '../decide/options.ts';
import { newerSettings } from '../decide/shared-settings.ts';
import { SharedSettings } from '../documents/notes.ts';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { presentValues, type SettingChanges } from './replication-settings.ts';
import { ownFolder, type Server } from './server.ts';

export const sharedSettingsFile = (server: Server): string =>
  join(ownFolder(server), 'settings.json');

/** A second record of `min-copies`. That it exists shows that the option was set, even if neither file can be read. */
export const minCopiesFile = (server: Server): string => join(ownFolder(server), 'min-copies.json');

/** null: the file is damaged. */
function readSettings({ owner }: Server, path: string): SharedSettings | null {
  const stored = parseJson(Buffer.from(readAsOwner(owner, path) ?? '{}', 'latin1').toString());
  return Check(SharedSettings, stored) ? stored : null;
}

/** If a file is missing or damaged, the other sites have the changes. */
export function knownSettings(server: Server): SharedSettings {
  const known = readSettings(server, sharedSettingsFile(server)) ?? {};
  const second = readSettings(server, minCopiesFile(server)) ?? { [MIN_COPIES]: ASSUMED_COPIES };
  return { ...known, ...newerSettings(known, [second]) };
}

/** A value that ALTER SYSTEM or a restore has replaced since is not passed on. */
export function readSharedSettings(server: Server): NonNullable<Data['settings']> {
  const known = knownSettings(server);
  const names = Object.keys(known);
  const present = names.length === 0 ? {} : presentValues(server, names);
  return {
    known,
    offered: Object.fromEntries(
      Object.entries(known).filter(
        ([name, { value }]) => isOption(name) || present[name] === value,
      ),
    ),
  };
}

/** Call it after postgresql.auto.conf has the values, so that a crash in between only repeats the change. */
export function storeSharedSettings(server: Server, settings: SharedSettings): void {
  const write = (path: string, content: SharedSettings): void =>
    writeAsOwner(
      server.owner,
      path,
      Buffer.from(`${JSON.stringify(content)}\n`).toString('latin1'),
    );
  const all = { ...knownSettings(server), ...settings };
  const copies = all[MIN_COPIES];
  if (copies !== undefined) write(minCopiesFile(server), { [MIN_COPIES]: copies });
  write(sharedSettingsFile(server), all);
}

export const withVersion = (changes: SettingChanges, version: number): SharedSettings =>
  Object.fromEntries(Object.entries(changes).map(([name, value]) => [name, { value, version }]));
