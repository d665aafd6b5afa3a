/** Starts the member with what journal, cluster and stored keys remember. */
import type { Instant } from '../base/instant.ts';
import { type Problem, err, ok, type Result, warning } from '../base/problem.ts';
import { bootId } from '../host/boot-clock.ts';
import { defer } from '../host/defer.ts';
import { localTimeText } from '../host/local-time.ts';
import { newRandom } from '../host/new-random.ts';
import { modeObstacles } from '../ring/member/mode-change.ts';
import type { FormerKey, Recollection } from '../ring/member/model.ts';
import type { ClusterTicket, Log, MemberPorts } from '../ring/member/ports.ts';
import { listsAtStart } from './journal/accepted-members.ts';
import { rememberSelf } from './implied-self.ts';
import { logProblem, logWarning } from './daemon-log.ts';
import { formerKeyAtStart, maintainKeyFiles } from './reload/former-key.ts';
import { withoutHangs } from './journal/journal-hang.ts';
import { keepRevokeCost, readRevokeCost } from './journal/revoke-cost.ts';
import type { Memory } from './journal/restore-state.ts';
import type { MemberCluster, DaemonSettings } from './settings.ts';
import { runMember, type RunningMember, type RunOptions } from './run-member.ts';
import { keepSiteMemory, type MemoryKeeper, recallSite } from './site-memory.ts';
import { siteKeyOf } from './site/own-key.ts';

export interface MemberStart {
  readonly settings: DaemonSettings;
  readonly memory: Memory;
  readonly cluster: MemberCluster | null;
  /** When the daemon began to accept requests. */
  readonly servesSince: Instant;
  /** Absent at an arbitrator that serves many rings. */
  readonly openWitness?: RunOptions['openWitness'];
  readonly onInput?: RunOptions['onInput'];
  readonly ports: Omit<MemberPorts, 'random' | 'journal' | 'cluster'>;
}

export interface StartedMember {
  readonly running: RunningMember;
  /** Stops the member, and leaves its memory to the next daemon of the site. Never rejects. */
  readonly close: () => Promise<void>;
}

/**
 * Refused while a ticket may be held in another mode than that of booth.conf, or if that has other members than may
 * follow those of the last start (R18).
 */
export async function startMember(start: MemberStart): Promise<Result<StartedMember, Problem>> {
  const { settings, memory, cluster, servesSince, ports } = start;
  const { config, self, key, stateDir } = settings;
  const { clock, log } = ports;
  let running: RunningMember | null = null;
  cluster?.seat?.onLost(() => {
    running?.stop();
    // Pacemaker notices that the daemon has ended here, and systemd does not start it again.
    process.kill(process.pid, 'SIGTERM');
  });
  const remembered = settings.isSelfImplied ? await rememberSelf(stateDir, self) : ok(null);
  if (!remembered.ok) return remembered;
  const recalled = await recall(start);
  const lists = await listsAtStart(recalled.lists, { stateDir, members: config.members }, log);
  if (!lists.ok) return lists;
  // Members of an earlier list may know what this one has missed.
  const doubted = { isMemoryComplete: false, provenTickets: new Set<string>() };
  const recollection =
    lists.value === recalled.lists ? recalled : { ...recalled, ...doubted, lists: lists.value };
  const [obstacle, ...others] = modeObstacles(settings, recollection, clock.now());
  for (const found of others) logProblem(log, found);
  if (obstacle !== undefined) return err(obstacle);
  const setup = {
    config,
    self,
    key,
    ...siteKeyOf(settings),
    random: newRandom(),
    formatTime: localTimeText,
    servesSince,
    formerKey: await acceptedAtStart(start),
    revokeCostMs: cluster === null ? null : readRevokeCost(stateDir),
  };
  const journal = withoutHangs(memory.journal, defer);
  const seat = cluster?.seat;
  const keeper =
    seat === undefined ? null : keepSiteMemory(seat, journal, { self: self.id, clock, defer });
  const allPorts = {
    ...ports,
    random: newRandom(),
    journal: keeper?.journal ?? journal,
    cluster: cluster?.port ?? null,
    keepRevokeCost: (costMs: number): void => keepRevokeCost(stateDir, costMs),
  };
  const { openWitness, onInput } = start;
  running = runMember(
    { setup, ports: allPorts, bootId: bootId(), defer, openWitness, onInput },
    recollection,
  );
  memory.keepFrom(running.snapshot);
  memory.declareComplete(() => void seat?.keep());
  return ok(closable(running, keeper, log, maintainKeyFiles(stateDir, running.member, clock)));
}

/** A daemon on another node may have ended the former key. After a takeover, the control plane adds it once it has read the CIB. */
async function acceptedAtStart({
  settings,
  cluster,
  ports,
}: MemberStart): Promise<FormerKey | null> {
  const stored = await formerKeyAtStart(settings, ports.clock, (found) => {
    logWarning(ports.log, found);
  });
  return cluster?.seat?.isOwn === false ? null : stored;
}

/** The daemon may have run on another host of the site since (R7). */
async function recall({ settings, memory, cluster, ports }: MemberStart): Promise<Recollection> {
  const { clock, log } = ports;
  const known = { ...memory.recollection, cluster: await loadTickets(settings, cluster, log) };
  const { config, self } = settings;
  return new Promise((resolve) => {
    if (cluster?.seat === undefined) resolve(known);
    else recallSite(cluster.seat, known, { config, self, clock }, resolve);
  });
}

const closable = (
  running: RunningMember,
  keeper: MemoryKeeper | null,
  log: Log,
  leaveKeyFiles: () => void,
): StartedMember => ({
  running,
  close: () =>
    new Promise((resolve) => {
      running.stop();
      leaveKeyFiles();
      if (keeper === null) return resolve();
      keeper.handOver(running.snapshot(), (failure) => {
        if (failure !== null) logWarning(log, notHandedOver(failure));
        resolve();
      });
    }),
});

const notHandedOver = ({ message }: Problem): Problem =>
  warning(
    'memory-not-stored',
    `the cluster did not store the votes and promises of this site: ${message}; if the daemon starts on another node next, it may abstain from votes for a while`,
  );

/** The tickets as the cluster stores them; null: they cannot be read, which is logged. */
function loadTickets(
  { config }: DaemonSettings,
  cluster: MemberCluster | null,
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
