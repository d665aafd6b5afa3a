/**
 * Argument lists and answers of Pacemaker's `crm_ticket`, the one tool that every version has. Arguments are lists,
 * never shell strings.
 */
import { type Problem, problem, type Result, err, ok } from '../../core/base/problem.ts';
import { isTrueWord } from '../../core/cluster/cib/value.ts';
import { ticketOwnNames } from '../../core/ring/member/geo-attributes.ts';
import type { ClusterTicket, TicketCommit } from '../../core/ring/member/ports.ts';
import { attribute, descendantsNamed, type XmlElement } from '../../core/cluster/xml/element.ts';
import { readXml } from '../../core/cluster/xml/read.ts';

/** How a run of a command line tool ended. */
export interface ToolExit {
  /** null: ended by a signal, or never started. */
  readonly code: number | null;
  readonly stdout: string;
  /** The output of `cibadmin`, if it has been read already. */
  readonly document?: Result<XmlElement, Problem>;
  /** Standard error, or why the tool did not run or finish; at most 2,000 characters. */
  readonly detail: string;
  readonly isTimedOut?: boolean;
  readonly cannotRun?: boolean;
}

/** The whole error output in one line: Pacemaker's tools print the cause before the consequence. */
export const wordsOf = ({ detail }: Pick<ToolExit, 'detail'>): string =>
  detail.trim().replaceAll('\n', '; ');

/** Current and old exit codes for "no such ticket". */
const ABSENT_CODES = new Set([105, 6]);

/** Grants or revokes and stores booth's attributes, in one change of the CIB; a renewal only stores the attributes. */
export function commitArguments(change: TicketCommit, isRenewal = false): readonly string[] {
  const attributes: readonly (readonly [string, string])[] = [
    ['owner', ownerText(change.owner)],
    ['expires', String(change.expiresEpochSecs)],
    ['term', String(change.term)],
    ['booth-cfg-name', change.configName],
  ];
  return [
    '-t',
    change.ticket,
    ...(isRenewal ? [] : [change.granted ? '-g' : '-r']),
    '--force',
    // Only the long option with `=` accepts the value -1.
    ...attributes.flatMap(([name, value]) => ['-S', name, `--attr-value=${value}`]),
  ];
}

/** Queries all attributes of the ticket; null: of all tickets. */
export const queryArguments = (ticket: string | null): readonly string[] =>
  ticket === null ? ['-q'] : ['-t', ticket, '-q'];

/** Sets an attribute; null removes it. */
export const attributeArguments = (
  ticket: string,
  name: string,
  value: string | null,
): readonly string[] =>
  value === null ? ['-t', ticket, '-D', name] : ['-t', ticket, '-S', name, `--attr-value=${value}`];

/** The cluster does not know the ticket. */
export const isAbsent = ({ code }: ToolExit): boolean => code !== null && ABSENT_CODES.has(code);

/** Reads the answer to `queryArguments`; a ticket that the cluster does not know is absent. */
export function readQuery(
  ticket: string | null,
  exit: ToolExit,
): Result<TicketsInCluster, Problem> {
  const command = `crm_ticket ${queryArguments(ticket).join(' ')}`;
  if (isAbsent(exit)) return ok({ tickets: new Map() });
  if (exit.code !== 0) return err(failureOf(command, exit));
  const start = exit.stdout.indexOf('<');
  const document = readXml(start < 0 ? '' : exit.stdout.slice(start), command);
  const expected = ticket === null ? 'tickets' : 'ticket_state';
  if (document.ok && document.value.name === expected)
    return ok({ tickets: ticketsOf(document.value) });
  const found = document.ok ? `<${document.value.name}>` : document.error.message;
  const message = `${command}: expected <${expected}>, found: ${found}`;
  return err(problem('crm-ticket-answer', message));
}

/** Checks that a grant or revoke has taken effect in the cluster; null: it has. */
export function notAsTold(
  { ticket, granted }: TicketCommit,
  stored: ClusterTicket | null,
): Problem | null {
  if ((stored?.granted ?? false) === granted) return null;
  const state = granted ? 'not granted' : 'still granted';
  return problem(
    'ticket-not-stored',
    `${ticket} is ${state} in the cluster, although the cluster accepted the change; check whether somebody else changes it`,
  );
}

/** Describes why a tool failed, in one line. */
export function failureOf(command: string, exit: ToolExit): Problem {
  const how = exit.code === null ? 'did not finish' : `ended with code ${String(exit.code)}`;
  const detail = exit.detail.trim().split('\n').at(-1) ?? '';
  const hint =
    exit.code === 102
      ? '; either the cluster is not running on this host, or this user may not change it'
      : '';
  return problem('crm-ticket', `${command} ${how}${detail === '' ? '' : `: ${detail}`}${hint}`);
}

export interface TicketsInCluster {
  readonly tickets: ReadonlyMap<string, StoredTicket>;
}

export interface StoredTicket extends ClusterTicket {
  /** False: the cluster stores neither granted nor revoked, as after a restart of all its nodes. */
  readonly isGrantKnown: boolean;
}

/** Reads all elements `ticket_state`, by ticket. */
export const ticketsOf = (element: XmlElement): TicketsInCluster['tickets'] =>
  new Map(
    descendantsNamed(element, 'ticket_state').map((one) => [
      attribute(one, 'id') ?? '',
      ticketOf(one),
    ]),
  );

/** Reads an element `ticket_state`. */
export function ticketOf(element: XmlElement): StoredTicket {
  const attributes = new Map(element.attributes);
  return {
    isGrantKnown: attributes.has('granted'),
    granted: isTrueWord(attributes.get('granted') ?? ''),
    standby: isTrueWord(attributes.get('standby') ?? ''),
    owner: integerOf(attributes.get('owner')),
    expiresEpochSecs: integerOf(attributes.get('expires')),
    term: integerOf(attributes.get('term')),
    attributes: new Map([...attributes].filter(([name]) => !ticketOwnNames.has(name))),
  };
}

/** booth stores the id as a signed 32-bit decimal; ids have 31 bits, so only -1 is negative. */
export const ownerText = (owner: number): string => String(owner | 0);

const integerOf = (text: string | undefined): number | null =>
  text !== undefined && /^-?\d{1,15}$/.test(text) ? Number(text) : null;
