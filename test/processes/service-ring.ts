// A ring whose sites run a group of ledger agents under the ticket. The agents record each start and stop by the clock that all
// members share. These records and what is done to the ring are the evidence for chaos/checker.ts.
import { readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { expect } from 'vitest';
import { guardsServing } from '../../site/guard/process.ts';
import type { ExceptionName } from '../simulation/exceptions.ts';
import { waitUntil } from '../support/wait-until.ts';
import { findOverlaps, findViolations } from './chaos/checker.ts';
import { readLedger, type Evidence, type LifeEvent } from './chaos/evidence.ts';
import { operatorOf } from './chaos/operator.ts';
import { installLedgerSite } from './chaos/site-cib.ts';
import { watchStoredTicket } from './chaos/stored-ticket-watch.ts';
import { runsOf } from './chaos/tenure.ts';
import { printTimeline } from './chaos/timeline.ts';
import { hasMemory, PATIENT, TICKET, untilRenewed, waitForStart } from './member-process.ts';
import { makeRing, type Ring, type RingPlan, type StartOptions } from './ring.ts';

/** The resources of each site, in the order in which they start. */
export const RESOURCES = ['first', 'second'] as const;
export const needsOfHosts = ['linux', 'root', 'namespaces', 'tap', 'geobooth-build'] as const;

/** How long each resource of a site takes to stop, and how long it may take. */
export interface StopPlan {
  readonly takesMs: number;
  readonly timeoutMs: number;
}

export interface ServicePlan extends RingPlan {
  readonly expireMs: number;
  /** The default is a tenth of the lease, and at most a second. A renewal may take four times as long. */
  readonly timeoutMs?: number;
  readonly renewalMs?: number;
  readonly acquireAfterMs?: number | null;
  /** One for each site, or one for all. */
  readonly stops?: readonly StopPlan[];
  readonly lossPolicy?: 'stop' | 'freeze';
  /** The text of a `before-acquire-handler`. It is in /etc/booth, so it needs hosts. */
  readonly handler?: string;
  /** Changes the files before the members start. */
  readonly prepare?: (ring: Ring) => unknown;
  /** Starts the daemon of site 1 in a mount namespace of its own, where its HTTP interface cannot be reached. */
  readonly firstSite?: (ring: Ring) => StartOptions;
}

export type ServiceRing = Awaited<ReturnType<typeof makeServiceRing>>;

/** Resolves when site 1 has the ticket and runs the group. */
export async function startServiceRing(plan: ServicePlan): Promise<ServiceRing> {
  const ring = await makeServiceRing(plan);
  try {
    await ring.judge(async () => {
      await ring.startDaemons();
      expect(await ring.operate('grant', 1)).toMatchObject({ outcome: 'done' });
      await ring.untilRunning(1);
      const isPromised = (member: number) => ring.member(member).record()['promise'] !== null;
      await waitUntil(
        'the other members to follow',
        () => ring.members.slice(1).every(isPromised),
        PATIENT,
      );
    });
    return ring;
  } catch (error) {
    await ring.close();
    throw error;
  }
}

/** Plays a scenario on a ring of its own. `excused` has the exceptions to the guarantee that must apply. */
export async function play(
  plan: ServicePlan,
  scenario: (ring: ServiceRing) => Promise<unknown>,
  excused: readonly ExceptionName[] = [],
): Promise<void> {
  const ring = await startServiceRing(plan);
  await ring.judge(() => scenario(ring), excused).finally(ring.close);
}

/** Starts nothing. */
export async function makeServiceRing(plan: ServicePlan) {
  const { expireMs, timeoutMs = Math.min(1000, expireMs / 10), acquireAfterMs = null } = plan;
  const timings = { expireMs, timeoutMs, acquireAfterMs };
  const sites = Array.from({ length: plan.sites ?? 2 }, (_, index) => index + 1);
  const ring = await makeRing({
    ...plan,
    embedded: sites,
    ticket: linesOf({ ...plan, ...timings }),
  });
  for (const site of sites) await installSite(ring, site, plan);
  await plan.prepare?.(ring);
  // The checker's rules on the stored ticket assume that each site is a host, and that only its daemon fails.
  const watched = plan.hasHosts === true ? sites : [];
  const cibs = watched.map((site) => ring.pathOf(site, 'state/cib.xml'));
  const watch = cibs.length === 0 ? null : await watchStoredTicket(cibs, TICKET);
  const { lifeOf, ...faults } = faultsOf(ring, plan);
  const { operate, requests } = operatorOf(ring);
  const ledgers = ledgersOf(ring);
  const evidenceOf = (site: number) => ({
    site: ring.nameOf(site),
    life: [...lifeOf(site)],
    stored: [...(watch?.statesOf(site - 1) ?? [])],
    ledger: ledgers.ledger(site),
  });
  const evidence = (): Evidence => ({
    timings,
    outages: [],
    longestStopMs: Object.fromEntries(
      sites.map((site) => [ring.nameOf(site), RESOURCES.length * stopOf(plan, site).timeoutMs]),
    ),
    requests: watch === null ? [] : requests.toSorted((a, b) => a.beganAtMs - b.beganAtMs),
    sites: sites.map(evidenceOf),
  });
  const timeline = (): string => printTimeline(evidence(), ring.daemons).join('\n');
  return {
    ...ring,
    ...faults,
    ...ledgers,
    plan,
    operate,
    evidenceOf,
    /** Without outages, because only the caller knows what it has done to the network. */
    evidence,
    timeline,
    guard: (site = 1): number =>
      guardsServing(ring.stateDirOf(site))[0] ?? expect.unreachable(`site ${site} has a guard`),
    untilRenewed: (site = 1, count = 1) => untilRenewed(ring.member(site), count),
    expectApart: (): void => expect(findOverlaps(evidence())).toEqual([]),
    /** Fails with the timeline if the scenario or the checker fails. */
    judge: async (scenario: () => Promise<unknown>, excused: readonly ExceptionName[] = []) => {
      const failures = await scenario().then(
        () => [],
        (error: Error) => [error.stack ?? String(error)],
      );
      const problems = [...findViolations(evidence()), ...failures];
      if (problems.length > 0) throw new Error([...problems, timeline()].join('\n'));
      const applied = new Set(findOverlaps(evidence()).map(({ exception }) => exception));
      expect([...applied], timeline()).toEqual(excused);
    },
    close: (): Promise<void> => Promise.resolve(watch?.stop()).finally(ring.close),
  };
}

const stopOf = ({ stops = [{ takesMs: 0, timeoutMs: 20_000 }] }: ServicePlan, site: number) =>
  stops[site - 1] ?? stops[0];

const linesOf = (plan: ServicePlan): readonly string[] => [
  `expire = ${plan.expireMs}ms`,
  `timeout = ${plan.timeoutMs}ms`,
  'retries = 3',
  ...(plan.renewalMs === undefined ? [] : [`renewal-freq = ${plan.renewalMs}ms`]),
  ...(plan.acquireAfterMs === null ? [] : [`acquire-after = ${plan.acquireAfterMs}ms`]),
  ...(plan.handler === undefined ? [] : ['before-acquire-handler = /etc/booth/handler']),
  ...(plan.ticket ?? []),
];

async function installSite(ring: Ring, site: number, plan: ServicePlan): Promise<void> {
  const host = ring.lab?.host(ring.nameOf(site));
  if (plan.handler !== undefined) await host?.writeConfiguration('handler', plan.handler, 0o755);
  const group = {
    node: host?.name ?? hostname(),
    ticket: TICKET,
    resources: RESOURCES,
    folder: ring.pathOf(site),
    ledger: ring.pathOf(site, 'ledger'),
    stopMs: stopOf(plan, site).takesMs,
    stopTimeoutMs: stopOf(plan, site).timeoutMs,
    lossPolicy: plan.lossPolicy,
  };
  installLedgerSite(group, ring.stateDirOf(site));
  writeFileSync(group.ledger, '');
  const folders = { OCF_ROOT: ring.pathOf(site, 'ocf'), HA_RSCTMP: ring.pathOf(site, 'runtime') };
  Object.assign(ring.setupOf(site).env, folders);
}

function ledgersOf(ring: Ring) {
  const ledger = (site: number) => readLedger(readFileSync(ring.pathOf(site, 'ledger'), 'utf8'));
  const isRunningAt = (site: number): boolean =>
    RESOURCES.map((name) => ledger(site).findLast(({ resource }) => resource === name)).every(
      (last) => last?.action === 'start' && last.edge === 'end',
    );
  const isStoppedAt = (site: number): boolean =>
    runsOf({ site: '', ledger: ledger(site) }).every(({ toMs }) => toMs !== Infinity);
  return {
    ledger,
    /** `start first`, `start second`, `stop second` and so on, as far as they have begun after the instant. */
    actions: (site: number, sinceMs = 0): readonly string[] =>
      ledger(site)
        .filter(({ edge, atMs }) => edge === 'begin' && atMs > sinceMs)
        .map(({ action, resource }) => `${action} ${resource}`),
    isRunningAt,
    isStoppedAt,
    untilRunning: (site: number) =>
      waitUntil(`the group to run at site ${site}`, () => isRunningAt(site), PATIENT),
    untilStopped: (site: number) =>
      waitUntil(`the group to stop at site ${site}`, () => isStoppedAt(site), PATIENT),
  };
}

/** Faults of a daemon alone. Its guard and its agents keep running. */
function faultsOf(ring: Ring, { firstSite }: ServicePlan) {
  const lives = ring.members.map((): LifeEvent[] => []);
  const launches = ring.members.map(() => Promise.resolve());
  const lifeOf = (member: number): LifeEvent[] => lives[member - 1];
  const note = (member: number, kind: LifeEvent['kind']) =>
    lifeOf(member).push({ atMs: Date.now(), kind });
  const stateOf = (member: number) => lifeOf(member).at(-1)?.kind ?? 'killed';
  const end = async (member: number, signal: NodeJS.Signals): Promise<void> => {
    await launches[member - 1];
    const daemon = ring.member(member);
    if (daemon.signal(signal)) note(member, 'killed');
    await daemon.ended;
  };
  const launch = async (member: number): Promise<void> => {
    if (lifeOf(member).length > 0 && ring.member(member).end() === undefined) return;
    note(member, 'run');
    await ring.launch(member, member === 1 ? firstSite?.(ring) : {});
  };
  /** Does nothing if the daemon runs. Launches take turns, so that overlapping faults never leave two daemons. */
  const launchDaemon = (member: number): Promise<void> =>
    (launches[member - 1] = launches[member - 1].then(() => launch(member)));
  const startDaemon = (member = 1): Promise<void> =>
    launchDaemon(member).then(() => waitForStart(ring.member(member)));
  return {
    lifeOf,
    launchDaemon,
    startDaemon,
    startDaemons: async (): Promise<void> => {
      await Promise.all(ring.members.map((member) => startDaemon(member)));
      await Promise.all(ring.members.map(ring.member).map(hasMemory));
      // The first request loads the HTTP interface. On a busy machine that blocks a daemon for longer than a short lease.
      const reachable = ring.members.slice(firstSite === undefined ? 0 : 1);
      await Promise.all(reachable.map((member) => ring.ticketAt(member)));
    },
    killDaemon: (member = 1) => end(member, 'SIGKILL'),
    endDaemon: (member = 1) => end(member, 'SIGTERM'),
    pause: (member = 1): void => {
      if (stateOf(member) === 'run' && ring.member(member).signal('SIGSTOP'))
        note(member, 'stopped');
    },
    resume: (member = 1): void => {
      if (stateOf(member) !== 'stopped') return;
      note(member, 'run');
      ring.member(member).signal('SIGCONT');
    },
  };
}
