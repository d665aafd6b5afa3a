/** Reads the state of a cluster from its CIB: Pacemaker's, or an embedded one whose daemon does not answer. */
import { type Stats } from 'node:fs';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { emptyReport, type HeldBack } from '../../../cluster/cib/cluster-report.ts';
import { heldBack } from '../../../cluster/scheduler/explain/held-back.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { readRunningCib } from '../../../client/here/cib-requests.ts';
import {
  readGuardFacts,
  type GuardAct,
  type GuardFacts,
} from '../../../client/here/guard-facts.ts';
import { localTimeText } from '../../../host/local-time.ts';
import { readClusterReport, readGuardTrouble } from '../../../client/here/status-files.ts';
import { programsMissing } from '../../../host/running-programs.ts';
import { expiryDelay } from '../../../cluster/scheduler/ticket-loss/expiry-delay.ts';
import { longestStops } from '../../../cluster/scheduler/ticket-loss/longest-stop.ts';
import { forOneHost, hostCib } from '../../../cluster/scheduler/host-cib.ts';
import { seenNodes } from '../../../cluster/scheduler/seen-nodes.ts';
import {
  explainedResources,
  resourcesOf,
  type ShownResource,
} from '../../../cluster/scheduler/shown-resources.ts';
import { attribute, type XmlElement } from '../../../cluster/xml/element.ts';
import { readXml, XML_MAX_CHARACTERS } from '../../../cluster/xml/read.ts';
import { momentHere } from '../../../host/named-time.ts';
import { withBundles } from '../cib-access/bundle-status.ts';
import { isFromEarlierBoot, leasedTickets, withoutStatus } from '../cib-access/stored-state.ts';
import { PERHAPS_STARTED, type ClusterState } from './shown-status.ts';
import { statePath } from '../../../host/state-files.ts';
import { readText } from '../../../host/owned-files.ts';

/** `file`: status of `cib.xml`. `doubts`: why the daemon does not answer; undefined: none runs, or one of release 0.1.0-first. */
export async function readEmbeddedCib(
  stateDir: string,
  file: Stats,
  doubts: ClusterState['doubts'],
): Promise<Result<ClusterState, Problem>> {
  const path = statePath(stateDir, 'cib.xml');
  if (!file.isFile() || file.size > XML_MAX_CHARACTERS) {
    return err(problem('cluster-unreadable', `${path} is not a regular file, or is too large`));
  }
  const { told } = doubts === undefined ? await readRunningCib(stateDir) : { told: null };
  const root = readXml(told?.document ?? readText(path, XML_MAX_CHARACTERS), path);
  if (!root.ok) return root;
  const nowEpochS = Math.floor(Date.now() / 1000);
  if (told === null && isFromEarlierBoot(stateDir))
    return ok(afterBoot(root.value, path, nowEpochS));
  const { cib } = readCib(root.value, momentHere(nowEpochS));
  const guard = told === null ? await guardSince(stateDir, file.mtimeMs) : null;
  const host = hostCib(cib, { node: cib.nodes[0]?.name ?? '', inFlight: [] });
  const held = heldAtLast(stateDir, guard);
  const wouldNotRun =
    guard === null ? new Map<string, HeldBack>() : heldBack(host, held, { nowEpochS });
  return ok({
    ...({ kind: 'embedded', path, nodes: [], hasQuorum: true } as const),
    resources: explainedResources(cib, nowEpochS).map((one) =>
      guard === null ? one : besideGuard(one, guard, held, wouldNotRun),
    ),
    guardTrouble: readGuardTrouble(stateDir),
    ...(told?.report ?? readClusterReport(stateDir)),
    longestStops: longestStops(forOneHost(cib)),
    doubts,
    ...(guard === null ? {} : { guard }),
  });
}

/** A boot has ended all resources, stops and fencing. Something else, such as systemd, may have started a resource since. */
function afterBoot(root: XmlElement, path: string, nowEpochS: number): ClusterState {
  const { cib } = readCib(withoutStatus(root), momentHere(nowEpochS));
  const unchecked = { state: 'unknown', reason: 'not checked since this host booted' } as const;
  return {
    kind: 'embedded',
    path,
    nodes: [],
    hasQuorum: true,
    resources: resourcesOf(cib, nowEpochS).map((one) => ({ ...one, ...unchecked })),
    guardTrouble: null,
    ...emptyReport,
    longestStops: longestStops(forOneHost(cib)),
    isFromEarlierBoot: true,
  };
}

/** Without what it did before the daemon wrote the CIB. */
async function guardSince(stateDir: string, writtenMs: number): Promise<GuardFacts> {
  const facts = await readGuardFacts(stateDir);
  return { ...facts, acts: facts.acts.filter(({ atEpochMs }) => atEpochMs >= writtenMs) };
}

/** The tickets whose resources the daemon may have started, and that no guard has stopped since. The guard may be dead too. */
function heldAtLast(stateDir: string, guard: GuardFacts | null): readonly string[] {
  if (guard === null) return [];
  const isStopped = (name: string): boolean => guard.acts.some(({ ticket }) => ticket === name);
  const leased = leasedTickets(stateDir).filter((name) => !isStopped(name));
  return [...new Set([...Object.keys(guard.stopsAt), ...leased])];
}

/** What is known of a resource without the daemon: the CIB is older than the acts of the guard, and maybe than a start. */
function besideGuard(
  resource: ShownResource,
  { acts }: GuardFacts,
  held: readonly string[],
  wouldNotRun: ReadonlyMap<string, HeldBack>,
): ShownResource {
  const act = acts.findLast(({ stopped, failed }) => [...stopped, ...failed].includes(resource.id));
  if (act !== undefined) return afterAct(resource, act);
  const isHeld = resource.tickets.some((ticket) => held.includes(ticket));
  const isUnstarted = resource.state === 'stopped' || resource.state === 'unknown';
  if (!isHeld || !isUnstarted || wouldNotRun.has(resource.id)) return resource;
  return { ...resource, state: 'unknown', reason: PERHAPS_STARTED };
}

function afterAct(resource: ShownResource, act: GuardAct): ShownResource {
  const isStopped = act.stopped.includes(resource.id);
  const what = isStopped ? 'stopped by the guard' : 'the guard could not stop it';
  const reason = `${what} at ${localTimeText(act.atEpochMs)}`;
  const now = isStopped ? ({ state: 'stopped', nodes: [] } as const) : { state: 'failed' as const };
  const word = isStopped ? 'Stopped' : 'FAILED';
  const instances = resource.instances.map((one) => ({ ...one, state: word }));
  return { ...resource, ...now, reason, instances };
}

const pacemakerDaemons: readonly string[] = [
  ...['corosync', 'pacemakerd', 'pacemaker-based', 'pacemaker-fenced', 'pacemaker-execd'],
  ...['pacemaker-attrd', 'pacemaker-schedulerd', 'pacemaker-controld'],
];

/** Reads the state of the Pacemaker cluster to which this host belongs. */
export async function readPacemakerState(): Promise<Result<ClusterState, Problem>> {
  const { openPacemaker } = await import('../../../client/cluster/pacemaker-cib.ts');
  const source = openPacemaker();
  if (!source.ok) return err(source.error[0] ?? problem('cluster-unreadable', 'no cib'));
  const { root, path } = source.value;
  const nowEpochS = Math.floor(Date.now() / 1000);
  const { cib, unguarded } = readCib(root, momentHere(nowEpochS));
  return ok({
    kind: 'pacemaker',
    path,
    guardTrouble: null,
    drains: [],
    fencing: null,
    nodes: seenNodes(cib, { nowEpochS }),
    hasQuorum: attribute(root, 'have-quorum') !== '0',
    dc: cib.nodes.find(({ id }) => id === attribute(root, 'dc-uuid'))?.name ?? null,
    missingDaemons: programsMissing(pacemakerDaemons),
    resources: withBundles(explainedResources(cib, nowEpochS), cib, nowEpochS),
    longestStops: longestStops(cib),
    expiryDelay: expiryDelay(cib),
    doubts: unguarded.length === 0 ? undefined : unguarded,
  });
}
