/** Starts the member with what journal, cluster and stored keys remember. */
import { randomBytes } from 'node:crypto';
import type { Instant } from '../base/instant.ts';
import { type Problem, err, ok, type Result } from '../base/problem.ts';
import { seededRandom } from '../base/random.ts';
import { bootId } from '../host/boot-clock.ts';
import { localTimeText } from '../host/local-time.ts';
import { modeObstacles } from '../ring/member/mode-change.ts';
import type { ClusterTicket, Log, MemberPorts } from '../ring/member/ports.ts';
import { recollectElsewhere } from '../ring/member/start-on-another-node.ts';
import { listsAtStart } from './journal/accepted-members.ts';
import { logProblem, logWarning } from './daemon-log.ts';
import { formerKeyAtStart, maintainKeyFiles } from './reload/former-key.ts';
import { withoutHangs } from './journal/journal-hang.ts';
import { keepRevokeCost, readRevokeCost } from './journal/revoke-cost.ts';
import type { Memory } from './journal/restore-state.ts';
import type { OpenedCluster, DaemonSettings } from './settings.ts';
import { runMember, type RunningMember } from './run-member.ts';

export interface MemberStart {
  readonly settings: DaemonSettings;
  readonly memory: Memory;
  readonly cluster: OpenedCluster | null;
  /** When the daemon began to accept requests. */
  readonly servesSince: Instant;
  readonly ports: Omit<MemberPorts, 'random' | 'journal' | 'cluster'>;
}

/**
 * Refused while a ticket may be held in another mode than that of booth.conf, or if that has other members than may
 * follow those of the last start (R18).
 */
export async function startMember(start: MemberStart): Promise<Result<RunningMember, Problem>> {
  const { settings, memory, cluster, servesSince, ports } = start;
  const { config, self, key, stateDir } = settings;
  const { clock, log } = ports;
  let running: RunningMember | null = null;
  cluster?.seat?.onLost(() => {
    running?.stop();
    // Pacemaker notices that the daemon has ended here, and systemd does not start it again.
    process.kill(process.pid, 'SIGTERM');
  });
  const known = { ...memory.recollection, cluster: await loadTickets(settings, cluster, log) };
  // The daemon may have run on another host of the site since (R7).
  const isElsewhere = cluster?.seat?.isOwn === false;
  const moment = { now: clock.now(), epochMs: clock.epochMs() };
  const recalled = isElsewhere ? recollectElsewhere(known, settings, moment) : known;
  const lists = await listsAtStart(recalled.lists, { stateDir, members: config.members }, log);
  if (!lists.ok) return lists;
  // Members of an earlier list may know what this one has missed.
  const isMemoryComplete = recalled.isMemoryComplete && lists.value === recalled.lists;
  const recollection = { ...recalled, lists: lists.value, isMemoryComplete };
  const [obstacle, ...others] = modeObstacles(settings, recollection, clock.now());
  for (const found of others) logProblem(log, found);
  if (obstacle !== undefined) return err(obstacle);
  const formerKey = await formerKeyAtStart(settings, clock, (found) => {
    logWarning(log, found);
  });
  const setup = {
    config,
    self,
    key,
    random: newRandom(),
    formatTime: localTimeText,
    servesSince,
    formerKey,
    revokeCostMs: cluster === null ? null : readRevokeCost(stateDir),
  };
  const journal = withoutHangs(memory.journal, defer);
  const allPorts = {
    ...ports,
    random: newRandom(),
    journal,
    cluster: cluster?.port ?? null,
    keepRevokeCost: (costMs: number): void => keepRevokeCost(stateDir, costMs),
  };
  running = runMember({ setup, ports: allPorts, bootId: bootId(), defer }, recollection);
  memory.keepFrom(running.snapshot);
  memory.declareComplete(() => void cluster?.seat?.keep());
  maintainKeyFiles(stateDir, running.member, clock);
  return ok(running);
}

const newRandom = () => seededRandom(randomBytes(4).readUInt32LE());

const defer = (afterMs: number, call: () => void): void => {
  setTimeout(call, afterMs).unref();
};

/** The tickets as the cluster stores them; null: they cannot be read, which is logged. */
function loadTickets(
  { config }: DaemonSettings,
  cluster: OpenedCluster | null,
  log: Log,
): Promise<ReadonlyMap<string, ClusterTicket> | null> {
  if (cluster === null) return Promise.resolve(new Map());
  const names = config.tickets.map(({ name }) => name);
  return new Promise((resolve) => {
    cluster.port.load(names, (loaded) => {
      if (!loaded.ok) logProblem(log, loaded.error);
      resolve(loaded.ok ? loaded.value : null);
    });
  });
}
