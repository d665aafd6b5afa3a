// The ledger of the writes that a service has acknowledged to a client, and what must hold for them after any fault.
// The demo and the benchmark use it too, so it does not import vitest.
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../support/wait-until.ts';

export interface Write {
  /** A `probe` has not waited for a replica, so it may be lost. An `error` has its message in `id`. */
  readonly kind: 'commit' | 'probe' | 'error';
  /** Where the client has sent it. */
  readonly address: string;
  readonly id: string;
  /** Grows whenever another server may have begun to write. */
  readonly timeline: number;
  /** By `Date.now()`. */
  readonly startMs: number;
  readonly endMs: number;
}

export interface Ledger {
  writes(this: void): readonly Write[];
  /** Waits for a commit that begins after `sinceMs`, by default now, at one of these addresses, by default any. */
  nextCommit(this: void, addresses?: readonly string[], sinceMs?: number): Promise<Write>;
  /** The commits that were acknowledged before the call, and are not among the lines that `readIds` returns. */
  lost(this: void, readIds: () => Promise<string>): Promise<readonly Write[]>;
}

export const commitsIn = (writes: readonly Write[]): Write[] =>
  writes.filter(({ kind }) => kind === 'commit');

export const COMMIT_MS = 120_000;

export const ledgerOf = (writes: () => readonly Write[], timeoutMs = COMMIT_MS): Ledger => ({
  writes,
  nextCommit: (addresses, sinceMs = Date.now()) => {
    const isNext = ({ kind, address, startMs }: Write): boolean =>
      startMs >= sinceMs && kind === 'commit' && (addresses?.includes(address) ?? true);
    const what = `a commit at ${addresses?.join(' or ') ?? 'any address'}`;
    const recent = (all = writes()) =>
      all.slice(all.findLastIndex((one) => one.endMs < sinceMs) + 1);
    return waitUntil(what, () => recent().find(isNext), { timeoutMs, everyMs: 100 });
  },
  lost: async (readIds) => {
    const acknowledged = commitsIn(writes());
    const stored = new Set((await readIds()).split('\n'));
    return acknowledged.filter(({ id }) => !stored.has(id));
  },
});

function parseWrite(line: string): Write {
  const [kind, address = '', id = '', timeline = '', startMs, endMs] = line.split(' ');
  const times = { startMs: Number(startMs), endMs: Number(endMs) };
  return { kind: kind as Write['kind'], address, id, timeline: parseInt(timeline, 16), ...times };
}

/** Follows a file with the ASCII lines KIND ADDRESS ID HEXADECIMAL-TIMELINE START-MS END-MS. Each is parsed once. */
export function writesInFile(path: string): () => readonly Write[] {
  const writes: Write[] = [];
  let offset = 0;
  return () => {
    if (!existsSync(path)) return writes;
    const descriptor = openSync(path, 'r');
    const added = Buffer.alloc(fstatSync(descriptor).size - offset);
    readSync(descriptor, added, { position: offset });
    closeSync(descriptor);
    const complete = added.subarray(0, added.lastIndexOf('\n') + 1);
    offset += complete.length;
    for (const line of String(complete).split('\n').slice(0, -1)) writes.push(parseWrite(line));
    return writes;
  };
}

/** How long an older timeline still accepted writes after a newer one had accepted its first. It must be 0. */
export function twoWritersMs(writes: readonly Write[]): number {
  let [newest, sinceMs, longestMs] = [0, 0, 0];
  for (const { timeline, startMs, endMs } of writes.toSorted((a, b) => a.endMs - b.endMs)) {
    if (timeline > newest) [newest, sinceMs] = [timeline, endMs];
    else if (timeline < newest && startMs >= sinceMs)
      longestMs = Math.max(longestMs, endMs - sinceMs, 1);
  }
  return longestMs;
}

/** The longest time between two acknowledged commits, of which the second came after `sinceMs`. */
export function longestGapMs(writes: readonly Write[], sinceMs: number): number {
  const ends = commitsIn(writes).map(({ endMs }) => endMs);
  return ends.reduce(
    (longestMs, endMs, index) =>
      endMs < sinceMs ? longestMs : Math.max(longestMs, endMs - (ends[index - 1] ?? endMs)),
    0,
  );
}

/** An answer of status, which stands from its request until the next one. */
export interface Claim<Answer> {
  readonly answer: Answer;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Asks again and again until `stop`, which returns once the last question is answered. */
export function watchStatus<Answer>(ask: () => Promise<Answer>, everyMs: number) {
  const claims: Claim<Answer>[] = [];
  const stopping = new AbortController();
  const watching = (async () => {
    while (!stopping.signal.aborted) {
      const fromMs = Date.now();
      const answer = await ask();
      await sleep(everyMs, null, stopping).catch(() => undefined);
      claims.push({ answer, fromMs, untilMs: Date.now() });
    }
  })();
  const stop = (): Promise<void> => {
    stopping.abort();
    return watching;
  };
  return { claims, stop };
}

/** The longest total of these claims between two commits, or after the last one. */
export function longestClaimWithoutCommitMs(
  writes: readonly Write[],
  claims: readonly Claim<unknown>[],
): number {
  const claimedMs = (afterMs: number, beforeMs: number): number =>
    claims
      .map(({ fromMs, untilMs }) => Math.min(untilMs, beforeMs) - Math.max(fromMs, afterMs))
      .reduce((sumMs, oneMs) => sumMs + Math.max(0, oneMs), 0);
  return commitsIn(writes).reduce(
    (longestMs, { endMs }, index, all) =>
      Math.max(longestMs, claimedMs(endMs, all[index + 1]?.endMs ?? Infinity)),
    0,
  );
}
