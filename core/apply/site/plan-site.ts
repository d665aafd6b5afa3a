/** Predicts what the file would change in the cluster of a site, and what that would do to running services. */
import { killAttribute } from '../../base/kill-target.ts';
import { type Problem, hasErrors } from '../../base/problem.ts';
import { withNeededSchema, newFindings } from '../../cluster/cib/check.ts';
import { skippedSitesIn } from '../../cluster/cib/edit/apply-notes.ts';
import { findResource, idOf } from '../../cluster/cib/edit/document.ts';
import { temporaryStopsIn, withoutTemporaryStops } from '../../cluster/cib/edit/temporary-stop.ts';
import type { Cib } from '../../cluster/cib/model.ts';
import { ticketStates, withTickets } from '../../cluster/cib/patch-ticket.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import { membersOf } from '../../cluster/scheduler/host-primitives.ts';
import type { PlanContext } from '../../cluster/scheduler/plan-cluster.ts';
import { longestStops } from '../../cluster/scheduler/ticket-loss/longest-stop.ts';
import { attribute, type XmlElement } from '../../cluster/xml/element.ts';
import type { WantedSite, Part, WantedData, Difference, FoundCluster } from '../model.ts';
import { noValues, type WantedResource, dataAgent, dataResourceId, kindFor } from '../model.ts';
import { differenceAbout, differencesOf, clusterParts, keyOfPart, resourcePart } from '../parts.ts';
import type { ClusterSurvey } from '../tasks.ts';
import { modelOf, transitionOf, type SiteChange } from './change-site.ts';
import { faultsOfResult } from './check-result.ts';
import { formerTiesIn } from './former-ties.ts';
import { matchResource } from './match-resource.ts';
import { newDefinition } from './new-definition.ts';
import { readCluster, type ClusterContext, ticketTies } from './read-cluster.ts';
import { isOwnConstraint, resourceIndex, colocationsIn } from './start-order.ts';
import { replicationWarnings } from '../../cluster/scheduler/ticket-loss/replication.ts';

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
  context: ClusterContext,
  moment: PlanContext,
): SitePlan {
  const base = withGrantsFollowing(
    wanted.databases.reduce((next, data) => withData(next, data, context), root),
    wanted,
  );
  const isInScope = (): boolean => true;
  const definition = newDefinition(base, wanted, context, isInScope);
  const { before, renamed, renames, next } = definition;
  const after = readCluster(next, context);
  const problems = [...definition.problems];
  const old = renames.size === 0 ? before : readCluster(renamed, context);
  if (!hasErrors(problems))
    problems.push(...faultsOfResult({ before: old, after }, wanted, context));
  const differences = withRenames(
    differencesOf(partsOf(renamed, old, context), partsOf(next, after, context)),
    renames,
    after,
  );
  const isChanged = differences.length > 0 && !hasErrors(problems);
  const change = { ...definition, root: base, after, wanted, isInScope };
  const transition = isChanged
    ? transitionOf(afterAdoption(change, root, context), context, moment)
    : null;
  const model = modelOf(next, context, moment);
  return {
    next,
    differences: withoutRoutine(differences, wanted, before),
    interruptions: transition?.ok === true ? transition.value.interruptions : [],
    stopsMs: longestStops(withKillableUnits(model)),
    problems: [
      ...problems,
      ...replicationWarnings(model),
      ...(transition?.ok === false ? transition.error : []),
      ...(isChanged ? newFindings(base, withNeededSchema(base, next).root) : []),
    ],
  };
}

/** Data that is adopted is promoted before any resource is ordered after it, so those orders restart nothing. */
function afterAdoption(change: SiteChange, root: XmlElement, context: ClusterContext): SiteChange {
  const adopted = change.wanted.databases
    .filter((data) => kindFor(context.kinds, data)?.adoptsInUse === true)
    .map(dataResourceId)
    .filter((name) => findResource(root, name) === null);
  if (adopted.length === 0) return change;
  const resources = change.wanted.resources.map((one) => ({
    ...one,
    after: one.after.filter((name) => !adopted.includes(name)),
  }));
  const wanted = { ...change.wanted, resources };
  return { ...change, ...newDefinition(change.root, wanted, context, change.isInScope), wanted };
}

/** What the plan of a site has found out, without its agents' checks. */
export function clusterSurvey(
  root: XmlElement,
  { differences, interruptions, stopsMs }: SitePlan,
  context: ClusterContext,
): Omit<ClusterSurvey, 'runningOutside'> {
  return {
    found: readCluster(withoutTemporaryStops(root), context),
    differences: [...differences],
    interruptions: [...interruptions],
    stopsMs,
    notes: {
      formerTickets: formerTiesIn(root),
      skippedSites: skippedSitesIn(root),
      hasTemporaryStops: temporaryStopsIn(root).size > 0,
      ticketsInStandby: ticketStates(root).flatMap((state) =>
        parseBoolean(attribute(state, 'standby') ?? '') === true ? idOf(state) : [],
      ),
    },
  };
}

/** Before a resource gets another ticket, the ring grants that ticket to the site that runs the resource. */
function withGrantsFollowing(root: XmlElement, wanted: WantedSite): XmlElement {
  const ties = ticketTies(root, resourceIndex(root));
  const held = new Set(
    ticketStates(root).flatMap((one) => (attribute(one, 'granted') === 'true' ? idOf(one) : [])),
  );
  const following = wanted.resources.flatMap(({ name, was = name, ticket }) =>
    (ties.get(name) ?? ties.get(was))?.some((tie) => held.has(tie.ticket)) ? ticket : [],
  );
  for (const [ticket, old] of Object.entries(wanted.renamedTickets ?? {}))
    if (held.has(old)) following.push(ticket);
  const grants = [...new Set(following)].flatMap((ticket) =>
    held.has(ticket) ? [] : { ticket, attributes: { granted: 'true' } },
  );
  const granted = withTickets(root, grants, 0);
  return granted.ok ? granted.value : root;
}

/** Shows a renamed resource as a changed one. */
function withRenames(
  differences: readonly Difference[],
  renames: ReadonlyMap<string, string>,
  { resources }: FoundCluster,
): readonly Difference[] {
  const formerNames = new Map([...renames].map(([old, name]) => [name, old]));
  const isRenamed = ({ kind, name }: Difference): boolean =>
    kind === 'resource' && formerNames.has(name);
  const details = new Map(differences.filter(isRenamed).map((one) => [one.name, one.details]));
  return [
    ...resources.flatMap((resource) => {
      const { name } = resource;
      const from = formerNames.get(name);
      return from === undefined
        ? []
        : differenceAbout(resourcePart(resource), 'changed', [
            { key: 'name', from, to: name, isSecret: false },
            ...(details.get(name) ?? []),
          ]);
    }),
    ...differences.filter((one) => !isRenamed(one)),
  ];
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
function partsOf(
  root: XmlElement,
  cluster: FoundCluster,
  { kinds }: ClusterContext,
): readonly Part[] {
  const own = colocationsIn(root, resourceIndex(root)).filter(
    ({ constraint }) => constraint !== null && isOwnConstraint(constraint),
  );
  const partners = new Map<string, readonly string[]>();
  for (const { first, then } of own)
    partners.set(then, [...(partners.get(then) ?? []), first].toSorted());
  return clusterParts(cluster, kinds).map((part) => {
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

/** Adds the resource that the setup of the data is going to create, so that orders and stop times can be planned. */
function withData(root: XmlElement, data: WantedData, context: ClusterContext): XmlElement {
  const [name, kind] = [dataResourceId(data), kindFor(context.kinds, data)];
  if (kind === undefined || findResource(root, name) !== null) return root;
  const { parameters, meta, clone } = kind.plannedResource(data, context.isPacemaker);
  const resource: WantedResource = {
    name,
    ticket: data.ticket,
    agent: dataAgent(kind),
    parameters: { ...noValues, values: parameters },
    operations: {},
    meta,
    clone,
    lossPolicy: null,
    after: [],
    line: 1,
    parameterLines: {},
  };
  const edit = matchResource(root, resource, { ...context, index: new Map(), ties: new Map() });
  return edit.ok ? edit.value.root : root;
}
