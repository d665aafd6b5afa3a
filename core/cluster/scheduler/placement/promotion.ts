/** Chooses the instances of a promotable clone that are promoted. */
import { parseScore, addScores, SCORE_INFINITY, scoreText } from '../../cib/value.ts';
import { hostOf, machineOf } from '../cluster/connections.ts';
import {
  type Node,
  isUsable,
  type CloneRsc,
  type Colocation,
  type InstanceRsc,
  type PrimitiveRsc,
  type Rsc,
  assignedNodes,
  currentRole,
  plannedRole,
  primitivesIn,
  ROLE,
  withoutNumber,
  type Run,
} from '../cluster/model.ts';
import { applyColocation } from './apply-colocation.ts';
import { dependenciesOf, dependentsOf } from './colocation.ts';
import { copyOf, mergeScores } from './influence.ts';
import { byPlacementOrder } from './instance-order.ts';

/** Adds the promotion scores that agents have set, so that instances are placed on nodes where they can be promoted. */
export function addPromotionScores(run: Run, clone: CloneRsc): void {
  for (const instance of clone.instances) {
    for (const [node, candidate] of instance.candidates) {
      if (candidate.score < 0 || !isUsable(node)) continue;
      const score = promotionScore(run, clone, instance, node);
      if (score === null || score <= 0) continue;
      candidate.score = addScores(candidate.score, score);
      if (score > instance.priority) instance.priority = score;
    }
  }
}

const firstOf = (instance: InstanceRsc): Rsc =>
  instance.kind === 'group' ? (instance.members[0] ?? instance) : instance;

/** The promotion score that the agent has set on the node, for a group the sum of its members; null when there is none. */
function promotionScore(
  run: Run,
  clone: CloneRsc,
  instance: InstanceRsc,
  node: Node,
): number | null {
  if (instance.kind === 'group') {
    const scores = instance.members.flatMap(
      (member) => scoreOfMember(run, clone, member, node) ?? [],
    );
    return scores.length === 0 ? null : scores.reduce(addScores, 0);
  }
  return scoreOfMember(run, clone, instance, node);
}

function scoreOfMember(run: Run, clone: CloneRsc, rsc: PrimitiveRsc, node: Node): number | null {
  if (!appliesTo(clone, rsc, node)) return null;
  const isFromHost = clone.metaAttributes.get('container-attribute-target') === 'host';
  // Older versions ask the host that a container leaves, not the one that it gets.
  const machine = machineOf(node);
  const host = run.isOlderPacemaker && machine !== null ? machine.runningOn[0] : hostOf(node);
  const attributes = (isFromHost ? host : node)?.attributes;
  const scoreNamed = (name: string): string | undefined => attributes?.get(`master-${name}`);
  const text =
    scoreNamed(rsc.historyId ?? rsc.id) ??
    (clone.isUnique ? undefined : scoreNamed(withoutNumber(rsc.id)));
  return text === undefined ? null : parseScore(text);
}

/** True when the score on the node belongs to this instance: it is active there, or no instance is, and it was probed there. */
function appliesTo(clone: CloneRsc, rsc: PrimitiveRsc, node: Node): boolean {
  if (!clone.isUnique) {
    const siblings = clone.instances.flatMap((instance) =>
      primitivesIn(instance).filter(({ primitive }) => primitive.id === rsc.primitive.id),
    );
    const active = siblings.find(({ runningOn }) => runningOn.includes(node));
    if (active === rsc) return true;
    if (active === undefined && siblings.some(({ knownOn }) => knownOn.has(node))) return true;
  }
  if (rsc.runningOn.includes(node) || rsc.knownOn.has(node)) return true;
  // Before the first probe, recorded scores count for every instance.
  return rsc.knownOn.size === 0 && rsc.runningOn.length === 0;
}

/** After `chooseRoles`: why no running instance is promoted, if its promotion score is the cause; null: another cause, or none. */
export function scoreAgainstPromotion(
  run: Run,
  clone: CloneRsc,
): { readonly why: string; readonly isUnscored: boolean } | null {
  const running = clone.instances.filter((one) =>
    primitivesIn(one).some(({ runningOn }) => runningOn.length > 0),
  );
  if (!clone.isPromotable || running.length === 0 || !running.every(isManaged)) return null;
  if (primitivesIn(clone).some(({ nextRole }) => nextRole === ROLE.promoted)) return null;
  const scores = running.flatMap((instance) => {
    const [node] = assignedNodes(instance);
    return node === undefined ? [] : (promotionScore(run, clone, instance, node) ?? []);
  });
  if (scores.length === 0) {
    // Without a score, and without a constraint for its promoted role, an instance has this priority.
    const isUnscored = running.every(({ priority }) => priority === -1);
    return isUnscored
      ? { why: 'no instance has a promotion score, so none is promoted', isUnscored }
      : null;
  }
  const best = Math.max(...scores);
  return best < 0
    ? {
        why: `the best promotion score is ${scoreText(best)}, so no instance is promoted`,
        isUnscored: false,
      }
    : null;
}

/** Decides the role of every placed instance. */
export function chooseRoles(run: Run, clone: CloneRsc): void {
  for (const candidate of clone.candidates.values()) candidate.count = 0;
  for (const instance of clone.instances) rate(run, clone, instance);
  rank(run, clone);
  const order = byPlacementOrder(run, clone);
  clone.instances.sort(
    (a, b) => b.sortIndex - a.sortIndex || currentRole(b) - currentRole(a) || order(a, b),
  );
  let promoted = 0;
  for (const instance of clone.instances) {
    const node = promotionNode(run, clone, instance);
    const isRoom = promoted < clone.promotedMax;
    const isFrozen =
      currentRole(instance) < ROLE.promoted &&
      !run.settings.hasQuorum &&
      run.settings.quorumPolicy === 'freeze';
    if (node === null || !isRoom || isFrozen) {
      beUnpromoted(instance);
      continue;
    }
    const candidate = clone.candidates.get(node);
    if (candidate !== undefined) candidate.count += 1;
    promoted += 1;
    bePromoted(instance);
  }
}

function beUnpromoted(rsc: Rsc): void {
  for (const one of primitivesIn(rsc)) {
    if (one.nextRole === ROLE.unknown) {
      one.nextRole = one.assignedTo === null ? ROLE.stopped : ROLE.unpromoted;
    } else if (one.nextRole === ROLE.started) one.nextRole = ROLE.unpromoted;
  }
}

function bePromoted(rsc: Rsc): void {
  for (const one of primitivesIn(rsc)) {
    if (one.nextRole === ROLE.unknown) one.nextRole = ROLE.promoted;
  }
}

/** What was only known as started is unpromoted in a promotable clone. */
export function nameRole(instance: InstanceRsc): void {
  if (currentRole(instance) !== ROLE.started) return;
  for (const one of primitivesIn(instance)) {
    if (one.role === ROLE.started) one.role = ROLE.unpromoted;
  }
}

/** Calculates the priority with which an instance is promoted on its node. */
function rate(run: Run, clone: CloneRsc, instance: InstanceRsc): void {
  nameRole(instance);
  const [node] = assignedNodes(instance);
  const planned = plannedRole(instance);
  if (planned === ROLE.unknown || planned === ROLE.started) {
    instance.priority =
      node === undefined ? -1 : (promotionScore(run, clone, instance, node) ?? -1);
  } else if (planned !== ROLE.promoted) instance.priority = -SCORE_INFINITY;
  if (node !== undefined) {
    for (const rsc of [instance, clone]) addRoleLocations(instance, rsc, node);
  }
  if (primitivesIn(instance).some(({ isPromotionBanned }) => isPromotionBanned)) {
    instance.priority = -SCORE_INFINITY;
  }
  for (const colocation of dependenciesOf(firstOf(instance))) {
    const isAttenuated = run.isOlderPacemaker && isWish(colocation);
    if (colocation.dependentRole >= ROLE.unpromoted && !isAttenuated) {
      applyToClaim(run, instance, colocation.primary, colocation);
    }
  }
  instance.sortIndex = planned === ROLE.promoted ? SCORE_INFINITY : instance.priority;
}

/** Applies a colocation by role to the priority of the whole instance, also for a group. */
function applyToClaim(
  run: Run,
  instance: InstanceRsc,
  primary: Rsc,
  colocation: Parameters<typeof applyColocation>[3],
): void {
  if (instance.kind === 'primitive') {
    applyColocation(run, instance, primary, colocation);
    return;
  }
  const [first] = instance.members;
  if (first === undefined) return;
  const before = first.priority;
  first.priority = instance.priority;
  applyColocation(run, first, primary, colocation);
  instance.priority = first.priority;
  first.priority = before;
}

function addRoleLocations(instance: InstanceRsc, rsc: Rsc, node: Node): void {
  for (const { role, scores } of rsc.locations) {
    if (role !== ROLE.promoted) continue;
    const score = scores.get(node) ?? scores.get(hostOf(node)) ?? 0;
    instance.priority = addScores(instance.priority, score);
  }
}

/** Sorts the instances by priority, the clone's own scores, and the scores of resources colocated with the promoted role. */
function rank(run: Run, clone: CloneRsc): void {
  const scores = scoresForPromotion(run, clone);
  if (run.isOlderPacemaker) clone.candidates = scores;
  for (const instance of clone.instances) {
    const [node] = assignedNodes(instance);
    if (!isManaged(instance) && currentRole(instance) === ROLE.promoted) {
      instance.sortIndex = SCORE_INFINITY;
    } else if (node !== undefined && instance.sortIndex >= 0) {
      instance.sortIndex = scores.get(node)?.score ?? instance.sortIndex;
    }
  }
}

function scoresForPromotion(run: Run, clone: CloneRsc): CloneRsc['candidates'] {
  let scores = copyOf(clone.candidates);
  for (const instance of clone.instances) {
    const [node] = assignedNodes(instance);
    const candidate = node === undefined ? undefined : scores.get(node);
    if (candidate === undefined || instance.sortIndex < 0) continue;
    candidate.score = addScores(instance.sortIndex, candidate.score);
  }
  const add = (rsc: Rsc, colocation: Colocation, followsPrimaries: boolean): void => {
    scores = mergeScores(rsc, clone, scores, {
      colocation,
      factor: colocation.score / SCORE_INFINITY,
      isDroppable: true,
      isOnlyPositive: true,
      followsPrimaries,
    });
  };
  for (const colocation of run.isOlderPacemaker ? dependenciesOf(clone) : []) {
    const { dependentRole, primary } = colocation;
    if (dependentRole === ROLE.promoted && isWish(colocation)) add(primary, colocation, true);
  }
  for (const colocation of dependentsOf(clone)) {
    if (colocation.primaryRole === ROLE.promoted) add(colocation.dependent, colocation, false);
  }
  return scores;
}

const isWish = ({ score }: Colocation): boolean => score > 0 && score < SCORE_INFINITY;

const isManaged = (rsc: Rsc): boolean => primitivesIn(rsc).every((one) => one.isManaged);

/** The node where the instance may be promoted, or null. All members of a group must be placed and managed. */
function promotionNode(run: Run, clone: CloneRsc, instance: InstanceRsc): Node | null {
  const [node] = assignedNodes(instance);
  // A guest node whose machine will not run is no place for the promoted role.
  if (node === undefined || machineOf(node)?.assignedTo === null) return null;
  // Older versions take the negative priority of a member for its promotion score.
  const isUnfit = ({ assignedTo, priority }: PrimitiveRsc): boolean =>
    assignedTo === null || (run.isOlderPacemaker && priority < 0);
  if (instance.kind === 'group' && instance.members.some(isUnfit)) return null;
  if (!isManaged(instance)) return currentRole(instance) === ROLE.promoted ? node : null;
  const candidate = clone.candidates.get(node);
  if (instance.priority < 0 || !isUsable(node) || candidate === undefined) return null;
  return candidate.count >= clone.promotedNodeMax ? null : node;
}
