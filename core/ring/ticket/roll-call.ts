/** Before a site runs the service without a quorum, it checks that neither a quorum nor another holder answers (R22). */
import { after } from '../../base/instant.ts';
import { servesWithoutLease } from '../wire/leaseless.ts';
import { standForElection } from './election.ts';
import type { PeerMessage } from './input.ts';
import { isQuorum } from './quorum.ts';
import type { GrantRequest } from './requests.ts';
import { servesAlone } from './sole-holding.ts';
import { answer, broadcast, change, compose, type Turn } from './turn.ts';
import { holdAlone, ROLL_CALL_TIMEOUTS } from './without-quorum.ts';

export function beginRollCall(turn: Turn, request: GrantRequest): void {
  const { now, self } = turn.context;
  if (servesAlone(turn.state)) return holdAlone(turn);
  change(turn, {
    grantRequest: {
      ...request,
      rollCall: { dueAt: now, callsLeft: ROLL_CALL_TIMEOUTS, answered: [self.id] },
    },
  });
}

export function hearRollCall(turn: Turn, { from, handover }: PeerMessage): void {
  const { grantRequest } = turn.state;
  if (grantRequest?.rollCall === undefined) return;
  const { rollCall, id } = grantRequest;
  const isHeld = handover.statements.some((one) => {
    const isLive =
      one.site === from || one.leftMs > (one.overrunMs === Infinity ? 0 : one.overrunMs);
    return (
      one.site !== turn.context.self.id &&
      isLive &&
      (one.state === 'held' || servesWithoutLease(one))
    );
  });
  if (isHeld) {
    answer(turn, id, 'overgrant', true);
    return change(turn, { grantRequest: null });
  }
  if (!rollCall.answered.includes(from))
    change(turn, {
      grantRequest: {
        ...grantRequest,
        rollCall: { ...rollCall, answered: [...rollCall.answered, from] },
      },
    });
}

export function continueRollCall(turn: Turn): void {
  const { state, context } = turn;
  if (state.grantRequest?.rollCall === undefined) return;
  const { rollCall, ...request } = state.grantRequest;
  if (rollCall.callsLeft > 0) {
    const next = {
      ...rollCall,
      callsLeft: rollCall.callsLeft - 1,
      dueAt: after(context.now, context.config.timeoutMs),
    };
    change(turn, { grantRequest: { ...request, rollCall: next } });
    return broadcast(turn, compose(turn, { command: 'status' }));
  }
  change(turn, { grantRequest: request });
  if (state.sole !== undefined || !isQuorum(context, rollCall.answered)) return holdAlone(turn);
  // The ring can decide, so this is an ordinary forced grant.
  if (state.commit.wanted !== 'granted') return standForElection(turn, 'admin');
  answer(turn, request.id, 'overgrant', true);
  change(turn, { grantRequest: null });
}
