// Starts, stops and kills the members of the ring, and runs the client programs that query them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '../../core/base/assert.ts';
import { bootClock, bootId } from '../../core/host/boot-clock.ts';
import { journalPath } from '../../core/daemon/journal/journal.ts';
import { readJournal } from '../../core/daemon/journal/journal-format.ts';
import { remember } from '../../core/ring/member/journal-entry.ts';
import { parseTicketList, type ListedTicket } from '../../core/client/ticket-list.ts';
import { describeEnd } from '../support/background-process.ts';
import { type Daemon, daemonArguments, startDaemon, untilServing } from '../support/ring-daemon.ts';
import { runCommand, type CommandOutcome } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { lastLines } from './log-lines.ts';
import { isAlive, killAll, markOf, processesOf, type OwnProcess } from './own-processes.ts';
import { programPath, ticket, type DemoRing, type MemberKey, type PlannedMember } from './plan.ts';

export interface Members {
  /** Starts the daemon as an administrator would; does not wait until it serves. */
  start(key: MemberKey): Promise<void>;
  /** Waits until the member answers `booth list`; fails at once if its daemon has ended. */
  untilServing(key: MemberKey): Promise<void>;
  /** The ticket in the member's answer to `booth list`. */
  list(key: MemberKey): Promise<ListedTicket>;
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

const SERVING_MS = 15_000;
const STOPPING_MS = 15_000;

/** Starts no daemon yet. */
export function openMembers(ring: DemoRing): Members {
  const running = new Map<MemberKey, Daemon>();
  const everSeen = new Map<string, OwnProcess>();
  let isEnded = false;
  const note = (): void => {
    for (const own of processesOf(ring.folder)) {
      everSeen.set(`${String(own.pid)} ${own.startedAt}`, own);
    }
  };
  const list = (key: MemberKey): Promise<ListedTicket> => listTicket(ring, ring.members[key]);
  const daemonOf = (key: MemberKey): Daemon => {
    const daemon = running.get(key);
    assert(daemon !== undefined, `${key} was started`);
    return daemon;
  };
  return {
    start: async (key) => {
      if (isEnded) throw new Error('the demo is ending');
      running.set(key, await startMember(ring.members[key]));
    },
    list,
    untilServing: async (key) => {
      // The demo prints the logs separately, so the error does not repeat them.
      const daemon = { ...daemonOf(key), output: () => '' };
      await untilServing(daemon, () => list(key), { timeoutMs: SERVING_MS, everyMs: 50 }).finally(
        note,
      );
    },
    stop: async (key) => {
      const { name, signal, end } = daemonOf(key);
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

function startMember(plan: PlannedMember): Promise<Daemon> {
  const { address, stateDirectory: stateDir, folder, logFile } = plan;
  const place = {
    config: plan.configuration,
    address,
    stateDir,
    lockPath: join(folder, 'booth.pid'),
  };
  return startDaemon({
    name: `the daemon of ${plan.title}`,
    command: [programPath('boothd'), ...daemonArguments(place)],
    env: { HA_RSCTMP: join(folder, 'runtime'), ...markOf(folder) },
    logFile,
    isDetached: true,
  });
}

/** Runs a client program; on failure throws with its error output. */
export async function runClient(
  ring: DemoRing,
  program: 'booth' | 'geo',
  args: readonly string[],
  timeoutMs = 60_000,
): Promise<CommandOutcome> {
  const line = [...args, '-c', ring.configuration];
  const outcome = await runCommand(programPath(program), line, {
    timeoutMs,
    env: markOf(ring.folder),
  });
  if (outcome.code === 0) return outcome;
  throw new Error(
    `${program} ${args.join(' ')}: ${describeEnd(outcome)}: ${outcome.stderr.trim()}`,
  );
}

async function listTicket(ring: DemoRing, plan: PlannedMember): Promise<ListedTicket> {
  const args = ['list', '-s', plan.address, '--request-timeout', '2'];
  const { stdout } = await runClient(ring, 'booth', args, 10_000);
  const listing = parseTicketList(stdout);
  const listed = listing.ok
    ? listing.value.tickets.find((one) => one.ticket === ticket)
    : undefined;
  if (listed === undefined)
    throw new Error(`booth list has no line of ${ticket}: ${stdout.trim()}`);
  return listed;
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
