/** Stores geo attributes with a ticket, and begins or ends its standby for a move. */
import { problem } from '../../core/base/problem.ts';
import { moveStandbyEvent, notGranted } from '../../core/ring/member/geo-attributes.ts';
import { moveStandby } from '../../core/ring/wire/extended-requests.ts';
import type { PacemakerInput } from './contract.ts';
import { attributeArguments, failureOf, isAbsent, type ToolExit } from './crm-ticket-arguments.ts';
import { runInTurn, runFirst } from './queue.ts';
import {
  standbyArguments,
  standbyCheckArguments,
  standbyTicketArguments,
} from './standby-for-move.ts';
import { type AttributeChange, flyingTickets, isGrantedThere, ticketIn } from './state.ts';
import type { Turn } from './turn.ts';

export function setAttribute(
  turn: Turn,
  { request, ticket, name, value }: Extract<PacemakerInput, { readonly kind: 'attribute' }>,
): void {
  const change = { kind: 'attribute', ticket, request } as const;
  if (name === 'standby') {
    const isStandby = value === moveStandby.begin;
    if (turn.state.isStatusGuarded) {
      const check = { ...change, command: 'cibadmin --query', isStandby, isCheck: true };
      return runInTurn(turn, check, standbyCheckArguments(ticket, isStandby), 'cibadmin');
    }
    const task = { ...change, command: 'cibadmin --modify', isStandby };
    return runInTurn(turn, task, standbyArguments(ticket, isStandby), 'cibadmin');
  }
  if (isRefusedAsChanging(turn, change)) return;
  const task = { ...change, command: `crm_ticket -t ${ticket} -S ${name}`, isStandby: null };
  runInTurn(turn, task, attributeArguments(ticket, name, value));
}

/** `crm_ticket` writes the whole ticket back, so it could restore a grant that ends at this moment. */
function isRefusedAsChanging(
  turn: Turn,
  { ticket, request }: Pick<AttributeChange, 'ticket' | 'request'>,
): boolean {
  const { held, waiting } = ticketIn(turn.state, ticket);
  if (held !== null || (waiting === null && !flyingTickets(turn.state).has(ticket))) return false;
  const message = `${ticket} is being granted or revoked here at this moment; try again`;
  const failure = problem('ticket-changing', message);
  turn.effects.push({ kind: 'settle-attribute', request, failure });
  return true;
}

export function endAttribute(turn: Turn, task: AttributeChange, exit: ToolExit): void {
  const { state, effects } = turn;
  const { ticket, request, command, isStandby, isCheck } = task;
  if (exit.code === 0 && isStandby !== null && isCheck === true) {
    if (isRefusedAsChanging(turn, task)) return;
    const write = { ...task, command: `crm_ticket -t ${ticket} -S standby`, isCheck: false };
    return runFirst(turn, write, standbyTicketArguments(ticket, isStandby));
  }
  if (exit.code === 0 && isStandby !== null)
    effects.push({ kind: 'log', event: moveStandbyEvent(ticket, isStandby) });
  // Nothing was changed: there is no standby to end, or an operator has begun one, which stays as it is.
  const isNeedless =
    isStandby !== null && isAbsent(exit) && (!isStandby || isGrantedThere(state, ticket));
  const failure =
    isStandby === true && isAbsent(exit) ? notGranted(ticket) : failureOf(command, exit);
  const isDone = exit.code === 0 || isNeedless;
  effects.push({ kind: 'settle-attribute', request, failure: isDone ? null : failure });
}
