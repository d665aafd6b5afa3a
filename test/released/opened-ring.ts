/** Daemons of any release on the state that another one has left. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bootNote } from '../../core/daemon/journal/boot-note.ts';
import type { LogLine } from '../support/ring-daemon.ts';
import { waitUntil } from '../support/wait-until.ts';
import type { Files } from './host-files.ts';
import { freePorts, members, ringIn, type Ring } from './ring.ts';
import { installState } from './state.ts';

export interface OpenedRing extends Ring {
  /** Ends the members in order where they still run, and removes all files. */
  readonly remove: () => void;
}

/** Puts the stored state in place; `boot` as in `installState`. Nothing runs yet. */
export async function placeRing(
  dist: string,
  state: Files,
  boot: 'same' | 'other',
): Promise<OpenedRing> {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-released-'));
  const ports = await freePorts();
  installState(state, folder, { ports, boot });
  const ring = ringIn(folder, dist, ports);
  return {
    ...ring,
    remove: () => {
      ring.close();
      rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 50 });
    },
  };
}

/**
 * Gives the ring a new key while nobody runs, as a careful operator does: members remember the one they ran with, and
 * take it too. `old.conf` has that one.
 */
export function changeKey({ folder }: Ring): void {
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  const write = (name: string, text: string): void =>
    writeFileSync(join(folder, name), text, { mode: 0o600 });
  write('1/old.key', read('1/ring.key'));
  write('1/old.conf', read('1/ring.conf').replace('ring.key', 'old.key'));
  for (const member of members) write(`${String(member)}/ring.key`, 'the second key of the ring');
}

/** A killed daemon also leaves a note outside its state directory, with the checksum and number of its last frame. */
export function leaveNotes({ folder }: Ring): void {
  for (const member of members) {
    const stateDir = join(folder, String(member), 'state');
    const frames = readFileSync(join(stateDir, 'journal'), 'utf8').trimEnd().split('\n');
    const note = bootNote(stateDir);
    note.write(frames.at(-1)?.split(' ', 2).join(' ') ?? '');
    note.close();
  }
}

export const eventsOf = (
  ring: Ring,
  member: (typeof members)[number],
  event: string,
): readonly LogLine[] => ring.log(member).filter((line) => line['event'] === event);

/** All run, know each other, and the move that was under way has ended. */
export async function startAll(ring: Ring): Promise<void> {
  await Promise.all(members.map((member) => ring.start(member)));
  await waitUntil('the move to end', () => eventsOf(ring, 1, 'move-ended').length > 0, {
    timeoutMs: 120_000,
  });
}

/** What a daemon says of state that it cannot use, or does without. */
export const complaint =
  /^(?:abstaining|certificate-made|(?:journal|history|cib-file|api-identity|api-tokens|move-file|probation)\b)/;
