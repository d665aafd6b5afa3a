/** Makes one resource of a CIB match the file, with the edits and checks of `geo resource`. */
import type { Place } from '../../cluster/cib/edit/place.ts';
import { err, problem, type Problem } from '../../base/problem.ts';
import { agentNameText } from '../../cluster/cib/agent-metadata.ts';
import type { Excerpt } from '../../cluster/cib/edit/batch.ts';
import { withConstraintsChanged } from '../../cluster/cib/edit/constraint.ts';
import { createResource, type AgentFacts } from '../../cluster/cib/edit/create-resource.ts';
import {
  conclude,
  findResource,
  withoutChildren,
  type Findings,
  startFindings,
  cloneAround,
  refused,
  idOf,
  withElementReplaced,
  type Edit,
  type FoundResource,
  idsOf,
} from '../../cluster/cib/edit/document.ts';
import { setMeta } from '../../cluster/cib/edit/meta.ts';
import { withValues, type NameValues } from '../../cluster/cib/edit/name-values.ts';
import { addTicketConstraint } from '../../cluster/cib/edit/ticket-constraint.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import { checkParameters } from '../../cluster/transition/check-parameters.ts';
import {
  type XmlElement,
  withAttribute,
  childrenNamed,
  withChild,
  withAttributes,
} from '../../cluster/xml/element.ts';
import type { Texts } from '../model.ts';
import { type TiedResource, type WantedResource } from '../model.ts';
import {
  resourcePart,
  withoutEmpty,
  differencesOf,
  filterValues,
  nothingToKeep,
  withKept,
  mapValues,
} from '../parts.ts';
import { doubtfulTimes } from './doubtful-times.ts';
import {
  givenOperations,
  completedOperations,
  spelledOperations,
  unusualOperations,
  wantedOperations,
} from './operations.ts';
import {
  type TicketTie,
  describeResource,
  type ClusterContext,
  SECRETS_META,
  usualLossPolicy,
  whyNotInFile,
} from './read-cluster.ts';
import { isPromotableResource, type ResourceIndex, constrainedId } from './start-order.ts';
import { OWN_META } from '../../cluster/cib/edit/apply-notes.ts';

export interface ResourceContext extends ClusterContext {
  /** Both are from before any resource was changed. */
  readonly index: ResourceIndex;
  readonly ties: ReadonlyMap<string, readonly TicketTie[]>;
}

const mapOf = (values: Texts): NameValues => new Map(Object.entries(values));

/** Collects the problems of an edit, and continues with the unchanged CIB after an error. */
export function afterEdit(root: XmlElement, edit: Edit, findings: Findings): XmlElement {
  findings.list.push(...(edit.ok ? edit.value.warnings : edit.error));
  return edit.ok ? edit.value.root : root;
}

/** The parts of a CIB that `matchResource` reads or changes. */
export function excerptFor(
  { name, agent, after, parameters: { values } }: WantedResource,
  { agentNamed, ties }: ResourceContext,
): Excerpt {
  const { name: type, metadata } = agentNamed(agent);
  const unique = (metadata?.parameters ?? []).filter(({ uniqueGroup }) => uniqueGroup !== null);
  return {
    resources: [name, ...after.slice(0, 1)],
    constraints: (ties.get(name) ?? []).map(({ constraint }) => constraint),
    rivals: { type: type.type, values: unique.map((one) => [one.name, values[one.name] ?? '']) },
  };
}

export function matchResource(
  root: XmlElement,
  wanted: WantedResource,
  context: ResourceContext,
): Edit {
  const found = context.index.get(wanted.name);
  const ties = context.ties.get(wanted.name) ?? [];
  const conflict = found === undefined ? null : conflictOf(found, ties, wanted);
  if (conflict !== null)
    return err([
      problem('apply-conflict', `resource "${wanted.name}" cannot be changed, because ${conflict}`),
    ]);
  const present = found === undefined ? null : describeResource(root, found, ties[0], context);
  const { parameters = {}, allOperations: had = {} } = present ?? {};
  const { values, missing } = withKept(wanted.parameters, parameters);
  if (missing.length > 0) return err(missing.map(nothingToKeep));
  const agent = context.agentNamed(wanted.agent);
  const operations = completedOperations(root, wanted.operations, agent, had);
  const target: TiedResource = {
    ...wanted,
    operations,
    agent: agentNameText(agent.name),
    parameters: withoutEmpty(values),
    secrets: [
      ...wanted.parameters.secrets,
      ...wanted.parameters.kept.filter((name) => present?.secrets.includes(name)),
    ],
    allOperations: spelledOperations(root, operations, agent),
    isOwn: present?.isOwn ?? true,
  };
  const findings = startFindings();
  findings.list.push(...doubtfulTimes(wanted, had));
  const next =
    present === null
      ? created(root, target, agent, findings)
      : isSame(present, target)
        ? root
        : updated(root, [present, target], agent, findings);
  const now = next === root ? (found ?? null) : findResource(next, wanted.name);
  return conclude(
    findings,
    now === null ? next : tied(next, { found: now, ties, wanted }, findings),
  );
}

function conflictOf(
  found: FoundResource,
  ties: readonly TicketTie[],
  { name, ticket, clone }: WantedResource,
): string | null {
  if (found.element.name !== 'primitive')
    return `it is a ${found.element.name}; choose another name`;
  const why = whyNotInFile(found, ties);
  if (why !== null) return `${why}; move it from resources to ignore`;
  const again = `give it a new name and use --prune, or first run at each site: geo resource delete ${name}`;
  const other = ties.find((one) => one.ticket !== ticket);
  if (other !== undefined)
    return `it is tied to ticket ${other.ticket} in a way that geo apply cannot change; ${again}`;
  const isSameKind =
    (cloneAround(found) === null) === (clone === null) &&
    isPromotableResource(found) === (parseBoolean(clone?.['promotable'] ?? '') === true);
  return isSameKind
    ? null
    : `geo apply cannot convert between a plain resource, a clone and a promotable clone; ${again}`;
}

/** Tickets and orders are constraints, which are set apart from the resource. */
const isSame = (present: TiedResource, target: TiedResource): boolean =>
  differencesOf(
    [resourcePart(present)],
    [
      resourcePart({
        ...target,
        ticket: present.ticket,
        lossPolicy: present.lossPolicy,
        after: [],
      }),
    ],
  ).length === 0;

const allMeta = ({ meta, isOwn, secrets }: TiedResource): Texts =>
  withoutEmpty({ ...meta, [OWN_META]: isOwn ? 'true' : '', [SECRETS_META]: secrets.join(' ') });

const withRenameHint = (found: Problem): Problem =>
  found.code === 'edit-duplicate'
    ? {
        ...found,
        message: `${found.message}, or "was" if you have renamed the resource; a resource of another ticket must give up the value in an earlier run`,
      }
    : found;

function create(root: XmlElement, target: TiedResource, agent: AgentFacts, place: Place): Edit {
  const fault = agent.metadata === null ? null : checkParameters(agent.metadata, target.parameters);
  const edit = createResource(
    root,
    {
      id: target.name,
      agent,
      place,
      parameters: mapOf(target.parameters),
      operations: givenOperations(target.operations),
      meta: mapOf(allMeta(target)),
      isDisabled: false,
      onlyMonitor: false,
    },
    false,
  );
  if (!edit.ok) return err(edit.error.map(withRenameHint));
  return fault !== null ? refused('edit-value', `resource "${target.name}": ${fault}`) : edit;
}

function created(
  root: XmlElement,
  target: TiedResource,
  agent: AgentFacts,
  findings: Findings,
): XmlElement {
  const edit = create(root, target, agent, placeFor(root, target));
  const next = afterEdit(root, edit, findings);
  return edit.ok && Object.values(target.operations).some((all) => all.length === 0)
    ? withOperations(next, target, agent)
    : next;
}

/** A resource that follows a member of a group joins that group. */
function placeFor(root: XmlElement, { clone, after: [first = '', second] }: TiedResource): Place {
  if (clone !== null) return { kind: 'clone', isPromotable: false, id: null, meta: mapOf(clone) };
  const [group] = (second === undefined ? findResource(root, first)?.around : null) ?? [];
  return group?.name === 'group'
    ? { kind: 'group', group: idOf(group), beside: { side: 'after', id: first } }
    : { kind: 'alone' };
}

function withPrimitive(
  root: XmlElement,
  name: string,
  change: (primitive: XmlElement) => XmlElement,
): XmlElement {
  const found = findResource(root, name)?.element;
  return found === undefined ? root : withElementReplaced(root, found, change(found));
}

function withOperations(root: XmlElement, target: TiedResource, agent: AgentFacts): XmlElement {
  const without = withPrimitive(root, target.name, (one) =>
    withoutChildren(one, childrenNamed(one, 'operations')),
  );
  return withPrimitive(without, target.name, (one) =>
    withChild(one, wantedOperations(without, target, agent, idsOf(without))),
  );
}

const changesFrom = (present: Texts, wanted: Texts): NameValues =>
  mapOf(
    filterValues(
      { ...mapValues(present, () => ''), ...wanted },
      (value, name) => value !== present[name],
    ),
  );

/** It gets the same checks as a new resource, but keeps its place and its ids. */
function updated(
  root: XmlElement,
  [present, target]: readonly [TiedResource, TiedResource],
  agent: AgentFacts,
  findings: Findings,
): XmlElement {
  const found = findResource(root, target.name);
  if (found === null) return root;
  afterEdit(
    root,
    create(withElementReplaced(root, found.element, null), target, agent, { kind: 'alone' }),
    findings,
  );
  const { standard, provider, type } = agent.name;
  const ids = idsOf(root);
  let primitive = withAttributes(found.element, { class: standard, provider, type });
  primitive = withValues(
    primitive,
    { kind: 'instance_attributes', values: changesFrom(present.parameters, target.parameters) },
    ids,
  );
  primitive = withValues(
    primitive,
    { kind: 'meta_attributes', values: changesFrom(allMeta(present), allMeta(target)) },
    ids,
  );
  let next = withElementReplaced(root, found.element, primitive);
  if (target.clone !== null)
    next = afterEdit(
      next,
      setMeta(next, constrainedId(found), changesFrom(present.clone ?? {}, target.clone)),
      findings,
    );
  return Object.keys(unusualOperations(present.allOperations, target.allOperations)).length === 0
    ? next
    : withOperations(next, target, agent);
}

function tied(
  root: XmlElement,
  {
    found,
    ties,
    wanted,
  }: {
    readonly found: FoundResource;
    readonly ties: readonly TicketTie[];
    readonly wanted: WantedResource;
  },
  findings: Findings,
): XmlElement {
  const policy = wanted.lossPolicy ?? usualLossPolicy(found);
  if (ties.length === 0) {
    const constraint = {
      ticket: wanted.ticket,
      resource: constrainedId(found),
      role: isPromotableResource(found) ? 'Promoted' : null,
      options: mapOf({ 'loss-policy': policy }),
    };
    return afterEdit(root, addTicketConstraint(root, constraint, false), findings);
  }
  const wrong = ties
    .filter(({ lossPolicy }) => lossPolicy !== policy)
    .map(({ constraint }) => constraint);
  return wrong.length === 0
    ? root
    : withConstraintsChanged(root, 'rsc_ticket', (one) =>
        wrong.includes(idOf(one)) ? withAttribute(one, 'loss-policy', policy) : one,
      );
}
