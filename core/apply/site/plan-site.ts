/** Predicts what the file would change in the cluster of a site, and what that would do to running services. */
import { KILL_META, killAttribute } from '../../base/kill-target.ts';
import { type Problem, hasErrors } from '../../base/problem.ts';
import { withNeededSchema, newFindings } from '../../cluster/cib/check.ts';
import { startFindings, findResource } from '../../cluster/cib/edit/document.ts';
import { disableResources } from '../../cluster/cib/edit/meta.ts';
import type { Cib } from '../../cluster/cib/model.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import { withoutNumber } from '../../cluster/scheduler/cluster/model.ts';
import { sideEffects } from '../../cluster/scheduler/explain/side-effects.ts';
import { hostCib } from '../../cluster/scheduler/host-cib.ts';
import { membersOf } from '../../cluster/scheduler/host-primitives.ts';
import type { PlanContext } from '../../cluster/scheduler/plan-cluster.ts';
import type { ResourceChange } from '../../cluster/scheduler/result/simulation.ts';
import { longestStops } from '../../cluster/scheduler/ticket-loss/longest-stop.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import type { WantedSite, Part, WantedDatabase, Difference, FoundCluster } from '../model.ts';
import { noValues, type WantedResource, databaseId } from '../model.ts';
import { differencesOf, clusterParts, keyOfPart } from '../parts.ts';
import { faultsOfResult } from './check-result.ts';
import {
  withoutPruned,
  prunedResources,
  replacedResources,
  matchCluster,
} from './match-cluster.ts';
import { matchResource, afterEdit } from './match-resource.ts';
import { readCluster, type ClusterScene, DATABASE_AGENT, haltIn } from './read-cluster.ts';
import { isOwnConstraint, resourceIndex, colocationsIn } from './start-order.ts';

export interface SitePlan {
  readonly next: XmlElement;
  readonly differences: readonly Difference[];
  /** Such as `restart web`. */
  readonly interruptions: readonly string[];
  /** By ticket: how long its resources may need to stop afterwards. */
  readonly stopsMs: Readonly<Record<string, number>>;
  readonly problems: readonly Problem[];
}

export function planSite(
  root: XmlElement,
  wanted: WantedSite,
  scene: ClusterScene,
  moment: PlanContext,
): SitePlan {
  const findings = startFindings();
  const base = wanted.databases.reduce(
    (next, database) => withDatabase(next, database, scene),
    root,
  );
  const before = readCluster(base, scene);
  const pruned = prunedResources(before, wanted).map(({ name }) => name);
  const without = afterEdit(base, withoutPruned(base, pruned), findings);
  const next = afterEdit(
    without,
    matchCluster(without, wanted, scene, () => true),
    findings,
  );
  const stopped = disableResources(base, [
    ...pruned,
    ...replacedResources(base, wanted, scene).map(({ name }) => name),
  ]);
  const after = readCluster(next, scene);
  if (!hasErrors(findings.list))
    findings.list.push(...faultsOfResult({ before, after }, wanted, scene));
  const differences = differencesOf(partsOf(base, before), partsOf(next, after));
  const stages =
    differences.length === 0
      ? []
      : [...(stopped.ok && stopped.value.root !== base ? [stopped.value.root] : []), next];
  const interruptions = new Set(
    stages.flatMap((stage) => interruptionsOf([base, stage], scene, moment)),
  );
  return {
    next,
    differences: withoutRoutine(differences, wanted, before),
    interruptions: [...interruptions].filter(
      (what) => !(what.startsWith('stop ') && interruptions.has(what.replace('stop', 'restart'))),
    ),
    stopsMs: longestStops(withKillableUnits(modelOf(next, scene, moment))),
    problems: [
      ...findings.list,
      ...(differences.length === 0 ? [] : newFindings(base, withNeededSchema(base, next).root)),
    ],
  };
}

function modelOf(root: XmlElement, { isPacemaker }: ClusterScene, moment: PlanContext): Cib {
  const { cib } = readCib(root, moment);
  const [node] = cib.nodeStates;
  return isPacemaker || node === undefined ? cib : hostCib(cib, { node: node.name, inFlight: [] });
}

/** Only its first probe shows whether a systemd unit can be killed. If it cannot, the next survey counts its timeouts. */
function withKillableUnits(cib: Cib): Cib {
  const assumed = membersOf(cib).map(
    ({ primitive: { id, type } }) => [killAttribute(id), type] as const,
  );
  return {
    ...cib,
    nodeStates: cib.nodeStates.map((node) => ({
      ...node,
      attributes: new Map([...assumed, ...node.attributes]),
    })),
  };
}

/** The colocations that accompany orders are not in the file, but one that was deleted by hand must come back. */
function partsOf(root: XmlElement, cluster: FoundCluster): readonly Part[] {
  const own = colocationsIn(root, resourceIndex(root)).filter(
    ({ constraint }) => constraint !== null && isOwnConstraint(constraint),
  );
  const partners = new Map<string, readonly string[]>();
  for (const { first, then } of own)
    partners.set(then, [...(partners.get(then) ?? []), first].toSorted());
  return clusterParts(cluster).map((part) => {
    const names = part.kind === 'resource' ? partners.get(part.name) : undefined;
    return names === undefined
      ? part
      : { ...part, facts: { ...part.facts, [COLOCATED]: names.join(', ') } };
  });
}

const COLOCATED = 'on the node of';

/** Leaves out the details that go without saying, and shows a resource that only gets its ticket as changed. */
function withoutRoutine(
  differences: readonly Difference[],
  wanted: WantedSite,
  before: FoundCluster,
): readonly Difference[] {
  const given = new Set(
    wanted.resources.flatMap(({ name, operations }) =>
      Object.keys(operations).map((action) => `${name} operation ${action}`),
    ),
  );
  const untied = new Map(
    before.others.map(({ facts: { why: _, ...facts }, ...part }) => [keyOfPart(part), facts]),
  );
  return differences.map((difference) => {
    const { name, state } = difference;
    const isOrdered = difference.details.some(({ key }) => key === 'after');
    const details = difference.details.filter(({ key }) => !(isOrdered && key === COLOCATED));
    const old = untied.get(keyOfPart(difference));
    if (state !== 'created') return { ...difference, details };
    return old === undefined
      ? {
          ...difference,
          details: details.filter(
            ({ key }) => !key.startsWith('operation ') || given.has(`${name} ${key}`),
          ),
        }
      : {
          ...difference,
          state: 'changed',
          details: details
            .map((one) => ({ ...one, from: old[one.key] ?? null }))
            .filter(({ from, to }) => from !== to),
        };
  });
}

/** Adds the resource that `geo postgres` is going to create, so that orders and stop times can be planned. */
function withDatabase(
  root: XmlElement,
  { ticket, parameters }: WantedDatabase,
  scene: ClusterScene,
): XmlElement {
  const name = databaseId(ticket);
  if (findResource(root, name) !== null) return root;
  const values = { ...parameters, ticket, pgdata: `/${name}`, bindir: '/', config: `/${name}` };
  const resource: WantedResource = {
    name,
    ticket,
    agent: DATABASE_AGENT,
    parameters: { ...noValues, values },
    operations: {},
    meta: scene.isPacemaker ? {} : { [KILL_META]: 'true' },
    clone: { promotable: 'true', 'clone-max': '1' },
    lossPolicy: null,
    after: [],
    line: 1,
    parameterLines: {},
  };
  const edit = matchResource(root, resource, { ...scene, index: new Map(), ties: new Map() });
  return edit.ok ? edit.value.root : root;
}

const HARMLESS: ReadonlySet<ResourceChange['action']> = new Set(['Start', 'Promote', 'Reload']);

/** What needs `--force`: stopping something that runs, and overruling an operator who has halted a resource at the holder. */
export function interruptionsOf(
  [root, next]: readonly [XmlElement, XmlElement],
  scene: ClusterScene,
  moment: PlanContext,
): readonly string[] {
  const [before, after] = [modelOf(root, scene, moment), modelOf(next, scene, moment)];
  const stops = sideEffects({ before, after, intended: new Set() }, moment).filter(
    ({ action }) => !HARMLESS.has(action),
  );
  const halts = new Map(readCluster(root, scene).resources.map((one) => [one.name, haltIn(one)]));
  const resumed = readCluster(next, scene).resources.flatMap((one) => {
    const halt = halts.get(one.name) ?? null;
    return halt !== null &&
      haltIn(one) !== halt &&
      before.tickets.get(one.ticket)?.isGranted === true
      ? `resume the ${halt} resource ${one.name}`
      : [];
  });
  return [
    ...stops.map(({ action, resource }) => `${action.toLowerCase()} ${withoutNumber(resource)}`),
    ...resumed,
  ];
}
