/**
 * Tells the guard which resources it must stop, and when, if this daemon fails (R14). While a ticket is held, that is
 * when its lease has not been renewed in time. While the daemon itself stops the resources of a lost ticket, it moves the time a few
 * seconds ahead again and again, up to a limit. Once they have stopped, it clears the entry.
 */
import { type Instant, after, earlier, earliest, later } from '../../core/base/instant.ts';
import type { GuardWord } from './contract.ts';
import { guardStopsOf, guardedLists, takeOverAt } from './guard-stops.ts';
import { isHeldNow, killAtOf, type EmbeddedState, type PendingStops } from './state.ts';
import { GUARD_GRACE_MS } from './unguarded.ts';
import { type Turn, emit } from './turn.ts';

/** The guard takes over if a daemon that is stopping resources sends nothing for this long. */
export const DRAIN_PATIENCE_MS = 3000;
/** How often a daemon that is stopping resources moves the time ahead. */
export const DRAIN_SIGN_MS = 1000;

interface Wanted {
  readonly actAt: Instant;
  readonly isDraining: boolean;
  readonly killAt?: Instant | undefined;
  readonly issuedAt?: Instant | undefined;
  readonly limitAt: Instant | null;
}

/** A guard that is slow or cannot use its watchdog counts as missing, but would still act on an old deadline. */
const hasHadGuard = ({ guard }: EmbeddedState): boolean =>
  guard.isWanted && (guard.isThere || guard.giveUpAt !== null);

/** Sends all changes to the guard in one message. */
export function updatePendingStops(turn: Turn): void {
  const { state } = turn;
  if (!hasHadGuard(state)) return;
  const words: GuardWord[] = [];
  const pendingStops = new Map(state.guard.pendingStops);
  let word = state.guard.lastWord;
  for (const ticket of new Set([...state.dependents.keys(), ...pendingStops.keys()])) {
    const known = pendingStops.get(ticket);
    const wanted = wantedFor(state, ticket, turn.moment.now);
    if (wanted === null) {
      if (known === undefined) continue;
      words.push({ kind: 'clear', word: (word += 1), ticket });
      pendingStops.delete(ticket);
      continue;
    }
    const lists = guardedLists(state, ticket);
    const listed = lists.flatMap((list) => list.map(({ primitive }) => primitive.id)).join(' ');
    const isListNew = known?.basis !== state.basis || known.listed !== listed;
    // The lists of an earlier daemon are replaced only together with their time.
    if (!isNews(known, wanted) && (!isListNew || known?.basis === null)) continue;
    const { actAt, isDraining, killAt, issuedAt } = wanted;
    const stops = isListNew ? guardStopsOf(state, lists) : null;
    words.push({
      kind: 'owe',
      word: (word += 1),
      ticket,
      actAt,
      isDraining,
      killAt,
      issuedAt,
      stops,
    });
    const listWord = isListNew ? word : known.listWord;
    pendingStops.set(ticket, { ...wanted, listWord, listed, basis: state.basis });
  }
  if (words.length === 0) return;
  turn.state = { ...state, guard: { ...state.guard, lastWord: word, pendingStops } };
  emit(turn, { kind: 'tell-guard', words });
}

/**
 * A guard has connected: everything will be sent to it again. Entries of an earlier daemon (`owed`) stay until the ring
 * commits the ticket or its resources have stopped; entries of tickets without resources are cleared.
 */
export function noteGuardConnected(turn: Turn, owed: readonly string[]): void {
  const { state } = turn;
  if (state.guard.giveUpAt !== null) emit(turn, { kind: 'change', change: { kind: 'guard' } });
  const pendingStops = new Map<string, PendingStops>(
    owed.map((ticket) => [ticket, inherited(turn.moment.now)]),
  );
  for (const [ticket, duty] of state.guard.pendingStops) {
    pendingStops.set(ticket, { ...duty, basis: UNTOLD, listWord: UNHEARD });
  }
  turn.state = {
    ...state,
    guard: {
      ...state.guard,
      isThere: true,
      giveUpAt: null,
      kept: [],
      heardWord: state.guard.lastWord,
      pendingStops,
    },
  };
}

/** The guard is gone, and with it the entries of an earlier daemon. */
export function noteGuardLost(turn: Turn): void {
  const { guard } = turn.state;
  const known = [...guard.pendingStops].filter(([, { basis }]) => basis !== null);
  const giveUpAt = guard.giveUpAt ?? after(turn.moment.now, GUARD_GRACE_MS);
  const withSuccessor = guard.giveUpAt === null ? [] : guard.withSuccessor;
  const gone = { ...guard, isThere: false, giveUpAt, withSuccessor, pendingStops: new Map(known) };
  turn.state = { ...turn.state, guard: gone };
  emit(turn, { kind: 'change', change: { kind: 'guard' } });
}

/** When the guard must next hear about a ticket whose resources are being stopped. A ticket that is held again keeps its time until the ring commits it. */
export const nextGuardSignAt = (state: EmbeddedState): Instant | null =>
  !hasHadGuard(state)
    ? null
    : earliest(
        [...state.guard.pendingStops].map(([ticket, { actAt, isDraining, limitAt }]) =>
          isDraining && limitAt !== null && actAt < limitAt && !isHeldNow(state, ticket)
            ? after(actAt, DRAIN_SIGN_MS - DRAIN_PATIENCE_MS)
            : null,
        ),
      );

/** What the guard should know about the ticket; null: nothing. */
function wantedFor(state: EmbeddedState, ticket: string, now: Instant): Wanted | null {
  const known = state.guard.pendingStops.get(ticket);
  if (isHeldNow(state, ticket)) {
    const grant = state.grants.get(ticket);
    if (grant === undefined) return known ?? null;
    if (grant.stopAt === null) return null;
    return {
      actAt: grant.stopAt,
      killAt: killAtOf(state, ticket),
      issuedAt: grant.issuedAt,
      isDraining: false,
      limitAt: null,
    };
  }
  const draining = state.drains.get(ticket);
  const isReliedOn =
    known !== undefined || (state.grants.get(ticket)?.declaredStopMs ?? null) !== null;
  if (draining === undefined || !isReliedOn || guardedLists(state, ticket).length === 0)
    return null;
  const limitAt = takeOverAt(state, ticket, draining);
  const signAt = earlier(after(now, DRAIN_PATIENCE_MS), limitAt);
  return {
    actAt: later(known?.actAt ?? signAt, signAt),
    isDraining: true,
    limitAt,
    killAt: killAtOf(state, ticket),
    issuedAt: state.grants.get(ticket)?.issuedAt,
  };
}

/** Whether the guard must be told another time. While resources are being stopped, small shifts are not sent. */
function isNews(known: PendingStops | undefined, wanted: Wanted): boolean {
  if (known?.isDraining !== wanted.isDraining || known.limitAt !== wanted.limitAt) return true;
  if (known.killAt !== wanted.killAt) return true;
  if ((known.issuedAt === undefined) !== (wanted.issuedAt === undefined)) return true;
  if (!wanted.isDraining) return wanted.actAt !== known.actAt;
  const isLast = wanted.actAt === wanted.limitAt && wanted.actAt > known.actAt;
  return isLast || wanted.actAt - known.actAt >= DRAIN_SIGN_MS;
}

/** Differs from every `EmbeddedState.basis`, so that the lists are sent again. */
const UNTOLD = -1;
/** A number that no guard has confirmed: no resource starts before the guard has confirmed new lists. */
const UNHEARD = Number.MAX_SAFE_INTEGER;

/** An entry of an earlier daemon. Its real time is unknown here, and not needed. */
const inherited = (now: Instant): PendingStops => ({
  actAt: now,
  isDraining: false,
  limitAt: null,
  listWord: UNHEARD,
  listed: '',
  basis: null,
});
