/** Explains each planned change to people: the constraint, ticket, failure or option behind it. */
import { lookUpBy } from '../../../base/look-up.ts';
import { failureText, lastFailed } from '../../cib/failed-operation.ts';
import type { OrderConstraint } from '../../cib/model.ts';
import { scoreText, SCORE_INFINITY } from '../../cib/value.ts';
import { STOPPED_UNTIL } from '../../cib/edit/temporary-stop.ts';
import { metaOf } from '../cluster/meta.ts';
import {
  type Node,
  isUsable,
  type Colocation,
  type PrimitiveRsc,
  type Rsc,
  primitivesIn,
  ROLE,
  withoutNumber,
  type Run,
  rscNamed,
} from '../cluster/model.ts';
import { failCountOf } from '../history/fail-counts.ts';
import { placeOf } from '../placement/colocation.ts';
import { reachesThreshold } from '../placement/failures.ts';
import { BY_HEALTH } from '../placement/read-locations.ts';
import { describeReason } from './describe-reason.ts';
import type { ResourceEntry } from './entries.ts';

/** The reasons for a change, the most important first; empty when no reason in particular is known. */
export function reasonsForChange(run: Run, entry: ResourceEntry): readonly string[] {
  const { rsc, reason, verb } = entry;
  const reasons = [
    ...(rsc.isFailed || verb === 'Recover' ? failureOn(rsc, entry.from) : []),
    ...(isLeaving(entry) ? reasonsAgainst(run, rsc, entry.from) : []),
    ...(isComing(entry) ? reasonsFor(run, rsc, entry.to) : []),
    ...(verb === 'Demote' ? [rsc.whyNot ?? [], separatingColocations(rsc, entry.from)].flat() : []),
    ...(isMoving(entry) ? reasonsOfOthers(run, rsc, entry) : []),
    ...(reason === null || reason === 'node availability' ? [] : [describeReason(reason)]),
    ...(reason === null ? [] : ordersBehind(run, rsc, reason)),
  ];
  return [...new Set(reasons)];
}

/** A general explanation, for a change without a reason in particular. */
export function generalReason({ verb, rsc, from, to }: ResourceEntry): string {
  const [before, after] = [from?.name ?? 'its node', to?.name ?? 'a node'];
  switch (verb) {
    case 'Start':
      return `it should run, and ${after} can run it`;
    case 'Stop':
      return 'no node can run it';
    case 'Move':
    case 'Migrate':
      return `${after} is a better node for it than ${before}`;
    case 'Promote':
    case 'Re-promote':
      return `${after} is the best node for its promoted role`;
    case 'Demote':
      return `it should no longer be promoted on ${before}`;
    case 'Reload':
      return 'its parameters have changed';
    case 'Restart':
    case 'Recover':
      return rsc.runningOn.length > 1
        ? `it runs on ${rsc.runningOn.map(({ name }) => name).join(' and ')} at once`
        : `its state on ${before} was not as expected`;
  }
}

const isLeaving = ({ verb, from, to }: ResourceEntry): boolean =>
  verb === 'Stop' || (from !== null && to !== null && from !== to);

const isMoving = ({ from, to }: ResourceEntry): boolean => to !== null && from !== to;

const isComing = ({ verb, from, to }: ResourceEntry): boolean =>
  to !== null && (verb === 'Start' || verb === 'Promote' || from !== to);

/** Why the resource cannot run on the node; without a node, why it cannot run at all. */
function reasonsAgainst(run: Run, rsc: PrimitiveRsc, node: Node | null): readonly string[] {
  const reasons: string[] = [];
  if (rsc.whyNot !== null) reasons.push(rsc.whyNot);
  if (rsc.isOrphan) reasons.push('it was deleted from the configuration');
  if (run.settings.isStoppingAll) reasons.push(run.settings.stopAllReason);
  if (metaOf(run, rsc, 'target-role')?.toLowerCase() === 'stopped') {
    reasons.push(
      metaOf(run, rsc, STOPPED_UNTIL) === null
        ? 'it is disabled (target-role=Stopped)'
        : 'geo apply has stopped it for a change, and it starts again automatically',
    );
  }
  if (node === null) return [...reasons, ...separatingColocations(rsc, node)];
  if (!isUsable(node)) reasons.push(`${node.name} ${stateOf(node)}`);
  return [
    ...reasons,
    ...tooManyFailures(run, rsc, node),
    ...missingBefore(rsc),
    ...constraintsOn(rsc, node, (score) => score < 0),
    ...separatingColocations(rsc, node),
  ];
}

function tooManyFailures(run: Run, rsc: PrimitiveRsc, node: Node): readonly string[] {
  if (!reachesThreshold(run, rsc, node)) return [];
  const { sum } = failCountOf(rsc, node);
  const ban = `once that is fixed, "geo resource cleanup ${withoutNumber(rsc.id)}" on ${node.name} lets it run there again`;
  return [
    ...(rsc.runningOn.length === 0 ? failureOn(rsc, node) : []),
    ...(sum >= SCORE_INFINITY
      ? []
      : [`it reached its migration-threshold with ${sum} failures on ${node.name}`]),
    ban,
  ];
}

/** A member of a group needs the members before it; names the first one that does not run. */
function missingBefore(rsc: PrimitiveRsc): readonly string[] {
  const group = rsc.parent?.kind === 'group' ? rsc.parent : null;
  if (group === null || rsc.assignedTo !== null) return [];
  const missing = group.members.slice(0, group.members.indexOf(rsc)).filter(isHeldBack);
  return missing
    .slice(0, 1)
    .map(({ id }) => `${id}, which comes before it in group ${group.id}, is not running`);
}

/** True when the resource has no node for a reason of its own: `whyNot` holds for the whole group. */
const isHeldBack = ({ assignedTo, whyNot }: PrimitiveRsc): boolean =>
  assignedTo === null && whyNot === null;

function stateOf(node: Node): string {
  if (node.isUnclean) return `is unclean (${node.uncleanReason ?? 'unknown state'})`;
  if (!node.isOnline) return 'is offline';
  if (node.isPending) return 'has not joined yet';
  if (node.lacksMachine) return 'has no running machine';
  if (node.isShuttingDown) return 'is shutting down';
  if (node.isStandbyOnFail) return 'is in standby after a failure';
  return node.isStandby ? 'is in standby' : 'is in maintenance';
}

/** Why the resource runs on the node: its tickets, and constraints with a positive score. */
function reasonsFor(run: Run, rsc: PrimitiveRsc, node: Node | null): readonly string[] {
  const tickets = run.cib.constraints
    .filter(({ targets }) => targets.some(({ resource }) => isPartOf(rsc, resource)))
    .filter(({ ticket }) => run.cib.tickets.get(ticket)?.isGranted === true)
    .map(({ ticket, id }) => `ticket ${ticket} is granted here (constraint ${id})`);
  const held = rsc.whyNot === null ? tickets : [];
  if (node === null) return held;
  return [
    ...new Set(held),
    ...constraintsOn(rsc, node, (score) => score > 0),
    ...configured(rsc, 'dependentIn')
      .filter((one) => one.score > 0 && concerns(one, rsc.nextRole) && isAt(one, node))
      .map((one) => placeText(one, [node])),
  ];
}

/** Configured colocations of the resource and of the groups and clones around it. */
function configured(rsc: Rsc, end: 'dependentIn' | 'primaryIn'): readonly Colocation[] {
  const inherited = rsc.parent === null ? [] : configured(rsc.parent, end);
  return [...rsc[end].filter(({ isExplicit }) => isExplicit), ...inherited];
}

const concerns = ({ dependentRole }: Colocation, role: number): boolean =>
  dependentRole === ROLE.unknown || dependentRole === role;

/** The nodes where the primary will have the role that the colocation asks for. */
const placesOf = ({ primary, primaryRole }: Colocation): readonly Node[] => [
  ...new Set(
    primitivesIn(primary)
      .filter(({ nextRole }) => primaryRole === ROLE.unknown || nextRole === primaryRole)
      .flatMap(({ assignedTo }) => assignedTo ?? []),
  ),
];

const isAt = (colocation: Colocation, node: Node): boolean =>
  placesOf(colocation).some(
    (place) => placeOf(place, colocation.attribute) === placeOf(node, colocation.attribute),
  );

function placeText(colocation: Colocation, places: readonly Node[]): string {
  const { id, primary, primaryRole, score } = colocation;
  const bond = score < 0 ? 'must not' : score < SCORE_INFINITY ? 'should' : 'must';
  const isPromoted = primaryRole === ROLE.promoted;
  const nodes = places.map(({ name }) => name).join(', ');
  const where =
    places.length === 0
      ? `will not ${isPromoted ? 'be promoted' : 'run'}`
      : `is ${isPromoted ? 'promoted' : 'placed'} on ${nodes}`;
  const whyNot = places.length === 0 ? (primitivesIn(primary)[0]?.whyNot ?? null) : null;
  const text = `it ${bond} run with ${primary.id}, which ${where} (constraint ${id})`;
  return whyNot === null ? text : `${text}: ${whyNot}`;
}

/** Colocations that keep the resource from the node; without a node, from running at all. */
const separatingColocations = (rsc: PrimitiveRsc, node: Node | null): readonly string[] =>
  configured(rsc, 'dependentIn').flatMap((one) => {
    const isTogether = node !== null && isAt(one, node);
    const isAgainst = one.score < 0 ? isTogether : one.score >= SCORE_INFINITY && !isTogether;
    return isAgainst && concerns(one, rsc.role) ? [placeText(one, placesOf(one))] : [];
  });

/** Why the resource moves because of others: members of its group, and resources that are colocated with it. */
function reasonsOfOthers(
  run: Run,
  rsc: PrimitiveRsc,
  { from, to }: Pick<ResourceEntry, 'from' | 'to'>,
): readonly string[] {
  const wishesOf = (other: PrimitiveRsc): readonly string[] => [
    ...(from === null ? [] : tooManyFailures(run, other, from)),
    ...(from === null ? [] : constraintsOn(other, from, (score) => score < 0)),
    ...(to === null ? [] : constraintsOn(other, to, (score) => score > 0)),
  ];
  // A reason that holds for the whole group is listed once.
  const own = wishesOf(rsc);
  const group = rsc.parent?.kind === 'group' && rsc.parent.isColocated ? rsc.parent : null;
  const members = group === null ? [] : group.members.filter((one) => one !== rsc);
  return [
    ...members.flatMap((one) =>
      wishesOf(one)
        .filter((wish) => !own.includes(wish))
        .map((wish) => `${one.id}, which is in the same group, moves: ${wish}`),
    ),
    ...configured(rsc, 'primaryIn')
      .filter(({ score, hasInfluence }) => score > 0 && hasInfluence)
      .flatMap(({ id, dependent }) =>
        primitivesIn(dependent)
          .flatMap(wishesOf)
          .map((wish) => `${dependent.id}, which runs with it (constraint ${id}), moves: ${wish}`),
      ),
  ];
}

/**
 * The order constraints between the resource and the one that the reason names. When the reason names a group or clone
 * around the resource, all mandatory orders before the resource count.
 */
function ordersBehind(run: Run, rsc: PrimitiveRsc, reason: string): readonly string[] {
  const [, other = ''] = reason.split(' ');
  const isOwnStep = isPartOf(rsc, other);
  const has = (resources: readonly string[], isMeant: (one: Rsc) => boolean): boolean =>
    resources.some((id) => {
      const named = rscNamed(run, id);
      return named !== null && (isMeant(named) || primitivesIn(named).some(isMeant));
    });
  const isThis = (one: Rsc): boolean => one === rsc;
  const isOther = ({ id }: Rsc): boolean => id === other;
  const isBehind = ({ id, kind, first, then, setName }: OrderConstraint): boolean => {
    // When one of several resources is enough, the reason names the constraint or its set.
    if (other.endsWith(`:${setName ?? id}`)) return true;
    if (has(then.resources, isThis)) {
      return isOwnStep ? kind === 'mandatory' : has(first.resources, isOther);
    }
    return has(first.resources, isThis) && has(then.resources, isOther);
  };
  const suspects = other.includes(':') ? run.cib.orders : ordersOf(run, rsc);
  return suspects.filter(isBehind).map(({ id, first, then }) => {
    const [before = '', after = ''] = [first, then].map(
      ({ action, resources }) => `${action} ${resources.join(', ')}`,
    );
    return `order constraint ${id}: ${before}, then ${after}`;
  });
}

const orderIndexes = new WeakMap<Run, (rsc: Rsc) => readonly OrderConstraint[]>();

/** The order constraints that name the resource, or a group or clone around it. */
function ordersOf(run: Run, rsc: Rsc): readonly OrderConstraint[] {
  const resourcesIn = ({ first, then }: OrderConstraint): ReadonlySet<Rsc> =>
    new Set(
      [...first.resources, ...then.resources]
        .flatMap((id) => rscNamed(run, id) ?? [])
        .flatMap((named) => [named, ...primitivesIn(named)]),
    );
  const index = orderIndexes.get(run) ?? lookUpBy(run.cib.orders, resourcesIn);
  orderIndexes.set(run, index);
  return index(rsc);
}

function isPartOf(rsc: Rsc, id: string): boolean {
  for (let at: Rsc | null = rsc; at !== null; at = at.parent) {
    const isSame = at.id === id || (at.kind === 'primitive' && at.primitive.id === id);
    if (isSame) return true;
  }
  return false;
}

/** Location constraints with a matching score for the node, of the resource and the groups and clones around it. */
function constraintsOn(
  rsc: PrimitiveRsc,
  node: Node,
  isMeant: (score: number) => boolean,
): readonly string[] {
  const found: string[] = [];
  for (let at: Rsc | null = rsc; at !== null; at = at.parent) {
    for (const { id, scores } of at.locations) {
      const score = scores.get(node);
      if (score !== undefined && isMeant(score)) {
        const what = id === BY_HEALTH ? 'node health' : `location constraint ${id}`;
        found.push(`${what} gives ${node.name} the score ${scoreText(score)}`);
      }
    }
  }
  return found;
}

/** The last operation that failed on the node, with the message of the agent. */
function failureOn(rsc: PrimitiveRsc, node: Node | null): readonly string[] {
  const entries = node === null ? [] : (rsc.records.get(node)?.operations ?? []);
  const failed = lastFailed(entries);
  return failed === null || node === null ? [] : [failureText(failed, node.name, rsc.primitive)];
}

/** Why nothing is planned for a resource: why it is stopped or unmanaged, or which tickets let it run. */
export function reasonsForNoChange(run: Run, rsc: PrimitiveRsc): readonly string[] {
  if (rsc.isBlocked) {
    return failureOn(rsc, rsc.runningOn[0] ?? null).map((text) => `blocked: ${text}`);
  }
  if (!rsc.isManaged) return [rsc.whyNot ?? whyUnmanaged(run, rsc)];
  if (rsc.runningOn.length === 0) return reasonsAgainst(run, rsc, run.nodes[0] ?? null);
  return reasonsFor(run, rsc, null);
}

function whyUnmanaged(run: Run, rsc: PrimitiveRsc): string {
  if (run.settings.isMaintenance) return 'the cluster is in maintenance (maintenance-mode=true)';
  if (rsc.runningOn.some(({ isMaintenance }) => isMaintenance)) return 'its node is in maintenance';
  return rsc.isMaintenance ? 'it is in maintenance' : 'it is unmanaged (is-managed=false)';
}
