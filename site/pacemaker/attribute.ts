/** Stores geo attributes with a ticket, and begins or ends its standby for a move. */
import { problem } from '../../core/base/problem.ts';
import {
  moveStandby,
  moveStandbyEvent,
  notGranted,
} from '../../core/ring/member/geo-attributes.ts';
import type { PacemakerInput } from './contract.ts';
import { attributeArguments, failureOf, isAbsent, type ToolExit } from './crm-ticket-arguments.ts';
import { runInTurn } from './queue.ts';
import { standbyArguments } from './standby-for-move.ts';
import { type AttributeChange, flyingTickets, isGrantedThere, ticketIn } from './state.ts';
import type { Turn } from './turn.ts';

export function setAttribute(
  turn: Turn,
  { request, ticket, name, value }: Extract<PacemakerInput, { readonly kind: 'attribute' }>,
): void {
  const change = { kind: 'attribute', ticket, request } as const;
  if (name === 'standby') {
    const isStandby = value === moveStandby.begin;
    const task = { ...change, command: 'cibadmin --modify', isStandby };
    const args = standbyArguments(ticket, isStandby);
    return runInTurn(turn, task, args, 'cibadmin');
  }
  const { held, waiting } = ticketIn(turn.state, ticket);
  // crm_ticket writes the whole ticket back, so it could restore a grant that ends at this moment.
  if (held === null && (waiting !== null || flyingTickets(turn.state).has(ticket))) {
    const message = `${ticket} is being granted or revoked here at this moment; try again`;
    const failure = problem('ticket-changing', message);
    turn.effects.push({ kind: 'settle-attribute', request, failure });
    return;
  }
  const task = { ...change, command: `crm_ticket -t ${ticket} -S ${name}`, isStandby: null };
  const args = attributeArguments(ticket, name, value);
  runInTurn(turn, task, args);
}

export function endAttribute(
  { state, effects }: Turn,
  { ticket, request, command, isStandby }: AttributeChange,
  exit: ToolExit,
): void {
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
