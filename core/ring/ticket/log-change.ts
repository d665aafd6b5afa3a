/** Writes one log line for each change that people care about: who holds the ticket, or who tries to get it, and why. */
import { servesWithoutLease } from '../wire/leaseless.ts';
import { isShownRevoked, shownHolder, shownRevoke } from './holders.ts';
import { servesAlone } from './sole-holding.ts';
import { type TicketContext, nameOf, type Turn, tell } from './turn.ts';
import { QUIET_AFTER_FAILURES } from './election.ts';
import { declarationOf } from './declarations.ts';
import { leftMs } from './lease-times.ts';
import type { TicketState } from './state.ts';

export function tellChange(turn: Turn, before: TicketState): void {
  const { state, context } = turn;
  if (isSameToPeople(turn, before)) return;
  const shown = shownHolder(state, { now: context.now, self: context.self.id });
  const term = termShown(state, context);
  const left = leftMs(shown?.until ?? null, context.now);
  const time = left > 0 ? `, ${(left / 1000).toFixed(1)} s left` : '';
  const why = turn.why === '' ? '' : `: ${turn.why}`;
  const { mode } = context.config;
  const successor = shown === null ? shownRevoke(state)?.successor : undefined;
  tell(turn, isVainElection(state) ? 'debug' : 'info', {
    event: 'state',
    message: `${standingText(state, context)}, term ${String(term)}${time}${why}`,
    fields: {
      state: state.role,
      before: before.role,
      term,
      leader: leaderText(state, context),
      leftMs: left,
      token: tokenShown(state, context),
      isHeldHere: isHeldHere(state, context),
      isReleased: state.holder.kind === 'member' && state.holder.isReleased,
      reason: state.election?.reason ?? null,
      mode,
      why: turn.why,
      ...(shown !== null && servesWithoutLease(declarationOf(state.gate, shown.id))
        ? { isWithoutQuorum: true }
        : {}),
      ...(successor === undefined ? {} : { successor: nameOf(context, successor) }),
      ...(turn.late === null ? {} : { isLate: true, heldTerm: turn.late.term }),
    },
  });
}

function standingText(state: TicketState, context: TicketContext): string {
  const self = nameOf(context, context.self.id);
  if (state.frozen !== null) return 'frozen at this member';
  if (state.role === 'candidate') return `${self} asks for votes`;
  if (state.role === 'leader' && !isHeldHere(state, context))
    return `${self} won the election and waits for a quorum to acknowledge it`;
  const leader = leaderText(state, context);
  if (leader === REVOKED)
    return `no holder, the ticket is ${isHandedOver(state) ? 'handed over' : 'revoked'}`;
  return leader === UNKNOWN ? 'holder unknown' : `${leader} holds the ticket`;
}

const isHeldHere = ({ lease, role, sole }: TicketState, { config }: TicketContext): boolean =>
  lease !== null || servesAlone({ sole }) || (config.mode === 'manual' && role === 'leader');

function isSameToPeople({ state, context }: Turn, before: TicketState): boolean {
  return (
    state === before ||
    (before.role === state.role &&
      termShown(before, context) === termShown(state, context) &&
      leaderText(before, context) === leaderText(state, context) &&
      isHandedOver(before) === isHandedOver(state) &&
      (before.lease === null) === (state.lease === null))
  );
}

const isHandedOver = (state: TicketState): boolean => shownRevoke(state)?.successor !== undefined;

const termShown = (state: TicketState, { now, self }: TicketContext): number =>
  shownHolder(state, { now, self: self.id })?.term ?? state.term;

/** The fencing token of the holder that is shown; null: unknown. */
function tokenShown(state: TicketState, { now, self }: TicketContext): number | null {
  const shown = shownHolder(state, { now, self: self.id });
  const declared = shown === null ? undefined : declarationOf(state.gate, shown.id);
  return (
    state.lease?.since ?? state.sole?.token ?? (declared?.state === 'held' ? declared.token : null)
  );
}

/** Without a quorum a site stands for election again and again: the log must stay readable for a week. */
const isVainElection = ({ role, failedElections }: TicketState): boolean =>
  failedElections > QUIET_AFTER_FAILURES && (role === 'candidate' || role === 'follower');

/** In place of an address, as `booth list` writes it. */
const REVOKED = 'none';
const UNKNOWN = 'NONE';

function leaderText(state: TicketState, context: TicketContext): string {
  const leader =
    context.config.mode === 'manual' && state.holder.kind === 'member'
      ? state.holder.id
      : (shownHolder(state, { now: context.now, self: context.self.id })?.id ?? null);
  if (leader !== null) return nameOf(context, leader);
  return isShownRevoked(state) ? REVOKED : UNKNOWN;
}
