/** Applies the node of a primary to the scores and the promotion of its dependent. */
import {
  type Node,
  type Role,
  type CloneRsc,
  type Rsc,
  assignedNodes,
  cloneOf,
  plannedRole,
  primitivesIn,
  ROLE,
  type Run,
  type Colocation,
} from '../cluster/model.ts';
import { addScores, SCORE_INFINITY } from '../../cib/value.ts';
import { hostOf } from '../cluster/connections.ts';
import { assignNowhere } from './assign-node.ts';
import { BY_NAME, placeOf } from './colocation.ts';
import { isAnyUsable } from './influence.ts';
import { compatibleInstance } from './compatible.ts';

/** Changes the dependent's scores or, once it is assigned, its priority for promotion. */
export function applyColocation(
  run: Run,
  dependent: Rsc,
  primary: Rsc,
  colocation: Colocation,
): void {
  if (dependent.kind === 'group') {
    const members = dependent.isColocated ? dependent.members.slice(0, 1) : dependent.members;
    for (const member of members) applyColocation(run, member, primary, colocation);
    return;
  }
  if (primary.kind === 'group') applyGroup(run, dependent, primary, colocation);
  else if (primary.kind === 'clone') applyClone(run, dependent, primary, colocation);
  else applyPrimitive(run, dependent, primary, colocation);
}

/** A mandatory colocation refers to the last member of a group, an advisory one to the first. */
function applyGroup(
  run: Run,
  dependent: Rsc,
  group: Extract<Rsc, { kind: 'group' }>,
  colocation: Colocation,
): void {
  if (!group.isColocated) {
    for (const member of group.members) applyColocation(run, dependent, member, colocation);
    return;
  }
  const member = colocation.score >= SCORE_INFINITY ? group.members.at(-1) : group.members[0];
  if (member !== undefined) applyColocation(run, dependent, member, colocation);
}

type Affects = 'nothing' | 'place' | 'role';

/** What a colocation can still influence. */
export function affects(dependent: Rsc, primary: Rsc, colocation: Colocation): Affects {
  if (primary.isUnassigned) return 'nothing';
  const { dependentRole, primaryRole, score } = colocation;
  if (
    dependentRole >= ROLE.unpromoted &&
    cloneOf(dependent)?.isPromotable === true &&
    !dependent.isUnassigned
  ) {
    return 'role';
  }
  if (!dependent.isUnassigned) return 'nothing';
  // Roles limit what draws resources together; what is to be avoided is avoided in any role.
  const isOther = (role: Role, planned: Role): boolean => role !== ROLE.unknown && role !== planned;
  if (
    score >= 0 &&
    (isOther(dependentRole, dependent.nextRole) || isOther(primaryRole, plannedRole(primary)))
  ) {
    return 'nothing';
  }
  return 'place';
}

function applyPrimitive(run: Run, dependent: Rsc, primary: Rsc, colocation: Colocation): void {
  switch (affects(dependent, primary, colocation)) {
    case 'role':
      // Older versions promote beside a primary that is stopped only because it is unmanaged.
      if (run.isOlderPacemaker && !primary.isManaged && assignedNodes(primary).length === 0) break;
      applyToPromotion(dependent, primary, colocation);
      break;
    case 'place':
      applyToScores(dependent, placeBeside(dependent, primary), colocation);
      break;
    case 'nothing':
  }
}

/** A connection into a container on a remote node must run beside the connection to that node. */
function placeBeside(dependent: Rsc, primary: Rsc): Node | null {
  const [node = null] = assignedNodes(primary);
  const isConnection = dependent.kind === 'primitive' && dependent.connectsTo !== null;
  return isConnection && node !== null && node.connection !== null
    ? node.connection.assignedTo
    : node;
}

function applyToScores(dependent: Rsc, at: Node | null, colocation: Colocation): void {
  const { score, attribute } = colocation;
  if (at === null && score < 0) return;
  const place = at === null ? null : placeOf(at, attribute);
  const changed = new Map(
    [...dependent.candidates].map(([node, candidate]) => {
      const isThere = at !== null && placeOf(node, attribute) === place;
      return [node, { ...candidate, score: scoreAt(candidate.score, score, { at, isThere }) }];
    }),
  );
  const isMandatory = score >= SCORE_INFINITY || score <= -SCORE_INFINITY;
  if (isMandatory || isAnyUsable(changed)) dependent.candidates = changed;
}

function scoreAt(
  before: number,
  score: number,
  { at, isThere }: { readonly at: Node | null; readonly isThere: boolean },
): number {
  if (at === null) return addScores(-score, before);
  if (isThere) return score < SCORE_INFINITY ? addScores(score, before) : before;
  return score >= SCORE_INFINITY ? addScores(-score, before) : before;
}

/** Changes the promotion priority of a dependent that is already assigned. */
function applyToPromotion(dependent: Rsc, primary: Rsc, colocation: Colocation): void {
  const { attribute, score, dependentRole, primaryRole } = colocation;
  const [own] = assignedNodes(dependent);
  const [other] = assignedNodes(primary);
  const isMandatoryPromotion = score === SCORE_INFINITY && dependentRole === ROLE.promoted;
  if (own === undefined) return;
  if (other === undefined) {
    if (isMandatoryPromotion) dependent.priority = -SCORE_INFINITY;
    return;
  }
  if (placeOf(own, attribute) !== placeOf(other, attribute)) {
    if (isMandatoryPromotion) dependent.priority = -SCORE_INFINITY;
    return;
  }
  if (primaryRole !== ROLE.unknown && primaryRole !== plannedRole(primary)) return;
  const sign = dependentRole === ROLE.unpromoted ? -1 : 1;
  dependent.priority = addScores(sign * score, dependent.priority);
}

function applyClone(run: Run, dependent: Rsc, clone: CloneRsc, colocation: Colocation): void {
  if (clone.isUnassigned) return;
  if (clone.isPromotable && colocation.primaryRole !== ROLE.unknown) {
    // Versions before 3.0 compare only the names of nodes here.
    const attribute = run.isOlderPacemaker ? BY_NAME : colocation.attribute;
    applyPromotable(dependent, clone, { ...colocation, attribute });
    return;
  }
  const dependentClone = cloneOf(dependent);
  if (dependentClone?.isInterleaved === true && dependentClone.nodeMax === clone.nodeMax) {
    applyInterleaved(run, dependent, clone, colocation);
    return;
  }
  if (colocation.score < SCORE_INFINITY) {
    for (const instance of clone.instances) applyColocation(run, dependent, instance, colocation);
    return;
  }
  if (!dependent.isUnassigned) {
    if (affects(dependent, clone, colocation) !== 'role') return;
    // One instance on the same node is enough.
    applyToPromotionOn(dependent, placesOf(clone, ROLE.unknown), colocation, 0);
    return;
  }
  restrictTo(dependent, placesOf(clone, ROLE.unknown), colocation);
}

/** The planned nodes of instances that are not blocked. */
const placesOf = (clone: CloneRsc, role: number): readonly Node[] =>
  clone.instances
    .filter((instance) => !primitivesIn(instance).some(({ isBlocked }) => isBlocked))
    .filter((instance) => role === ROLE.unknown || plannedRole(instance) === role)
    .flatMap((instance) => assignedNodes(instance).slice(0, 1));

/** Bans the dependent from nodes without the primary; it prefers those that the promoted instances prefer. */
function restrictTo(
  dependent: Rsc,
  nodes: readonly Node[],
  { attribute }: Colocation,
  claims: ReadonlyMap<Node, number> = new Map(),
): void {
  // Nodes that the CIB does not list yet have no name attribute, but are different places here.
  const placeFor = (node: Node): string | null =>
    attribute === BY_NAME ? hostOf(node).name : placeOf(node, attribute);
  const places = new Map(nodes.map((node) => [placeFor(node), claims.get(node) ?? 0] as const));
  dependent.candidates = new Map(
    [...dependent.candidates].map(([node, candidate]) => {
      const claim = places.get(placeFor(node)) ?? -SCORE_INFINITY;
      return [node, { ...candidate, score: addScores(claim, candidate.score) }];
    }),
  );
}

/** The score of each instance for its node, for a group that of the first member. */
const claimsOf = (clone: CloneRsc): ReadonlyMap<Node, number> =>
  new Map(
    clone.instances.flatMap((instance) => {
      const first = instance.kind === 'group' ? instance.members[0] : instance;
      return assignedNodes(instance)
        .slice(0, 1)
        .map((node) => [node, Math.max(0, first?.candidates.get(node)?.score ?? 0)] as const);
    }),
  );

function applyInterleaved(run: Run, dependent: Rsc, clone: CloneRsc, colocation: Colocation): void {
  const match = compatibleInstance(dependent, clone, { role: ROLE.unknown, isCurrent: false });
  if (match !== null) applyColocation(run, dependent, match, colocation);
  else if (colocation.score >= SCORE_INFINITY) assignNowhere(dependent);
}

/** Applies a colocation with a role of a promotable clone: only instances that will have this role count. */
function applyPromotable(dependent: Rsc, clone: CloneRsc, colocation: Colocation): void {
  const { score, primaryRole } = colocation;
  const kind = affectsByRole(dependent, colocation);
  if (kind === 'nothing') return;
  const nodes = placesOf(clone, primaryRole);
  if (kind === 'role') {
    applyToPromotionOn(dependent, nodes, colocation);
    return;
  }
  const places = new Set(nodes.map((node) => placeOf(node, colocation.attribute)));
  if (score >= SCORE_INFINITY) {
    restrictTo(dependent, nodes, colocation, claimsOf(clone));
    return;
  }
  const changed = new Map(
    [...dependent.candidates].map(([node, candidate]) => {
      const isThere = places.has(placeOf(node, colocation.attribute));
      return [
        node,
        isThere ? { ...candidate, score: addScores(score, candidate.score) } : candidate,
      ];
    }),
  );
  if (score <= -SCORE_INFINITY || isAnyUsable(changed)) dependent.candidates = changed;
}

function affectsByRole(dependent: Rsc, colocation: Colocation): Affects {
  const isRole = colocation.dependentRole >= ROLE.unpromoted;
  if (isRole && cloneOf(dependent)?.isPromotable === true && !dependent.isUnassigned) return 'role';
  // Where both must be promoted, only the choice of the promoted instance is decided.
  const isAboutPromotion =
    colocation.score >= SCORE_INFINITY &&
    colocation.dependentRole === ROLE.promoted &&
    colocation.primaryRole === ROLE.promoted;
  return dependent.isUnassigned && !isAboutPromotion ? 'place' : 'nothing';
}

function applyToPromotionOn(
  dependent: Rsc,
  nodes: readonly Node[],
  { attribute, score, dependentRole }: Colocation,
  gain: number = score,
): void {
  const [own] = assignedNodes(dependent);
  if (own === undefined) return;
  const isThere = nodes.some((node) => placeOf(node, attribute) === placeOf(own, attribute));
  if (isThere) dependent.priority = addScores(gain, dependent.priority);
  else if (score === SCORE_INFINITY && dependentRole === ROLE.promoted) {
    dependent.priority = -SCORE_INFINITY;
  }
}
