/** Mutants of the rule that a hand-over is not a revoke (R25). */
import type { Mutant } from './mutant.ts';

const edit = (file: string, find: string, replace: string) => ({
  file: `core/${file}.ts`,
  find,
  replace,
});
const caughtIn = (theme: string) => ({ rule: 'R25', theme, scenarios: [theme], seeds: 20 });

export const handOverMutants: readonly Mutant[] = [
  {
    name: 'hand-over-is-a-revoke',
    recreates: 'a move revokes the ticket, as up to release 0.6.0',
    edits: [
      edit(
        'ring/member/client-requests',
        'successor: request.options.successor',
        'successor: undefined',
      ),
      edit('ring/report/own-report', 'handsOver: true,', ''),
      edit('ring/report/own-report', 'passesOn: true,', ''),
    ],
    ...caughtIn('move-loses-its-driver'),
  },
  {
    name: 'hand-over-heard-as-a-revoke',
    rule: 'R25',
    recreates: 'the other members store a hand-over as a revoke',
    edits: [
      edit('ring/ticket/successor', "command === 'revoke' && isMarked ? leader : null", 'null'),
    ],
    search: { faults: 2, kinds: ['move', 'cut'] },
  },
  {
    name: 'hand-over-ranks-like-a-revoke',
    recreates: 'voters of an older release refuse the failover after a hand-over',
    edits: [edit('ring/ticket/successor', '=== null ? 0 : 1', '=== null ? 0 : 0')],
    rule: 'R25',
    search: { faults: 3, kinds: ['older', 'move', 'cut'] },
  },
  {
    name: 'hand-over-calls-nobody',
    recreates: 'a successor of an older release never learns that it may take the ticket',
    edits: [
      edit(
        'ring/ticket/call-for-takeover',
        'promise === null && holder.isReleased',
        'promise === null && holder.isReleased && holder.successor === undefined',
      ),
    ],
    rule: 'R25',
    search: { faults: 3, kinds: ['older', 'move', 'cut'] },
  },
  {
    name: 'pass-on-is-a-revoke',
    rule: 'R25',
    recreates: 'a holder that passes the ticket on by itself names no successor',
    edits: [
      edit(
        'ring/ticket/revoke-requests',
        '  beginRevoke(turn, request, successor);',
        '  beginRevoke(turn, request, request === OWN_REQUEST ? undefined : successor);',
      ),
    ],
    search: { faults: 2, kinds: ['pass-on', 'cut'] },
  },
  {
    name: 'hand-over-undoes-a-revoke',
    rule: 'R25',
    recreates: "voters take the grant of a move for an operator's grant",
    edits: [edit('ring/ticket/vote', '!(isMarked && result === UNLESS_REVOKED)', 'true')],
    search: {
      faults: 4,
      script: ['move from A to B', 'only B is isolated', 'revoke at A', 'only A is isolated'],
    },
  },
];
