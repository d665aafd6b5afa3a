/**
 * Puts a ticket into standby for a move in Pacemaker's CIB, and ends that standby. It is a single conditional change
 * that leaves `granted` alone, so it cannot undo a grant or a revoke that happens at the same time.
 */
import { MOVE_MARK } from '../../core/ring/member/geo-attributes.ts';
import { element, writeXml } from '../../core/cluster/xml/element.ts';

/**
 * Arguments for `cibadmin`: begins a standby if the ticket is granted and not in standby; ends only a move's standby.
 */
export function standbyArguments(ticket: string, isOn: boolean): readonly string[] {
  const where = isOn ? `@granted='true' and not(@standby='true')` : `@${MOVE_MARK}='true'`;
  const path = `/cib/status/tickets/ticket_state[@id='${ticket}' and ${where}]`;
  const word = String(isOn);
  const state = element('ticket_state', { id: ticket, standby: word, [MOVE_MARK]: word });
  return ['--modify', '--xpath', path, '--xml-text', writeXml(state)];
}
