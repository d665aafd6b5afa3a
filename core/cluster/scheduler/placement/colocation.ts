/** Connects the resources of a run by their colocations. */
import type { ColocationConstraint, ResourceRole } from '../../cib/model.ts';
import { hostOf } from '../cluster/connections.ts';
import { metaFlag } from '../cluster/meta.ts';
import {
  type Node,
  type Colocation,
  type Role,
  type Rsc,
  activeNodes,
  childrenOf,
  ROLE,
  type Run,
  rscNamed,
} from '../cluster/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';

/** In place of a node attribute: the node's name. */
export const BY_NAME = '#uname';

export function placeOf(node: Node, attribute: string): string | null {
  const host = hostOf(node);
  if (attribute === BY_NAME) return host.isListed ? host.name : null;
  return host.attributes.get(attribute) ?? null;
}

/** Adds the configured colocations, and those between members of groups, to the resources. */
export function readColocations(run: Run): void {
  for (const constraint of run.cib.colocations) {
    const dependent = rscNamed(run, constraint.dependent);
    const primary = rscNamed(run, constraint.primary);
    if (dependent === null || primary === null || constraint.score === 0) continue;
    addColocation(
      configured(run, constraint, {
        dependent: withRole(dependent, constraint.dependentRole),
        primary: withRole(primary, constraint.primaryRole),
      }),
    );
  }
  for (const rsc of run.resources) addInside(run, rsc);
}

/** What has a role in a bundle runs inside its containers. */
export const withRole = (rsc: Rsc, role: ResourceRole | null): Rsc =>
  rsc.kind === 'clone' && role === 'Promoted' ? (rsc.inside ?? rsc) : rsc;

const configured = (
  run: Run,
  constraint: ColocationConstraint,
  ends: { readonly dependent: Rsc; readonly primary: Rsc },
): Colocation => ({
  ...ends,
  id: constraint.id,
  dependentRole: roleFilter(constraint.dependentRole),
  primaryRole: roleFilter(constraint.primaryRole),
  score: constraint.score,
  attribute: constraint.nodeAttribute,
  hasInfluence: constraint.hasInfluence ?? metaFlag(run, ends.dependent, 'critical', true),
  isExplicit: true,
});

export function roleFilter(role: ResourceRole | null): Role {
  switch (role) {
    case 'Promoted':
      return ROLE.promoted;
    case 'Unpromoted':
      return ROLE.unpromoted;
    case 'Stopped':
      return ROLE.stopped;
    case 'Started':
    case null:
      return ROLE.unknown;
  }
}

function addInside(run: Run, rsc: Rsc): void {
  if (rsc.kind === 'group' && rsc.isColocated) {
    for (const [index, dependent] of rsc.members.entries()) {
      const primary = rsc.members[index - 1];
      if (primary === undefined) continue;
      addColocation({
        id: 'group-members',
        dependent,
        primary,
        dependentRole: ROLE.unknown,
        primaryRole: ROLE.unknown,
        score: SCORE_INFINITY,
        attribute: BY_NAME,
        hasInfluence: metaFlag(run, dependent, 'critical', true),
        isExplicit: false,
      });
    }
  } else if (rsc.kind !== 'primitive') {
    for (const child of childrenOf(rsc)) addInside(run, child);
  }
}

export function addColocation(colocation: Colocation): void {
  colocation.dependent.dependentIn.push(colocation);
  colocation.primary.primaryIn.push(colocation);
}

/** True when the dependent's scores influence the primary: always with `influence`, else only while the primary is stopped. */
export const isInfluential = (colocation: Colocation): boolean =>
  (colocation.hasInfluence || activeNodes(colocation.primary).length === 0) &&
  !isWorkingConnection(colocation.dependent);

/** A connection into a bundle moves without harm, so it does not decide where a container runs. */
const isWorkingConnection = (rsc: Rsc): boolean =>
  rsc.kind === 'primitive' &&
  rsc.connectsTo?.isOnline === true &&
  rsc.container?.parent?.kind === 'clone' &&
  rsc.runningOn.length === 1 &&
  !rsc.isFailed;

/** Colocations in which the resource, or the group or clone around it, is the dependent; the most important first. */
export function dependenciesOf(rsc: Rsc): readonly Colocation[] {
  if (rsc.parent === null && rsc.dependentIn.length < 2) return rsc.dependentIn;
  const found = [...rsc.dependentIn, ...pullsOfLaterMembers(rsc)];
  for (let at = rsc; at.parent !== null; at = at.parent) {
    if (at.parent.kind === 'group' && at.parent.members[0] !== at) break;
    found.push(...dependenciesFrom(at.parent));
  }
  return found.toSorted((a, b) => byImportance(a.primary, b.primary));
}

/** Mandatory colocations of later members of a colocated group decide the node of the first member. */
function pullsOfLaterMembers(rsc: Rsc): readonly Colocation[] {
  const { parent } = rsc;
  if (parent?.kind !== 'group' || !parent.isColocated || parent.members[0] !== rsc) return [];
  return parent.members
    .slice(1)
    .flatMap(({ dependentIn }) => dependentIn)
    .filter(
      ({ isExplicit, score, dependentRole, primary }) =>
        isExplicit &&
        score >= SCORE_INFINITY &&
        dependentRole === ROLE.unknown &&
        primary.parent !== parent &&
        primary !== parent,
    );
}

/** Colocations in which the resource, or the group or clone around it, is the primary; the most important first. */
export function dependentsOf(rsc: Rsc): readonly Colocation[] {
  if (rsc.parent === null && rsc.primaryIn.length < 2) return rsc.primaryIn;
  const found = [...rsc.primaryIn];
  for (let at = rsc; at.parent !== null; at = at.parent) {
    if (at.parent.kind === 'group' && at.parent.members.at(-1) !== at) break;
    found.push(...dependentsFrom(at.parent));
  }
  return found.toSorted((a, b) => byImportance(a.dependent, b.dependent));
}

const ignoresWishes = (rsc: Rsc): boolean => rsc.kind === 'clone' && rsc.ignoresWishes;

const dependenciesFrom = (parent: Rsc): readonly Colocation[] =>
  ignoresWishes(parent)
    ? parent.dependentIn.filter(({ score }) => score < 0 || score >= SCORE_INFINITY)
    : parent.dependentIn;

const dependentsFrom = (parent: Rsc): readonly Colocation[] =>
  ignoresWishes(parent) ? parent.primaryIn.filter(({ score }) => score < 0) : parent.primaryIn;

/** Lets the colocations of a clone count once more for the instance. */
export function repeatColocations(instance: Rsc, clone: Rsc): void {
  instance.dependentIn.push(...dependenciesFrom(clone));
  instance.primaryIn.push(...dependentsFrom(clone));
}

/** Sorts by priority, then by kind (promotable clones, clones, groups, primitives), then by id. */
function byImportance(a: Rsc, b: Rsc): number {
  if (a.priority !== b.priority) return b.priority - a.priority;
  const byKind = kindRank(b) - kindRank(a);
  if (byKind !== 0) return byKind;
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
}

function kindRank(rsc: Rsc): number {
  if (rsc.kind === 'primitive') return 0;
  if (rsc.kind === 'group') return 1;
  return rsc.isPromotable ? 3 : 2;
}
