// Starts, stops and kills the members of the ring, and keeps track of their processes.
import { readFileSync } from 'node:fs';
import { bootClock, bootId } from '../../core/host/boot-clock.ts';
import { journalPath } from '../../core/daemon/journal/journal.ts';
import { readJournal } from '../../core/daemon/journal/journal-format.ts';
import { remember } from '../../core/ring/member/journal-entry.ts';
import { describeEnd } from '../support/background-process.ts';
import { waitUntil } from '../support/wait-until.ts';
import { lastLines } from './log-lines.ts';
import { isAlive, killAll, processesOf, type OwnProcess } from './own-processes.ts';
import { ticket, type DemoRing, type MemberKey, type PlannedMember } from './plan.ts';

export interface Members {
  /** Starts the daemon as an administrator would, and waits until it serves. */
  start(key: MemberKey): Promise<void>;
  /** Sends SIGTERM and waits for the end. */
  stop(key: MemberKey): Promise<void>;
  /** Kills the daemon, its guard and its services at once, as a power failure would. */
  cutPower(key: MemberKey): Promise<readonly OwnProcess[]>;
  /** Processes of the ring that still run, including any that `note` has ever seen. */
  leftovers(): readonly OwnProcess[];
  /** Records the running processes for `leftovers`; call it from time to time. */
  note(): void;
  /** Kills all remaining processes; `start` fails from then on. */
  end(): Promise<void>;
}

const STOPPING_MS = 15_000;

/** Starts no daemon yet. */
export function openMembers(ring: DemoRing): Members {
  const everSeen = new Map<string, OwnProcess>();
  let isEnded = false;
  const note = (): void => {
    for (const own of processesOf(ring.folder)) {
      everSeen.set(`${String(own.pid)} ${own.startedAt}`, own);
    }
  };
  return {
    start: async (key) => {
      if (isEnded) throw new Error('the demo is ending');
      const { number, logFile } = ring.members[key];
      await ring.ring.start(number, { logFile, isDetached: true }).finally(note);
    },
    stop: async (key) => {
      const { name, signal, end } = ring.ring.member(ring.members[key].number);
      note();
      signal('SIGTERM');
      const wait = { timeoutMs: STOPPING_MS, everyMs: 20 };
      const ending = await waitUntil(`${name} to end after SIGTERM`, end, wait);
      if (ending.code !== 0) throw new Error(`${name} ended with ${describeEnd(ending)}`);
    },
    cutPower: async (key) => {
      note();
      return killAll(ring.members[key].folder);
    },
    leftovers: () => {
      note();
      return [...everSeen.values()].filter(isAlive);
    },
    note,
    end: async () => {
      isEnded = true;
      await killAll(ring.folder);
    },
  };
}

/**
 * When the member's promise to the holder of the ticket expires, on the clock of performance.now(). Until then
 * the member votes for no other site. Only its journal has this time to the millisecond.
 */
export function promiseEndsAt(plan: PlannedMember): number {
  const { entries } = readJournal(readFileSync(journalPath(plan.stateDirectory)));
  const promise = remember(entries, bootId())?.tickets.get(ticket)?.promise ?? null;
  if (promise === null) throw new Error(`no promise in the journal of ${plan.title}`);
  return performance.now() + (promise.until - bootClock().now());
}

/** The last log lines of all members, printed when a step fails. */
export const logTails = (ring: DemoRing, count: number): string =>
  Object.values(ring.members)
    .map((plan) => {
      const lines = lastLines(plan, count).map((line) => `  ${line}\n`);
      return `last lines of ${plan.title}:\n${lines.length === 0 ? '  (none)\n' : lines.join('')}`;
    })
    .join('');
