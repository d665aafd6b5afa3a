/** Keeps the last change of each setting beside the data directory, for the sites that have missed it. */
import { join } from 'node:path';
import { Check } from 'typebox/schema';
import { parseJson } from '../../../../core/base/json.ts';
import type { Data } from '../decide/facts.ts';
import { SharedSettings } from '../documents/notes.ts';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { presentValues, type SettingChanges } from './replication-settings.ts';
import { ownFolder, type Server } from './server.ts';

export const sharedSettingsFile = (server: Server): string =>
  join(ownFolder(server), 'settings.json');

/** If the file is missing or damaged, the other sites have the changes. */
export function knownSettings(server: Server): SharedSettings {
  const stored = parseJson(
    Buffer.from(readAsOwner(server.owner, sharedSettingsFile(server)) ?? '{}', 'latin1').toString(),
  );
  return Check(SharedSettings, stored) ? stored : {};
}

/** A value that ALTER SYSTEM or a restore has replaced since is not passed on. */
export function readSharedSettings(server: Server): NonNullable<Data['settings']> {
  const known = knownSettings(server);
  const names = Object.keys(known);
  const present = names.length === 0 ? {} : presentValues(server, names);
  return {
    known,
    offered: Object.fromEntries(
      Object.entries(known).filter(([name, { value }]) => present[name] === value),
    ),
  };
}

/** Call it after postgresql.auto.conf has the values, so that a crash in between only repeats the change. */
export const storeSharedSettings = (server: Server, settings: SharedSettings): void =>
  writeAsOwner(
    server.owner,
    sharedSettingsFile(server),
    Buffer.from(`${JSON.stringify({ ...knownSettings(server), ...settings })}\n`).toString(
      'latin1',
    ),
  );

export const withVersion = (changes: SettingChanges, version: number): SharedSettings =>
  Object.fromEntries(Object.entries(changes).map(([name, value]) => [name, { value, version }]));
