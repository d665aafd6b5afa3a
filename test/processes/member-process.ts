// One run of the daemon of a member, and its journal.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { memberIdOfAddress, parseAddress, type MemberId } from '../../core/base/address.ts';
import { assert } from '../../core/base/assert.ts';
import { readJournal } from '../../core/daemon/journal/journal-format.ts';
import { loadKey, type AuthKey } from '../../core/ring/wire/authentication.ts';
import { isStarted, untilServing, type Daemon, type LogLine } from '../support/ring-daemon.ts';
import { waitUntil } from '../support/wait-until.ts';

export const TICKET = 't';
/** For what must happen in the end, on a machine of any speed. */
export const PATIENT = { timeoutMs: 90_000, everyMs: 100 };

export interface MemberProcess extends Daemon {
  readonly address: string;
  readonly stateDir: string;
  readonly lockPath: string;
  /** The newest journal record of the ticket. */
  record(ticket?: string): Readonly<Record<string, unknown>>;
}

export const waitForStart = (member: MemberProcess): Promise<void> =>
  untilServing(
    member,
    () => member.output().includes('"event":"started"') && isStarted(member.lockPath),
    { ...PATIENT, everyMs: 20 },
  );

/** Waits until a member without memory has heard from all others and may vote (R7). */
export const hasMemory = (member: MemberProcess): Promise<LogLine> =>
  member.waitForEvent('abstention-ended', PATIENT);

export const loggedBy = (member: Daemon, event: string): readonly LogLine[] =>
  member.log().filter((line) => line.event === event);

/** All that the journal has of a ticket, oldest first. */
export const recordsOf = (stateDir: string, ticket: string) =>
  readJournal(readFileSync(join(stateDir, 'journal'))).entries.filter(
    (entry) => entry['ticket'] === ticket,
  );

export function newestRecord(stateDir: string, ticket: string): Readonly<Record<string, unknown>> {
  const found = recordsOf(stateDir, ticket).at(-1);
  assert(found !== undefined, `the journal in ${stateDir} knows ${ticket}`);
  return found;
}

/** When the member's lease ends, by the clock of this boot. null: it has none. */
export const leaseUntil = (member: MemberProcess): number | null =>
  (member.record()['lease'] as { until: number } | null)?.until ?? null;

export async function untilRenewed(holder: MemberProcess, count = 1): Promise<void> {
  for (let renewal = 0; renewal < count; renewal += 1) {
    const before = leaseUntil(holder) ?? 0;
    const isLater = () => (leaseUntil(holder) ?? 0) > before;
    await waitUntil(`a renewal at ${holder.name}`, isLater, { ...PATIENT, everyMs: 50 });
  }
}

export function idOfAddress(text: string): MemberId {
  const address = parseAddress(text);
  assert(address !== null, `${text} is an address`);
  return memberIdOfAddress(address);
}

export function keyOf(text: string): AuthKey {
  const loaded = loadKey(new TextEncoder().encode(text));
  assert(loaded.ok, 'a usable key');
  return loaded.value;
}
