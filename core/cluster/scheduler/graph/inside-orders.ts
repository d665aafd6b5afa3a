/** Orders the actions inside primitives, groups and clones. */
import {
  type CloneRsc,
  type GroupRsc,
  type PrimitiveRsc,
  type Rsc,
  childrenOf,
  cloneOf,
  ROLE,
} from '../cluster/model.ts';
import { type Action, type Task, RULE } from './action.ts';
import { type Graph, actionsOf, order } from './graph.ts';

export function orderInside(graph: Graph, rsc: Rsc): void {
  if (rsc.kind === 'primitive') orderPrimitive(graph, rsc);
  else {
    for (const child of childrenOf(rsc)) orderInside(graph, child);
    orderSteps(graph, rsc);
    if (rsc.kind === 'group') orderMembers(graph, rsc);
    else orderInstances(graph, rsc);
  }
}

function orderPrimitive(graph: Graph, rsc: PrimitiveRsc): void {
  const pairs = (first: Task, then: Task, rules: number): void => {
    for (const a of actionsOf(graph, rsc, first)) {
      for (const b of actionsOf(graph, rsc, then)) order(graph, a, b, rules);
    }
  };
  pairs('stop', 'start', rsc.isManaged ? RULE.restart : RULE.none);
  pairs('demote', 'stop', RULE.requiresFirst);
  pairs('demote', 'start', RULE.none);
  pairs('demote', 'promote', graph.isOneHost && rsc.isManaged ? RULE.restart : RULE.none);
  pairs('stop', 'promote', RULE.none);
  pairs('start', 'promote', RULE.blocksThen | (graph.isOneHost ? RULE.requiresThen : RULE.none));
}

const steps: readonly (readonly [begin: Task, end: Task])[] = [
  ['start', 'running'],
  ['stop', 'stopped'],
  ['promote', 'promoted'],
  ['demote', 'demoted'],
];

/** The parts of a step run between its beginning and its end. */
function orderSteps(graph: Graph, rsc: GroupRsc | CloneRsc): void {
  for (const [begin, end] of steps) {
    const [first] = actionsOf(graph, rsc, begin);
    const [last] = actionsOf(graph, rsc, end);
    if (first === undefined || last === undefined) continue;
    order(graph, first, last, RULE.none);
    for (const part of first.parts) order(graph, first, part, downRules(graph, rsc, begin));
    for (const part of last.parts) order(graph, part, last, RULE.none);
  }
  if (rsc.kind === 'clone') orderPhases(graph, rsc);
  if (rsc.kind !== 'clone' || rsc.inside === null) return;
  // A bundle is up when that runs which is inside; a recovery inside is no new start of the bundle.
  for (const up of actionsOf(graph, rsc.inside, 'running')) {
    for (const end of actionsOf(graph, rsc, 'running')) order(graph, up, end, RULE.blocksThen);
  }
}

/** On a site of one host nothing holds back the stop of an instance, because it may have lost its ticket. */
const downRules = ({ isOneHost }: Graph, { kind }: Rsc, begin: Task): number =>
  begin === 'start' || begin === 'promote' || (kind === 'clone' && !isOneHost)
    ? RULE.inner | RULE.requiresThen | RULE.blocksThen
    : RULE.inner | RULE.requiresThen;

/** A clone demotes, stops, starts and promotes its instances in this order. */
function orderPhases(graph: Graph, rsc: CloneRsc): void {
  const phase = (end: Task, begin: Task): void => {
    const [first] = actionsOf(graph, rsc, end);
    const [then] = actionsOf(graph, rsc, begin);
    if (first !== undefined && then !== undefined) order(graph, first, then, RULE.none);
  };
  phase('demoted', 'stop');
  phase('stopped', 'start');
  phase('running', 'promote');
  phase('demoted', 'start');
  phase('demoted', 'promote');
  phase('stopped', 'promote');
}

function orderMembers(graph: Graph, group: GroupRsc): void {
  if (!group.isOrdered) return;
  const isPromotable = cloneOf(group)?.isPromotable === true;
  for (const [index, later] of group.members.entries()) {
    const earlier = group.members[index - 1];
    if (earlier === undefined) continue;
    const pairs = (task: Task, first: PrimitiveRsc, then: PrimitiveRsc, rules: number): void => {
      for (const a of actionsOf(graph, first, task)) {
        for (const b of actionsOf(graph, then, task)) order(graph, a, b, rules);
      }
    };
    pairs('start', earlier, later, RULE.requiresThen | RULE.blocksThen);
    pairs('stop', later, earlier, RULE.requiresFirst | RULE.heldUp);
    stopBeforeStart(graph, earlier, later, RULE.blocksThen);
    for (const before of group.members.slice(0, index)) {
      probeFirst(graph, before, later);
      if (before !== earlier) stopBeforeStart(graph, before, later, RULE.none);
    }
    if (actionsOf(graph, earlier, 'start').length === 0) blockStarts(graph, earlier, later);
    if (!isPromotable) continue;
    pairs('promote', earlier, later, RULE.requiresThen | RULE.blocksThen);
    pairs('demote', later, earlier, RULE.requiresFirst);
  }
}

/** A member that runs although an earlier one is stopped must stop before the earlier one starts. */
function stopBeforeStart(
  graph: Graph,
  earlier: PrimitiveRsc,
  later: PrimitiveRsc,
  rules: number,
): void {
  if (earlier.role > ROLE.stopped || later.role <= ROLE.stopped) return;
  for (const stop of actionsOf(graph, later, 'stop')) {
    for (const start of actionsOf(graph, earlier, 'start')) {
      order(graph, stop, start, rules);
    }
  }
}

/**
 * Orders probes before starts and stops that depend on their result: a resource that was not probed yet may already be
 * running.
 */
export function probeFirst(graph: Graph, first: PrimitiveRsc, then: PrimitiveRsc): void {
  const probes = (rsc: PrimitiveRsc): readonly Action[] =>
    actionsOf(graph, rsc, 'monitor').filter(({ intervalMs }) => intervalMs === 0);
  for (const probe of probes(first)) {
    for (const start of actionsOf(graph, then, 'start')) order(graph, probe, start, RULE.none);
    if (actionsOf(graph, then, 'start').length === 0) continue;
    for (const stop of actionsOf(graph, then, 'stop')) order(graph, probe, stop, RULE.none);
  }
  for (const probe of probes(then)) {
    for (const stop of actionsOf(graph, first, 'stop')) order(graph, probe, stop, RULE.none);
  }
}

/** Blocks the start of a member whose predecessor will not run. */
function blockStarts(graph: Graph, earlier: PrimitiveRsc, later: PrimitiveRsc): void {
  for (const start of actionsOf(graph, later, 'start')) {
    if (!start.isRunnable) continue;
    start.isRunnable = false;
    start.reason ??= `unrunnable ${earlier.id} start`;
  }
}

/** With `ordered=true`, instances start one after the other. */
function orderInstances(graph: Graph, clone: CloneRsc): void {
  if (!clone.isOrdered) return;
  const instances = clone.instances.toSorted((a, b) => (a.instance ?? 0) - (b.instance ?? 0));
  const pairs = (firsts: readonly Action[], thens: readonly Action[]): void => {
    for (const a of firsts) for (const b of thens) order(graph, a, b, RULE.none);
  };
  for (const [index, later] of instances.entries()) {
    const earlier = instances[index - 1];
    if (earlier === undefined) continue;
    const isGroup = later.kind === 'group';
    pairs(
      actionsOf(graph, earlier, isGroup ? 'running' : 'start'),
      actionsOf(graph, later, 'start'),
    );
    pairs(actionsOf(graph, later, isGroup ? 'stopped' : 'stop'), actionsOf(graph, earlier, 'stop'));
  }
}
