/** Works out from the recorded operations where resources run, and which have failed. */
import type { HistoryEntry, NodeState, ResourceHistory } from '../../cib/model.ts';
import {
  type Node,
  markUnclean,
  type PrimitiveRsc,
  type Role,
  type Rsc,
  cloneOf,
  primitivesIn,
  ROLE,
  topOf,
  type Run,
  canFence,
} from '../cluster/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { connect } from '../cluster/build.ts';
import { reconnectsLater } from '../cluster/connections.ts';
import { currentNodesOf } from '../cluster/current-node.ts';
import { multipleActiveOf, targetRoleOf } from '../cluster/meta.ts';
import { ban, banEverywhere, scoreNode } from '../placement/location.ts';
import { isExpired } from './expiry.ts';
import { rscOf } from './find.ts';
import { arrivalOf, maybeAlsoOn, nodeOf } from './migration.ts';
import { type Reaction, isForgivable, isHarder, onFailOf } from './on-fail.ts';
import { type Judgement, isProbe, isPromotedBy, judge, RC } from './outcome.ts';
import { isReadable, judgeRemote } from './remote-nodes.ts';

/**
 * Reads the nodes in the order of the status section, which decides the numbers of anonymous instances. A remote node comes
 * later: its state depends on its connection, whose history is that of another node.
 */
export function readHistories(run: Run): void {
  const waiting = new Set(run.cib.nodeStates);
  const readAll = (isReady: (node: Node) => boolean): boolean => {
    const before = waiting.size;
    for (const state of waiting) {
      const node = run.nodeById.get(state.id) ?? null;
      if (node === null || !isReady(node)) continue;
      waiting.delete(state);
      judgeRemote(node);
      readNode(run, node, state);
    }
    return waiting.size < before;
  };
  while (readAll((node) => isReadable(run, node)));
  if (run.settings.isFencing) readAll(() => true);
  for (const node of run.nodes) {
    judgeRemote(node);
    // A remote node that shuts down is left: nobody connects to it again.
    if (node.isShuttingDown && node.connection !== null) node.connection.nextRole = ROLE.stopped;
  }
}

function readNode(run: Run, node: Node, state: NodeState): void {
  for (const history of state.history) {
    if (history.operations.length > 0) readResource(run, node, history);
  }
  for (const { resource } of state.history) {
    const rsc = run.rscById.get(resource);
    if (rsc?.kind !== 'primitive' || !rsc.isOrphan) continue;
    connect(run, rsc);
    if (rsc.connectsTo !== null) rsc.connectsTo.isShuttingDown = true;
  }
}

/** The state while the history of one resource on one node is read. */
interface Walk {
  readonly run: Run;
  readonly rsc: PrimitiveRsc;
  readonly node: Node;
  onFail: Reaction;
  lastFailure: HistoryEntry | null;
  /** The role on this node alone; `rsc.role` also counts other nodes. */
  role: Role;
  isKnown: boolean;
  /** The other node of a failed live migration, where the resource may run as well. */
  alsoOn: Node | null;
  /** The resource was migrated to another node, but not stopped here yet. */
  hasLeft: boolean;
}

function readResource(run: Run, node: Node, history: ResourceHistory): void {
  const rsc = rscOf(run, node, history);
  if (rsc === null) return;
  rsc.records.set(node, history);
  const walk: Walk = {
    run,
    rsc,
    node,
    onFail: 'ignore',
    lastFailure: null,
    role: ROLE.unknown,
    isKnown: false,
    alsoOn: null,
    hasLeft: false,
  };
  for (const entry of history.operations) readEntry(walk, entry);
  if (walk.isKnown) rsc.knownOn.add(node);
  settle(walk);
}

function readEntry(walk: Walk, entry: HistoryEntry): void {
  const judgement = judge(entry, walk.rsc.isManaged);
  if (judgement.outcome === 'cancelled') return;
  if (judgement.outcome === 'pending') {
    if (!isExpired(walk.run, walk, entry)) readPending(walk, entry);
    return;
  }
  walk.alsoOn = null;
  walk.hasLeft = false;
  if (judgement.outcome === 'hard' && entry.operation === 'stop') blockForGood(walk);
  if (judgement.outcome !== 'success' && isExpired(walk.run, walk, entry)) {
    if (isPromotedBy(entry)) walk.role = ROLE.promoted;
    // An expired failure tells nothing, so a node without other entries is probed again.
    walk.isKnown ||= isPromotedBy(entry) || walk.run.cib.isOneHost === true;
    return;
  }
  walk.isKnown = true;
  if (judgement.outcome === 'success') succeed(walk, entry, judgement.returnCode);
  else if (judgement.outcome === 'masked') {
    walk.role = ROLE.stopped;
    ban(failedRsc(walk.rsc), walk.node);
  } else fail(walk, entry, judgement);
}

/** The stop will never succeed. Where the node cannot be fenced only a cleanup helps, however old the failure is. */
function blockForGood({ run, rsc, node }: Walk): void {
  if (canFence(run, node) || onFailOf(run, rsc, 'stop', 0) === 'ignore') return;
  rsc.isManaged = false;
  rsc.isBlocked = true;
}

/** A pending start or promotion counts as done, as it may have succeeded on a node that was lost since. */
function readPending(walk: Walk, entry: HistoryEntry): void {
  const { rsc, node } = walk;
  if (!isProbe(entry)) walk.isKnown = true;
  switch (entry.operation) {
    case 'start':
      walk.role = activeRole(rsc);
      break;
    case 'promote':
      walk.role = ROLE.promoted;
      break;
    case 'monitor':
    case 'stop':
    case 'demote':
    case 'migrate_to':
    case 'migrate_from':
      break;
    default:
      return;
  }
  rsc.pending ??= {
    task: entry.operation === 'monitor' && entry.intervalMs === 0 ? 'probe' : entry.operation,
    node,
  };
}

const activeRole = (rsc: PrimitiveRsc): Role =>
  cloneOf(rsc)?.isPromotable === true ? ROLE.unpromoted : ROLE.started;

const isActiveRole = (role: Role): boolean => role > ROLE.stopped;

function succeed(walk: Walk, entry: HistoryEntry, returnCode: number): void {
  const { rsc } = walk;
  let clears = true;
  switch (entry.operation) {
    case 'monitor':
      clears = succeedMonitor(walk, entry, returnCode);
      break;
    case 'start':
    case 'migrate_from':
      // In a promotable clone, this role is corrected when roles are chosen.
      walk.role = returnCode === RC.notRunning ? ROLE.stopped : ROLE.started;
      break;
    case 'stop':
      walk.role = ROLE.stopped;
      break;
    case 'migrate_to':
      leave(walk, entry);
      return;
    case 'promote':
      walk.role = ROLE.promoted;
      break;
    case 'demote':
      clears = walk.onFail === 'demote';
      walk.role = ROLE.unpromoted;
      break;
    default:
      return;
  }
  if (!clears || !isForgivable(walk.onFail)) return;
  if (walk.onFail === 'reset-remote' && reconnectsLater(rsc)) return;
  walk.onFail = 'ignore';
  rsc.nextRole = targetRoleOf(walk.run, rsc, cloneOf(rsc)?.isPromotable === true);
}

/** Reads the end of a live migration on the old node; a failed one means that the resource must restart here. */
function leave(walk: Walk, entry: HistoryEntry): void {
  const arrival = arrivalOf(walk.run, walk.rsc, entry);
  walk.role = arrival === 'arrived' ? ROLE.stopped : ROLE.started;
  if (arrival === 'lost') walk.onFail = 'restart';
  if (arrival === 'torn') walk.alsoOn = nodeOf(walk.run, entry.migrateTarget) ?? null;
  walk.hasLeft = arrival === 'arrived';
}

/** Reads a successful monitor; true when it clears an earlier failure. */
function succeedMonitor(walk: Walk, entry: HistoryEntry, returnCode: number): boolean {
  if (returnCode === RC.notRunning) {
    walk.role = ROLE.stopped;
    walk.onFail = 'ignore';
    return true;
  }
  if (returnCode === RC.promoted) walk.role = ROLE.promoted;
  else if (!isActiveRole(walk.role)) walk.role = activeRole(walk.rsc);
  const failure = walk.lastFailure;
  return failure?.operation === entry.operation && failure.intervalMs === entry.intervalMs;
}

function fail(walk: Walk, entry: HistoryEntry, judgement: Judgement): void {
  const { run, rsc, node } = walk;
  const onFail = onFailOf(run, rsc, entry.operation, entry.intervalMs);
  // A restart of the container ends what did not stop in it.
  const isStoppedByRestart = onFail === 'restart-container' && entry.operation === 'stop';
  if (onFail === 'ignore' || isStoppedByRestart) {
    rsc.isFailureIgnored = true;
    succeed(walk, entry, entry.expectedReturnCode ?? RC.ok);
    if (isHarder(onFail, walk.onFail)) walk.onFail = onFail;
    return;
  }
  walk.lastFailure = entry;
  if (isHarder(onFail, walk.onFail)) walk.onFail = onFail;
  roleAfterFailure(walk, entry, judgement);
  if (entry.operation === 'promote') rsc.nextRole = withoutPromotion(rsc.nextRole);
  if (onFail === 'stop' || (onFail === 'reset-remote' && reconnectsLater(rsc))) {
    rsc.nextRole = ROLE.stopped;
    banEverywhere(run, failedRsc(rsc));
  }
  if (judgement.outcome === 'hard') ban(failedRsc(rsc), node);
  if (judgement.outcome === 'fatal') banEverywhere(run, failedRsc(rsc));
}

const withoutPromotion = (next: Role): Role =>
  next === ROLE.unknown || next === ROLE.started ? ROLE.unpromoted : next;

function roleAfterFailure(walk: Walk, entry: HistoryEntry, { returnCode }: Judgement): void {
  const { rsc, node } = walk;
  if (entry.operation === 'stop') ban(rsc, node);
  if (entry.operation === 'promote') walk.role = ROLE.promoted;
  else if (entry.operation === 'demote') {
    if (walk.onFail === 'block') {
      walk.role = ROLE.promoted;
      rsc.nextRole = ROLE.stopped;
    } else walk.role = returnCode === RC.notRunning ? ROLE.stopped : ROLE.unpromoted;
  } else if (isPromotedBy(entry)) walk.role = ROLE.promoted;
  if (!isActiveRole(walk.role)) walk.role = activeRole(rsc);
  // It counts there for good: no later entry of this node tells of the other one.
  const other = maybeAlsoOn(walk.run, rsc, entry);
  if (other !== null) addRunning({ ...walk, node: other });
}

/** The resource that a failure bans from the node: for an anonymous instance, the whole clone. */
function failedRsc(rsc: PrimitiveRsc): Rsc {
  return cloneOf(rsc)?.isUnique === false ? topOf(rsc) : rsc;
}

/** Updates the resource and the node after all entries of the history are read. */
function settle(walk: Walk): void {
  const { rsc, node } = walk;
  const isActive = isActiveRole(walk.role);
  if (isActive && !node.isOnline && rsc.isManaged && !node.isMaintenance) {
    loseWith(walk);
  }
  if (walk.role > rsc.role) rsc.role = walk.role;
  noteDoubtfulRole(walk);
  // Fencing will clear all failures on the node.
  if (node.isUnclean) walk.onFail = 'ignore';
  if (walk.hasLeft) rsc.leftOn.push(node);
  react(walk, isActive);
  const other = rsc.connectsTo;
  if (rsc.isFailed && other?.isUnclean === true) other.isSavedByConnection = false;
  if (!isActive) return;
  if (walk.alsoOn !== null) addRunning({ ...walk, node: walk.alsoOn });
  addRunning(walk);
  if (walk.onFail === 'demote' || walk.onFail === 'block') rsc.isFailed = true;
  else if (walk.onFail !== 'ignore') {
    rsc.isFailed = true;
    rsc.needsStop = true;
  }
}

/** A failed stop counts too, because it replaces the record of a failed demote. */
function noteDoubtfulRole({ rsc, role, lastFailure, onFail }: Walk): void {
  if (lastFailure === null || onFail === 'ignore' || !isActiveRole(role)) return;
  const { operation } = lastFailure;
  rsc.isRoleInDoubt ||= operation === 'demote' || operation === 'stop' || isProbe(lastFailure);
}

/** Has a lost node fenced on which the resource may still run. A guest node's machine is restarted even without fencing. */
function loseWith({ run, rsc, node }: Walk): void {
  if (node.kind === 'guest') {
    rsc.isFailed = true;
    rsc.needsStop = true;
  } else if (!run.settings.isFencing) return;
  if (node.kind === 'remote' && node.connection?.isFailed === false)
    node.isSavedByConnection = true;
  markUnclean(node, `${rsc.id} is thought to be active there`);
}

function react(walk: Walk, isActive: boolean): void {
  const { rsc, node } = walk;
  switch (walk.onFail) {
    case 'fence':
      markUnclean(node, `${rsc.id} failed there`);
      break;
    case 'standby':
      node.isStandby = true;
      node.isStandbyOnFail = true;
      break;
    case 'block':
      rsc.isManaged = false;
      rsc.isBlocked = true;
      break;
    case 'stop':
      rsc.nextRole = ROLE.stopped;
      break;
    case 'restart':
      if (isActive) {
        rsc.isFailed = true;
        rsc.needsStop = true;
      }
      break;
    case 'restart-container':
      rsc.isFailed = true;
      rsc.needsStop = true;
      if (rsc.container !== null) rsc.container.isStopping = true;
      break;
    case 'reset-remote':
      rsc.isFailed = true;
      rsc.needsStop = true;
      if (walk.run.settings.isFencing && rsc.connectsTo !== null) {
        markUnclean(rsc.connectsTo, 'remote connection is unrecoverable');
      }
      break;
    case 'ignore':
    case 'demote':
  }
}

function addRunning({ run, rsc, node }: Walk): void {
  if (rsc.runningOn.includes(node)) return;
  rsc.runningOn.push(node);
  if (node.isMaintenance) {
    rsc.isMaintenance = true;
    rsc.isManaged = false;
  }
  // An unmanaged resource stays on its node, and draws colocated resources there.
  if (!rsc.isManaged) scoreNode(rsc, node, SCORE_INFINITY);
  if (!rsc.isManaged || currentNodesOf(run, rsc).length < 2) return;
  if (multipleActiveOf(run, rsc) === 'stop_only') banEverywhere(run, rsc);
  if (multipleActiveOf(run, rsc) === 'block') blockAll(run, rsc);
}

/** Blocks the resource, and all members of a group that has `multiple-active=block` itself. */
function blockAll(run: Run, rsc: PrimitiveRsc): void {
  const { parent } = rsc;
  const isWhole = parent?.kind === 'group' && multipleActiveOf(run, parent) === 'block';
  for (const one of primitivesIn(isWhole ? parent : rsc)) {
    one.isManaged = false;
    one.isBlocked = true;
  }
}
