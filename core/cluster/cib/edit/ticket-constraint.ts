/** Edits ticket constraints (`rsc_ticket`), which tie resources to a ticket. */
import { type XmlElement, attribute, element } from '../../xml/element.ts';
import {
  checkNames,
  checkValue,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  idsOf,
} from './document.ts';
import {
  checkConstrained,
  constraintId,
  constraintsOf,
  hasSets,
  refuseDuplicates,
  withConstraintsChanged,
} from './constraint.ts';
import type { NameValues } from './name-values.ts';
import { withoutSetReferences } from './reference.ts';
import { type ResourceSet, refuseEqualSets, setElements, setIdText } from './resource-set.ts';
import { readRole, roleWord, todaysRole } from './role.ts';
import { unknownResources } from './meta.ts';
import { nameHint } from '../../../base/spelling.ts';

const lossPolicies = ['demote', 'fence', 'freeze', 'stop'];

/** A ticket constraint for a single resource. */
export interface NewTicketConstraint {
  readonly ticket: string;
  /** The role as typed; null: none given. */
  readonly role: string | null;
  readonly resource: string;
  readonly options: NameValues;
}

/** Ties a resource to a ticket; the ticket may be created later. */
export function addTicketConstraint(
  root: XmlElement,
  { ticket, role, resource, options }: NewTicketConstraint,
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  const where = `constraint of ticket "${ticket}"`;
  checkTicketName(ticket, findings);
  checkNames(
    options.keys(),
    { where, allowed: ['id', 'loss-policy'], isForceable: false },
    findings,
  );
  checkConstrained(root, resource, findings);
  const read = role === null ? null : readRole(role, where, findings);
  const word = read === null ? null : roleWord(root, read);
  const equal = constraintsOf(root, 'rsc_ticket').filter(
    (one) =>
      attribute(one, 'ticket') === ticket &&
      attribute(one, 'rsc') === resource &&
      todaysRole(attribute(one, 'rsc-role') ?? '') === (read ?? ''),
  );
  refuseDuplicates(equal, findings);
  const made = ['ticket', ticket, resource, ...(word === null ? [] : [word])].join('-');
  const id = constraintId(options.get('id') ?? null, made, idsOf(root), findings);
  const constraint = element('rsc_ticket', {
    'loss-policy': checkedLossPolicy(options, where, findings),
    'rsc-role': word,
    ticket,
    rsc: resource,
    id,
  });
  return conclude(findings, withSectionChild(root, 'constraints', constraint));
}

/** Accepts every name that booth.conf allows. */
function checkTicketName(ticket: string, findings: Findings): void {
  if (/^[A-Za-z0-9/-]{1,63}$/.test(ticket)) return;
  refuse(
    findings,
    'edit-value',
    `"${ticket}" is not a ticket name, expected 1 to 63 letters, digits, "-" or "/"; "geo booth config" lists the tickets`,
  );
}

function checkedLossPolicy(options: NameValues, where: string, findings: Findings): string | null {
  const policy = options.get('loss-policy');
  if (policy === undefined) return null;
  const word = policy.toLowerCase();
  const naming = { where: `${where}: loss-policy`, allowed: lossPolicies, isForceable: false };
  return checkValue(naming, word, findings) ? word : policy;
}

/** Ties sets of resources to a ticket; `ticket` is among the options. */
export function addTicketSets(
  root: XmlElement,
  sets: readonly ResourceSet[],
  options: NameValues,
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  const ticket = options.get('ticket');
  const where = `constraint of ticket "${ticket ?? ''}"`;
  const allowed = ['id', 'loss-policy', 'ticket'];
  checkNames(options.keys(), { where, allowed, isForceable: false }, findings);
  if (ticket === undefined) {
    refuse(findings, 'edit-missing', 'missing ticket name; add ticket=NAME after "setoptions"');
  } else {
    checkTicketName(ticket, findings);
  }
  const isSame = (one: XmlElement): boolean => attribute(one, 'ticket') === ticket;
  refuseEqualSets(root, 'rsc_ticket', sets, { findings, isSame });
  const ids = idsOf(root);
  const id = constraintId(options.get('id') ?? null, setIdText('ticket', sets), ids, findings);
  const children = setElements(root, { constraint: id, sets }, ids, findings);
  const policy = checkedLossPolicy(options, where, findings);
  const given = Object.fromEntries([...options].filter(([name]) => name !== 'id'));
  const attributes = { ...given, ...(policy === null ? {} : { 'loss-policy': policy }), id };
  const constraint = element('rsc_ticket', attributes, children);
  return conclude(findings, withSectionChild(root, 'constraints', constraint));
}

/** Unties a resource from a ticket, in plain constraints of any role and in sets. */
export function removeTicketConstraint(root: XmlElement, ticket: string, resource: string): Edit {
  const findings = startFindings();
  let count = 0;
  const changed = withConstraintsChanged(root, 'rsc_ticket', (one) => {
    if (attribute(one, 'ticket') !== ticket) return one;
    const kept = hasSets(one)
      ? withoutSetReferences(one, (id) => id === resource)
      : attribute(one, 'rsc') === resource
        ? null
        : one;
    if (kept !== one) count += 1;
    return kept;
  });
  if (count === 0) {
    const tickets = constraintsOf(root, 'rsc_ticket').flatMap(
      (one) => attribute(one, 'ticket') ?? [],
    );
    refuse(
      findings,
      'edit-unknown',
      unknownResources(root, [resource])[0] ??
        `resource "${resource}" is not tied to ticket "${ticket}"; "geo constraint ticket config" lists all ticket constraints${nameHint(ticket, tickets)}`,
    );
  }
  return conclude(findings, changed);
}
