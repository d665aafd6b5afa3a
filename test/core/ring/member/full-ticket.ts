/** A stored ticket in which every field has a value. */
import { memberIdOf } from '../../../../core/base/address.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import type { DurableTicket } from '../../../../core/ring/ticket/state.ts';

const site = memberIdOf(5);
const held = { site, term: 3, serial: 2, state: 'held', token: 3, overrunMs: Infinity } as const;

export const fullTicket: DurableTicket = {
  term: 3,
  vote: { term: 3, candidate: site },
  holder: { kind: 'member', id: site, term: 3, isReleased: false },
  promise: { to: site, term: 3, until: instantOf(9), spanMs: 10 },
  lease: { term: 3, since: 3, stopMs: 0, until: instantOf(8) },
  gate: {
    declarations: [{ ...held, until: instantOf(9), spanMs: 10 }],
    clearedTerm: 3,
    unnamedUntil: instantOf(7),
  },
  abstainUntil: instantOf(6),
  frozen: { sinceEpochMs: 5, why: 'the term never falls' },
  isManual: true,
  isUnconfirmed: true,
  unheard: { lists: [[memberIdOf(1), memberIdOf(2)]], added: [memberIdOf(3)] },
};
