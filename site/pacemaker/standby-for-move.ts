/** Puts a ticket into standby for a move in Pacemaker's CIB, and ends that standby. */
import { MOVE_MARK } from '../../core/ring/member/geo-attributes.ts';
import { element, writeXml } from '../../core/cluster/xml/element.ts';

/** A standby begins only if the ticket is granted and not in standby, and only the standby of a move is ended. */
function pathOf(ticket: string, isOn: boolean): string {
  const where = isOn ? `@granted='true' and not(@standby='true')` : `@${MOVE_MARK}='true'`;
  return `/cib/status/tickets/ticket_state[@id='${ticket}' and ${where}]`;
}

/**
 * Arguments for `cibadmin`. This is a single conditional change that leaves `granted` alone, so it cannot undo a grant or
 * a revoke that happens at the same time.
 */
export function standbyArguments(ticket: string, isOn: boolean): readonly string[] {
  const word = String(isOn);
  const state = element('ticket_state', { id: ticket, standby: word, [MOVE_MARK]: word });
  return ['--modify', '--xpath', pathOf(ticket, isOn), '--xml-text', writeXml(state)];
}

/** Where that change would cause an election, `cibadmin` only checks the condition, with these arguments. */
export const standbyCheckArguments = (ticket: string, isOn: boolean): readonly string[] => [
  '--query',
  '--xpath',
  pathOf(ticket, isOn),
];

/** Arguments for `crm_ticket`, which makes the change after that check. */
export const standbyTicketArguments = (ticket: string, isOn: boolean): readonly string[] => [
  '-t',
  ticket,
  ...['standby', MOVE_MARK].flatMap((name) => ['-S', name, `--attr-value=${String(isOn)}`]),
];
