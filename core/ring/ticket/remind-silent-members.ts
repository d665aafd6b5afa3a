/**
 * A holder goes on telling the members that do not answer that it has the ticket. So a member that comes back
 * learns it at once, first of all a former holder whose machine was suspended: all its clocks stood still, it believes in its old
 * lease, and its resources run a second time until it hears of the new holder.
 */
import { after, msBetween } from '../../base/instant.ts';
import type { TicketConfig } from '../config/model.ts';
import { missingFrom, sendRound } from './round.ts';
import type { Round, TicketState } from './state.ts';
import { type Turn, change } from './turn.ts';

/** The longer the silence, the rarer: from 10 to 4 times in each `timeout`, because messages get lost. */
const PER_TIMEOUT_MAX = 10;
const PER_TIMEOUT_MIN = 4;
const PER_SILENCE = 200;
const REMINDER_MS_MIN = 100;
/** With more tickets each is told more rarely: a host that is down for weeks must not cost the others their work. */
const TICKETS_AT_FULL_PACE = 20;

/** Says who holds the ticket, and has the acks of a quorum. */
const isCountedClaim = (round: Round | null): round is Round =>
  round?.isCounted === true && (round.command === 'heartbeat' || round.command === 'update');

export const remindAt = ({ role, round, silent }: TicketState) =>
  role === 'leader' && isCountedClaim(round) ? (silent?.remindAt ?? null) : null;

/** The members that have not acked a claim within `timeout` are reminded from now on; false: it is no claim. */
export function remindFromNowOn(turn: Turn): boolean {
  const { round, silent } = turn.state;
  if (!isCountedClaim(round)) return false;
  const { now } = turn.context;
  const since = silent?.since ?? now;
  change(turn, {
    round: { ...round, resendsLeft: 0 },
    silent: { members: missingFrom(turn, round), since, remindAt: now },
  });
  remindSilent(turn);
  return true;
}

export function remindSilent(turn: Turn): void {
  const { round, silent } = turn.state;
  if (round === null || silent === null) return;
  const members = silent.members.filter((id) => !round.acked.includes(id));
  if (members.length === 0) {
    change(turn, { silent: null });
    return;
  }
  const { now, config, remindedTickets } = turn.context;
  const spanMs = reminderSpanMs(msBetween(silent.since, now), config, remindedTickets);
  change(turn, { silent: { ...silent, members, remindAt: after(now, spanMs) } });
  if (turn.context.isJournalUsable) sendRound(turn, members);
}

/** `tickets`: how many this member reminds others of. */
export function reminderSpanMs(
  silenceMs: number,
  { timeoutMs }: Pick<TicketConfig, 'timeoutMs'>,
  tickets: number,
): number {
  const [least, most] = [timeoutMs / PER_TIMEOUT_MAX, timeoutMs / PER_TIMEOUT_MIN];
  const spanMs = Math.max(
    REMINDER_MS_MIN,
    Math.min(most, Math.max(least, silenceMs / PER_SILENCE)),
  );
  return spanMs * Math.max(1, tickets / TICKETS_AT_FULL_PACE);
}
