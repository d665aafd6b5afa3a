/** Keeps resources off nodes without enough capacity (Pacemaker Explained, "Utilization and Placement Strategy"). */
import type { Utilization } from '../../cib/model.ts';
import {
  type Node,
  isUsable,
  type Colocation,
  type PrimitiveRsc,
  type Rsc,
  primitivesIn,
  ROLE,
  type Run,
} from '../cluster/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { dependenciesOf, dependentsOf } from './colocation.ts';
import { ban } from './location.ts';

/** Takes the capacity that a resource needs from the node; with `direction` 1, returns it. */
export function consume(node: Node, needs: Utilization, direction: -1 | 1): void {
  for (const [name, amount] of needs) {
    const left = node.free.get(name);
    if (left !== undefined) node.free.set(name, left + direction * amount);
  }
}

/** Sorts the node with more free capacity first: the one that is ahead in more of the capacities. */
export function byFreeCapacity(a: Node, b: Node): number {
  let difference = 0;
  for (const name of new Set([...a.free.keys(), ...b.free.keys()])) {
    difference += Math.sign((b.free.get(name) ?? 0) - (a.free.get(name) ?? 0));
  }
  return difference;
}

/**
 * Bans a resource from nodes without enough capacity for it and for everything that must run with it. If no node has that
 * much, only the resource itself counts, and the node with the most capacity is returned as the preferred one.
 */
export function banWhereTooSmall(run: Run, rsc: PrimitiveRsc): Node | null {
  if (run.settings.placement === 'default') return null;
  const nodes = run.nodes.filter(
    (node) => isUsable(node) && (rsc.candidates.get(node)?.score ?? -1) >= 0,
  );
  const together = sum(companionsOf(rsc).filter(({ isUnassigned }) => isUnassigned));
  const isAnyEnough = nodes.some((node) => hasFree(node, together));
  const needs = isAnyEnough ? together : rsc.primitive.utilization;
  for (const node of nodes) if (!hasFree(node, needs)) ban(rsc, node);
  return isAnyEnough ? null : (nodes.toSorted(byFreeCapacity)[0] ?? null);
}

const hasFree = (node: Node, needs: Utilization): boolean =>
  [...needs].every(([name, amount]) => amount <= (node.free.get(name) ?? 0));

function sum(all: readonly PrimitiveRsc[]): Utilization {
  const total = new Map<string, number>();
  for (const { primitive } of all) {
    for (const [name, amount] of primitive.utilization) {
      total.set(name, (total.get(name) ?? 0) + amount);
    }
  }
  return total;
}

/** The resource and all resources that must run on its node. */
function companionsOf(rsc: PrimitiveRsc): readonly PrimitiveRsc[] {
  const found = new Set<Rsc>();
  const visit = (one: Rsc): void => {
    if (found.has(one)) return;
    found.add(one);
    if (one.kind === 'group') {
      for (const member of one.isColocated ? one.members : one.members.slice(0, 1)) visit(member);
    }
    for (const link of dependenciesOf(one)) if (isBinding(link)) visit(link.primary);
    for (const link of dependentsOf(one)) {
      // It is unknown yet which instance of the clone the dependent will run with.
      const isVague = one.kind === 'clone' && link.dependent.kind !== 'clone';
      if (isBinding(link) && !isVague) visit(link.dependent);
    }
  };
  visit(rsc);
  const all = [...found];
  const ofClones = all.flatMap((one) => {
    if (one.kind !== 'clone') return [];
    const parts = primitivesIn(one);
    const [first] = one.instances;
    return first === undefined || parts.some((part) => found.has(part)) ? [] : primitivesIn(first);
  });
  return [...all.flatMap((one) => (one.kind === 'primitive' ? [one] : [])), ...ofClones];
}

const isBinding = ({ score, dependentRole, primaryRole }: Colocation): boolean =>
  score >= SCORE_INFINITY && dependentRole < ROLE.promoted && primaryRole < ROLE.promoted;
