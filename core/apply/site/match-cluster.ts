/** Makes a CIB match the file in one edit, so that no resource ever exists without its ticket. */
import { err, problem, type Problem, ok } from '../../base/problem.ts';
import { agentNameText } from '../../cluster/cib/agent-metadata.ts';
import { startBatch } from '../../cluster/cib/edit/batch.ts';
import { constraintsOf } from '../../cluster/cib/edit/constraint.ts';
import { deleteResources } from '../../cluster/cib/edit/delete-resource.ts';
import {
  type Findings,
  startFindings,
  sectionOf,
  innerResources,
  idOf,
  type Edit,
  conclude,
  refuse,
  findResource,
  withPrimitives,
  withSection,
} from '../../cluster/cib/edit/document.ts';
import { LEASE_END } from '../../cluster/cib/edit/lease-end.ts';
import { setMeta } from '../../cluster/cib/edit/meta.ts';
import { valueIn, pairsIn, withValues } from '../../cluster/cib/edit/name-values.ts';
import { addOperation } from '../../cluster/cib/edit/operation.ts';
import { setProperties, propertiesOf } from '../../cluster/cib/edit/property.ts';
import { updateResource } from '../../cluster/cib/edit/update-resource.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import { missingStopMonitors } from '../../cluster/scheduler/ticket-loss/stop-monitors.ts';
import { childrenNamed, writeXml, type XmlElement } from '../../cluster/xml/element.ts';
import type { WantedData } from '../model.ts';
import { type WantedSite, type Texts, type FoundCluster } from '../model.ts';
import { type TiedResource, type WantedResource, dataResourceId } from '../model.ts';
import { excerptFor, matchResource, afterEdit } from './match-resource.ts';
import { type ClusterContext, ticketTies, agentIn, SECRETS_META } from './read-cluster.ts';
import { isOwnConstraint, withOrders, resourceIndex } from './start-order.ts';

/** The tickets whose resources are changed. null means the properties of the cluster. */
export type Scope = (ticket: string | null) => boolean;

/** What `--prune` removes. */
export function prunedResources(
  { resources }: FoundCluster,
  wanted: WantedSite,
): readonly TiedResource[] {
  const kept = new Set([
    ...wanted.resources.flatMap(({ name, was = name }) => [name, was]),
    ...wanted.ignored,
  ]);
  const isLeftAlone = (ticket: string): boolean =>
    wanted.ignored.includes(ticket) && !wanted.tickets.includes(ticket);
  return resources.filter(
    ({ name, ticket, isOwn }) => wanted.prunes && isOwn && !kept.has(name) && !isLeftAlone(ticket),
  );
}

/** These must be stopped by their present agent before they get another one. */
export function replacedResources(
  root: XmlElement,
  wanted: WantedSite,
  { agentNamed }: ClusterContext,
): readonly WantedResource[] {
  const index = resourceIndex(root);
  return wanted.resources.filter(({ name, agent }) => {
    const found = index.get(name);
    return found !== undefined && agentIn(found.element) !== agentNameText(agentNamed(agent).name);
  });
}

/** Refuses if a constraint that was made by hand would go too, or if another resource would lose its ticket. */
export function withoutPruned(root: XmlElement, names: readonly string[]): Edit {
  if (names.length === 0) return ok({ root, warnings: [] });
  const edit = deleteResources(root, names);
  if (!edit.ok) return edit;
  const next = edit.value.root;
  const left = new Set(constraintsOf(next).map(writeXml));
  const lost = constraintsOf(root).filter(
    (one) =>
      !left.has(writeXml(one)) &&
      one.name !== 'rsc_ticket' &&
      !isOwnConstraint(one) &&
      !idOf(one).startsWith(LEASE_END),
  );
  const before = ticketTies(root, resourceIndex(root));
  const untied = [...ticketTies(next, resourceIndex(next))].filter(
    ([id, ties]) => ties.length === 0 && before.get(id)?.length !== 0,
  );
  const reasons = [
    ...lost
      .map(idOf)
      .map(
        (id) =>
          `the constraint ${id} was made by hand; first run there: geo constraint delete ${id}`,
      ),
    ...untied.map(
      ([id]) =>
        `${id} would be left without a ticket; first tie it with "geo constraint ticket add"`,
    ),
  ];
  return reasons.length === 0
    ? ok({ root: next, warnings: [] })
    : err(
        reasons.map((why) =>
          problem('apply-conflict', `cannot remove ${names.join(', ')}, because ${why}`),
        ),
      );
}

export function matchCluster(
  root: XmlElement,
  wanted: WantedSite,
  context: ClusterContext,
  isInScope: Scope,
): Edit {
  const findings = startFindings();
  const resources = wanted.resources.filter(({ ticket }) => isInScope(ticket));
  let next = withoutOldValues(withoutGroupMeta(root, resources, findings), resources);
  const index = resourceIndex(next);
  const known = { ...context, index, ties: ticketTies(next, index) };
  const changed = new Set<string>();
  const batch = startBatch(next);
  for (const resource of resources) {
    const edit = batch.edit(excerptFor(resource, known), (part) =>
      matchResource(part, resource, known),
    );
    findings.list.push(
      ...(edit.ok ? edit.value.warnings : edit.error).map((found) => withLine(found, resource)),
    );
    if (edit.isChanged) changed.add(resource.name);
  }
  next = batch.result();
  for (const data of wanted.databases.filter((one) => isInScope(one.ticket)))
    next = afterEdit(next, matchData(next, data), findings);
  const listed = new Set([
    ...wanted.resources.map(({ name }) => name),
    ...wanted.databases.map(dataResourceId),
  ]);
  next = withOrders(next, resources, listed, findings);
  if (context.isPacemaker) next = withStopMonitors(next, wanted.tickets, changed, findings);
  return conclude(
    findings,
    isInScope(null) ? withProperties(next, wanted.properties, findings) : next,
  );
}

/**
 * Frees the values that resources give up, so that one resource can take over a unique value of another, such as its address.
 * Between two tickets that needs two runs, because the tickets change in different steps.
 */
function withoutOldValues(root: XmlElement, resources: readonly WantedResource[]): XmlElement {
  const wanted = new Map(resources.map((one) => [one.name, one]));
  const pairs = new Set(
    resources.flatMap(({ ticket, parameters }) =>
      Object.entries(parameters.values).map((pair) => JSON.stringify([ticket, ...pair])),
    ),
  );
  return withSection(root, 'resources', (section) =>
    withPrimitives(section, (primitive) => {
      const { ticket, parameters } = wanted.get(idOf(primitive)) ?? {};
      const freed = pairsIn(primitive, 'instance_attributes').filter(
        ([key, value]) =>
          ![undefined, '', value].includes(parameters?.values[key]) &&
          pairs.has(JSON.stringify([ticket, key, value])),
      );
      const values = new Map(freed.map(([key]) => [key, '']));
      return values.size === 0
        ? primitive
        : withValues(primitive, { kind: 'instance_attributes', values }, new Set());
    }),
  );
}

function matchData(root: XmlElement, data: WantedData): Edit {
  const { parameters, settings } = data;
  const id = dataResourceId(data);
  const primitive = findResource(root, id)?.element;
  const lower = (names: readonly string[]): readonly string[] =>
    names.map((name) => name.toLowerCase());
  // A setting that the file no longer has keeps its value, and so stays a secret.
  const earlier = (
    (primitive && valueIn(primitive, 'meta_attributes', SECRETS_META))?.split(' ') ?? []
  ).filter((name) => !lower(Object.keys(settings.values)).includes(name));
  const meta = new Map([[SECRETS_META, [...earlier, ...lower(settings.secrets)].join(' ')]]);
  return updateResource(
    root,
    { id, agent: null, parameters: new Map(Object.entries(parameters)), operations: [], meta },
    false,
  );
}

/** A problem that names a parameter gets the line of that parameter. */
function withLine(found: Problem, { name, line, parameterLines }: WantedResource): Problem {
  const [, own = line] =
    Object.entries(parameterLines).find(
      ([key]) => key !== name && found.message.includes(`"${key}"`),
    ) ?? [];
  return { ...found, where: { line: own } };
}

/** A resource cannot unset an attribute of its group, so the attribute moves to the resources that keep it. */
function withoutGroupMeta(
  root: XmlElement,
  resources: readonly WantedResource[],
  findings: Findings,
): XmlElement {
  const metas = new Map(resources.map(({ name, meta }) => [name, meta]));
  let next = root;
  for (const group of childrenNamed(sectionOf(root, 'resources'), 'group')) {
    const members = innerResources(group);
    const isUnwanted = (member: XmlElement, key: string): boolean =>
      metas.has(idOf(member)) && metas.get(idOf(member))?.[key] === undefined;
    for (const [key, value] of pairsIn(group, 'meta_attributes').filter(([one]) =>
      members.some((member) => isUnwanted(member, one)),
    )) {
      next = afterEdit(next, setMeta(next, idOf(group), new Map([[key, '']])), findings);
      for (const member of members.filter(
        (one) => !isUnwanted(one, key) && valueIn(one, 'meta_attributes', key) === null,
      ))
        next = afterEdit(next, setMeta(next, idOf(member), new Map([[key, value]])), findings);
    }
  }
  return next;
}

function withStopMonitors(
  root: XmlElement,
  tickets: readonly string[],
  changed: ReadonlySet<string>,
  findings: Findings,
): XmlElement {
  const batch = startBatch(root);
  for (const { resource, options } of missingStopMonitors(readCib(root).cib, tickets)) {
    if (!changed.has(resource)) continue;
    const edit = batch.edit({ resources: [resource] }, (part) =>
      addOperation(part, resource, { name: 'monitor', options }, true),
    );
    if (!edit.ok) findings.list.push(...edit.error);
  }
  return batch.result();
}

function withProperties(root: XmlElement, wanted: Texts, findings: Findings): XmlElement {
  const present = propertiesOf(root);
  const changes = new Map(
    Object.entries(wanted).filter(([name, value]) => value !== (present.get(name) ?? '')),
  );
  if (changes.has('cluster-name'))
    refuse(
      findings,
      'edit-option',
      'the name of a site belongs below "sites", and not in the property cluster-name',
    );
  return changes.size === 0 ? root : afterEdit(root, setProperties(root, changes, false), findings);
}
