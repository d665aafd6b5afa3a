/** Gives tests the packets and client outputs that were recorded from Debian's booth. */
import { readFileSync } from 'node:fs';
import { assert } from '../../core/base/assert.ts';
import { loadKey, type AuthKey } from '../../core/ring/wire/authentication.ts';
import { keys, type KeyName, type Packet, type Recording } from './model.ts';

export const recording: Recording = JSON.parse(
  readFileSync(new URL('recording.json', import.meta.url), 'utf8'),
);

export const recordedRuns = recording.rings.flatMap(({ name, config, runs }) =>
  runs.map((run, step) => ({ ...run, ring: name, config, step })),
);

export const recordedPackets: readonly Packet[] = [
  ...recording.rings.flatMap(({ datagrams }) => datagrams),
  ...recordedRuns.flatMap(({ packets }) => packets),
];

/** The successful runs of the commands that begin with `prefix`. There is at least one. */
export function runsOf(prefix: string): typeof recordedRuns {
  const runs = recordedRuns.filter(
    ({ command, code, stdout }) => command.startsWith(prefix) && code === 0 && stdout !== '',
  );
  assert(runs.length > 0, `"${prefix}" was recorded`);
  return runs;
}

/** The key as a daemon loads it from its file. */
export function keyNamed(name: KeyName | null): AuthKey | null {
  if (name === null) return null;
  const loaded = loadKey(Buffer.from(keys[name].file, 'latin1'));
  assert(loaded.ok, `the key "${name}" loads`);
  return loaded.value;
}
