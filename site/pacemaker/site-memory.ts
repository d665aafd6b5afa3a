/**
 * Stores a text for the next daemon of this site in the cluster's configuration, beside the seat. The text carries the
 * seat token of its writer. It counts only while that token is the seat: otherwise another daemon has run since, or
 * somebody has pushed an older copy of the CIB.
 */
import { problem } from '../../core/base/problem.ts';
import { writeArguments } from './cibadmin-tickets.ts';
import type { PacemakerInput } from './contract.ts';
import { failureOf, type ToolExit } from './crm-ticket-arguments.ts';
import { HANGING_MS, memoryIdOf } from './seat.ts';
import { type Turn, run } from './turn.ts';
import { ringPropertyText } from '../../core/cluster/cib/edit/ring-property.ts';

type StoreMemory = Extract<PacemakerInput, { readonly kind: 'store-memory' }>;

const seatless = problem('seat-lost', 'another host of this site has started the daemon');

export function storeMemory(turn: Turn, { request, text }: StoreMemory): void {
  const { seat, isCibadminMissing } = turn.state;
  if (seat?.stage !== 'taken' || isCibadminMissing) {
    // Without cibadmin every host counts as the last one, and nobody would read the text.
    const failure = isCibadminMissing ? null : seatless;
    turn.effects.push({ kind: 'settle-memory', request, failure });
    return;
  }
  turn.state.seat = { ...seat, memory: text };
  const input = ringPropertyText(seat.ring, { [memoryIdOf(seat)]: `${seat.token}:${text}` });
  run(turn, { kind: 'memory', request }, writeArguments, { input, timeoutMs: HANGING_MS });
}

export function endStoreMemory(turn: Turn, request: number, exit: ToolExit): void {
  const failure = exit.code === 0 ? null : failureOf('cibadmin --modify', exit);
  turn.effects.push({ kind: 'settle-memory', request, failure });
}
