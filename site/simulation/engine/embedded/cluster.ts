/**
 * An embedded site: the shipped steps of the cluster and of the guard, over virtual agents and a virtual `cib.xml`. The
 * services, the guard and the file outlive the daemon.
 */
import { assert } from '../../../../core/base/assert.ts';
import { problem } from '../../../../core/base/problem.ts';
import { adoptConfiguration } from '../../../../core/cluster/cib/adopt.ts';
import { withTickets } from '../../../../core/cluster/cib/patch-ticket.ts';
import type { XmlElement } from '../../../../core/cluster/xml/element.ts';
import type { TicketCommit } from '../../../../core/ring/member/ports.ts';
import type { EmbeddedInput } from '../../../embedded/contract.ts';
import type { EmbeddedState } from '../../../embedded/state.ts';
import { HEALTHY_FSYNC_MS, busySinceMs, hasAilment, worst } from '../ailments.ts';
import type { Due } from '../events.ts';
import { wallMs } from '../host-clock.ts';
import type { ResourceState, TrueMoment } from '../resources.ts';
import type { ClusterScene, SiteCluster, ClusterHost, ClusterDaemon } from '../site-cluster.ts';
import { RECHECK_MS } from '../disk.ts';
import { createAgents, type Agents } from './agents.ts';
import { type EmbeddedRun, type Machine, runEmbedded } from './daemon-run.ts';
import { createGuard, type MortalGuard } from './guard.ts';
import { embeddedPort } from './port.ts';
import { resourceOf, siteDocument } from './site-document.ts';

export interface EmbeddedCluster extends SiteCluster {
  readonly noteDaemonEnded: () => void;
  /** The machine is off: its services and its guard are gone. */
  readonly powerOff: () => void;
  /** An operator has changed the stop timeouts or maintenance mode in the settings of the host. */
  readonly reconfigure: () => void;
  /** null: no daemon runs. */
  readonly state: () => EmbeddedState | null;
  /** The main thread may be free again. */
  readonly catchUp: () => void;
  readonly breakServices: Agents['breakServices'];
  readonly loseGuard: MortalGuard['lose'];
}

export interface EmbeddedScene extends Pick<
  ClusterScene,
  'time' | 'health' | 'isIdle' | 'onWrite'
> {
  readonly tickets: readonly string[];
  readonly host: () => ClusterHost;
  readonly onChange: (ticket: string, state: ResourceState, why: string) => void;
}

/** A recurring monitor, or an operator's cleanup, finds out after this time that a service has stopped. */
const PROBE_AFTER_MS = 2000;

const diskFailure = problem('cib-file-write', 'cib.xml cannot be written');

const isBusy = ({ host }: EmbeddedScene): boolean => busySinceMs(host()) < Infinity;

/** A paused daemon has not yet learned that its agent has timed out. */
const needsProbe = (
  { host }: EmbeddedScene,
  run: EmbeddedRun | null,
  ticket: string,
  isTooLate: boolean,
): boolean => !isAwaited(run, ticket) || (isTooLate && host().paused !== null);

export function createEmbeddedCluster(scene: EmbeddedScene): EmbeddedCluster {
  const { time, tickets, host, onChange } = scene;
  const { stored, stopsAtMs, store } = createTicketStore(scene);
  const lastRequests = new Map<string, Due>();
  let run: EmbeddedRun | null = null;
  let [isShuttingDown, needsCleanup] = [false, false];
  const probe = (ticket: string): void =>
    run?.send({ kind: 'cleanup', resource: resourceOf(ticket) });
  const onLowered = (ticket: string, isTooLate = false): void => {
    if (needsProbe(scene, run, ticket, isTooLate)) time.after(PROBE_AFTER_MS, () => probe(ticket));
  };
  const agents = createAgents({ time, settings: () => host().service, onChange, onLowered });
  const guard = createGuard(host, agents);
  const file = createCibFile(scene);
  const machine: Machine = { time, agents, guard, write: file.write, isBusy: () => isBusy(scene) };
  return {
    stored,
    resources: {
      ...resourceStates(scene, machine, stopsAtMs),
      catchUp: () => tickets.forEach(probe),
      setShuttingDown: (isNow) => {
        isShuttingDown = isNow;
        if (!isNow) return;
        guard.noteHostStopping();
        run?.send({ kind: 'leave' });
      },
    },
    freeAtMs: (ticket) => Math.max(lastRequests.get(ticket)?.atMs ?? 0, file.freeAtMs()),
    ...fromOutside(machine, (ticket) => {
      file.grant(ticket);
      stored.set(ticket, { granted: true });
    }),
    port: (daemon) => {
      run = runEmbedded(machine, daemon, file.read());
      if (isShuttingDown) run.send({ kind: 'leave' });
      // The operator's cleanup may not have reached the last daemon.
      if (needsCleanup) tickets.forEach(probe);
      // What the last daemon had not written yet is lost.
      for (const [ticket, { isGranted }] of run.state().cib.tickets)
        stored.set(ticket, { granted: isGranted });
      const onStored = (change: TicketCommit): void => {
        store(change, daemon);
        const isLive = (stopsAtMs(change.ticket) ?? Infinity) > time.nowMs();
        if (change.granted && isLive) agents.noteGranted(change.ticket);
      };
      const isInstant = (): boolean => host().service.stopTimeoutMs === 0;
      return embeddedPort({ ...scene, lastRequests, isInstant, onStored }, daemon, run);
    },
    state: () => run?.state() ?? null,
    breakServices: () => {
      const repair = agents.breakServices();
      tickets.forEach(probe);
      return () => {
        repair();
        needsCleanup = true;
        tickets.forEach(probe);
      };
    },
    loseGuard: guard.lose,
    catchUp: () => run?.later(() => undefined),
    noteDaemonEnded: () => {
      run = null;
      lastRequests.clear();
      file.dropWrites();
      guard.attend(null);
    },
    reconfigure: () => run?.later(() => run?.give(currentConfiguration(scene))),
  };
}

/** Whether the daemon waits for an agent of the ticket's resource. */
const isAwaited = (run: EmbeddedRun | null, ticket: string): boolean =>
  [...(run?.state().underWay.values() ?? [])].some(({ resource }) =>
    resource.startsWith(resourceOf(ticket)),
  );

/** The tickets as they are in effect in the cluster, for the checkers. */
interface TicketStore {
  readonly stored: Map<string, { readonly granted: boolean }>;
  /** The true time at which the guard stops the ticket's resources; null without a lease. */
  readonly stopsAtMs: (ticket: string) => number | null;
  readonly store: (change: TicketCommit, daemon: ClusterDaemon) => void;
}

function createTicketStore(scene: EmbeddedScene): TicketStore {
  const stored: TicketStore['stored'] = new Map();
  const stopMoments = new Map<string, TrueMoment>();
  return {
    stored,
    stopsAtMs: (ticket) => stopMoments.get(ticket)?.() ?? null,
    store: (change, daemon) => {
      const { ticket, granted, leaseUntil, stopAt } = change;
      const wasGranted = stored.get(ticket)?.granted === true;
      stored.set(ticket, { granted });
      if (leaseUntil === null) stopMoments.delete(ticket);
      else stopMoments.set(ticket, daemon.momentOf(stopAt ?? leaseUntil));
      scene.onWrite(change, wasGranted);
    },
  };
}

interface CibFile {
  /** With the configuration that the operator has made last. */
  readonly read: () => XmlElement;
  readonly write: Machine['write'];
  readonly grant: (ticket: string) => void;
  readonly dropWrites: () => void;
  readonly freeAtMs: () => number;
}

/** It is on the disk of the journal, and has the same faults. */
function createCibFile({ time, tickets, host }: EmbeddedScene): CibFile {
  let onDisk: XmlElement | null = null;
  const pending = new Map<Due, () => void>();
  let freeAtMs = 0;
  const epochMs = (): number => Math.floor(wallMs(host(), time.nowMs()));
  // The time of a healthy write is part of that of a healthy commit.
  const slowMs = (): number => worst(host(), 'fsyncMs', HEALTHY_FSYNC_MS) - HEALTHY_FSYNC_MS;
  const takePending = (): readonly (() => void)[] => {
    const calls = [...pending.values()];
    for (const due of pending.keys()) time.cancel(due);
    pending.clear();
    return calls;
  };
  /** As in the journal, writes that began on a slow disk end when that fault does. */
  const endWithFault = (due: Due): void => {
    if (due.atMs - time.nowMs() <= RECHECK_MS) return;
    time.after(RECHECK_MS, () => {
      if (!pending.has(due)) return;
      if (slowMs() > 0) return endWithFault(due);
      freeAtMs = time.nowMs();
      for (const finish of takePending()) finish();
    });
  };
  const read = (): XmlElement => {
    const configured = siteDocument(tickets, host().service);
    if (onDisk === null) return configured;
    const adoption = adoptConfiguration(onDisk, configured, epochMs());
    assert(adoption.kind !== 'refused', 'the CIB of a simulated site has no errors');
    return adoption.kind === 'adopted' ? adoption.root : onDisk;
  };
  return {
    read,
    freeAtMs: () => freeAtMs,
    write: (document, done) => {
      const finish = (): void => {
        pending.delete(due);
        const isFailing = hasAilment(host(), 'isDiskFull') || hasAilment(host(), 'isDiskFailing');
        if (!isFailing) onDisk = document;
        done(isFailing ? diskFailure : null);
      };
      const due = time.at(Math.max(freeAtMs, time.nowMs() + slowMs()), finish);
      pending.set(due, finish);
      freeAtMs = due.atMs;
      endWithFault(due);
    },
    grant: (ticket) => {
      const changed = withTickets(read(), [{ ticket, attributes: { granted: 'true' } }], epochMs());
      assert(changed.ok, 'a ticket can be granted in the CIB');
      onDisk = changed.value;
    },
    dropWrites: () => {
      takePending();
      freeAtMs = 0;
    },
  };
}

const resourceStates = (
  { time, host }: EmbeddedScene,
  { agents, guard }: Machine,
  stopsAtMs: (ticket: string) => number | null,
): Omit<EmbeddedCluster['resources'], 'catchUp' | 'setShuttingDown'> => ({
  state: agents.state,
  hasFailed: agents.hasFailed,
  stopEndsAtMs: agents.stopEndsAtMs,
  stoppedAtMs: (ticket) =>
    agents.state(ticket) === 'stopped' ? null : time.nowMs() + host().service.stopMs,
  guardedUntilMs: stopsAtMs,
  stopsAtMs,
  planGuards: guard.look,
});

/** What happens to the host without its daemon. */
const fromOutside = (
  { agents, guard }: Machine,
  storeGrant: (ticket: string) => void,
): Pick<EmbeddedCluster, 'grantByHand' | 'powerOff'> => ({
  grantByHand: (ticket) => {
    storeGrant(ticket);
    agents.startByHand(ticket);
  },
  powerOff: () => {
    guard.powerOff();
    agents.powerOff();
  },
});

/** Read when the daemon gets it, because a suspended host receives its inputs in another order. */
const currentConfiguration = ({ tickets, host }: EmbeddedScene): EmbeddedInput => ({
  kind: 'configuration',
  foreign: siteDocument(tickets, host().service),
});
