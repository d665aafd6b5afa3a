/**
 * The decisions of the guard as pure functions (R14): which resources it may have to stop, and when. The process
 * itself is site/guard/run-guard.ts.
 */
import { type Instant, after, earliest } from '../../core/base/instant.ts';
import { isRenewalOf } from '../../core/base/newest-lease.ts';
import type { GuardStop, GuardWord } from '../embedded/contract.ts';

export interface GuardMemory {
  readonly pending: ReadonlyMap<string, PendingTicket>;
  /** The newest renewal of each ticket. It can arrive before the word that it makes outdated. */
  readonly renewals: ReadonlyMap<string, GuardRenewal>;
  /** A daemon is connected. */
  readonly isAttended: boolean;
  /** The host shuts down: without a daemon, the stops are due now, whatever is left of the lease. */
  readonly isHostStopping: boolean;
}

/** The new end of a lease, which the guard gets directly from the daemon's lease thread. */
export interface GuardRenewal {
  readonly ticket: string;
  readonly stopAt?: Instant | undefined;
  readonly issuedAt?: Instant | undefined;
}

export interface PendingTicket {
  readonly actAt: Instant;
  readonly isDraining: boolean;
  /** When the resources that may be killed are killed, in whichever phase; absent: never. */
  readonly killAt?: Instant | undefined;
  readonly isKilled?: boolean;
  /** Absent: no lease runs, so no renewal moves these times. */
  readonly issuedAt?: Instant | undefined;
  readonly stops: readonly (readonly GuardStop[])[];
  /**
   * `acting`: the stops run. `overdue`: they take longer than they may. `acted` and `failed` are final, until the
   * daemon sends another deadline.
   */
  readonly phase: 'waiting' | 'acting' | 'overdue' | 'acted' | 'failed';
}

/** Nothing to stop, and no daemon. */
export const emptyMemory: GuardMemory = {
  pending: new Map(),
  renewals: new Map(),
  isAttended: false,
  isHostStopping: false,
};

/** Applies a message of the daemon. */
export function afterWord(memory: GuardMemory, word: GuardWord): GuardMemory {
  const pending = new Map(memory.pending);
  switch (word.kind) {
    case 'owe': {
      const known = pending.get(word.ticket);
      const { actAt, isDraining, killAt, issuedAt } = withRenewal(
        word,
        memory.renewals.get(word.ticket),
      );
      // Another deadline means another lease. It can be earlier, if `expire` was lowered.
      const isAnother = known === undefined || actAt !== known.actAt;
      const isDone = known?.phase === 'acted' || known?.phase === 'failed';
      const phase = isDone && isAnother ? 'waiting' : (known?.phase ?? 'waiting');
      pending.set(word.ticket, {
        actAt,
        isDraining,
        issuedAt,
        ...killAfter(known, killAt),
        stops: word.stops ?? known?.stops ?? [],
        phase,
      });
      break;
    }
    case 'clear':
      pending.delete(word.ticket);
      break;
    case 'farewell':
      break;
  }
  return { ...memory, pending };
}

/** Moves the deadlines that have not come yet. Only the daemon's own word makes the guard wait again after it has acted. */
export function afterRenewals(memory: GuardMemory, news: readonly GuardRenewal[]): GuardMemory {
  const [pending, renewals] = [new Map(memory.pending), new Map(memory.renewals)];
  for (const renewal of news) {
    const known = pending.get(renewal.ticket);
    renewals.set(renewal.ticket, renewal);
    if (known === undefined || known.isKilled === true) continue;
    const next = withRenewal(known, renewal);
    pending.set(renewal.ticket, known.phase === 'waiting' ? next : { ...next, actAt: known.actAt });
  }
  return { ...memory, pending, renewals };
}

/** While the daemon stops the resources, it decides itself when the guard takes over. */
function withRenewal<
  Times extends Pick<PendingTicket, 'actAt' | 'isDraining' | 'killAt' | 'issuedAt'>,
>(times: Times, renewal: GuardRenewal | undefined): Times {
  if (renewal?.stopAt === undefined || !isRenewalOf(times, renewal)) return times;
  const { stopAt, issuedAt } = renewal;
  const actAt = times.isDraining ? times.actAt : stopAt;
  return { ...times, actAt, issuedAt, ...(times.killAt === undefined ? {} : { killAt: stopAt }) };
}

const killAfter = (
  known: PendingTicket | undefined,
  killAt: Instant | undefined = known?.killAt,
): Pick<PendingTicket, 'killAt' | 'isKilled'> =>
  killAt === undefined
    ? {}
    : { killAt, isKilled: known?.isKilled === true && known.killAt === killAt };

const killDueAt = ({ killAt, isKilled, phase }: PendingTicket): Instant | null =>
  isKilled === true || phase === 'acted' ? null : (killAt ?? null);

/** The tickets whose deadline has come; each is returned once for each deadline. */
export function takeKills(
  memory: GuardMemory,
  now: Instant,
): { readonly memory: GuardMemory; readonly due: readonly string[] } {
  const due = [...memory.pending].filter(([, ticket]) => (killDueAt(ticket) ?? Infinity) <= now);
  if (due.length === 0) return { memory, due: [] };
  const killed = due.map(([name, ticket]) => [name, { ...ticket, isKilled: true }] as const);
  return {
    memory: { ...memory, pending: new Map([...memory.pending, ...killed]) },
    due: due.map(([name]) => name),
  };
}

/** Notes whether a daemon is connected. Without one, the guard continues the stops of the daemon at once. */
export const afterAttendance = (memory: GuardMemory, isAttended: boolean): GuardMemory => ({
  ...memory,
  isAttended,
});

/** The tickets whose resources must be stopped now; the returned memory has them as `acting`. */
export function takeDue(
  memory: GuardMemory,
  now: Instant,
): { readonly memory: GuardMemory; readonly due: readonly string[] } {
  const due = [...memory.pending]
    .filter(([, ticket]) => {
      const isOrphaned = (ticket.isDraining || memory.isHostStopping) && !memory.isAttended;
      return ticket.phase === 'waiting' && (ticket.actAt <= now || isOrphaned);
    })
    .map(([name]) => name);
  return { memory: due.reduce((all, name) => withPhase(all, name, 'acting'), memory), due };
}

/**
 * Notes that the stops of a ticket, begun for the deadline `actedFor`, have ended. If the daemon has sent another
 * deadline since, the guard waits for that one.
 */
export function afterActing(
  memory: GuardMemory,
  ticket: string,
  { actedFor, isStopped }: { readonly actedFor: Instant; readonly isStopped: boolean },
): GuardMemory {
  const known = memory.pending.get(ticket);
  const isAnother = known !== undefined && known.actAt !== actedFor;
  // The resource may still run, so the watchdog must be left to reset this host.
  if (!isStopped) return withPhase(memory, ticket, 'failed');
  return withPhase(memory, ticket, isAnother ? 'waiting' : 'acted');
}

/**
 * The tickets whose stops did not end in time; the returned memory has them as `overdue`, so each is returned once.
 * A stop may never end: even KILL does not end a process that waits for a dead disk.
 */
export function takeOverdue(
  memory: GuardMemory,
  now: Instant,
): { readonly memory: GuardMemory; readonly overdue: readonly string[] } {
  const overdue = [...memory.pending]
    .filter(([, ticket]) => ticket.phase === 'acting' && now > overdueAt(ticket))
    .map(([name]) => name);
  return {
    memory: overdue.reduce((all, name) => withPhase(all, name, 'overdue'), memory),
    overdue,
  };
}

/** When `takeKills`, `takeDue` or `takeOverdue` must run next; null: not before another message. */
export const nextActAt = (memory: GuardMemory): Instant | null =>
  earliest(
    [...memory.pending.values()]
      .map((pending) => {
        if (pending.phase === 'waiting') return pending.actAt;
        return pending.phase === 'acting' ? after(overdueAt(pending), 1) : null;
      })
      .concat([...memory.pending.values()].map(killDueAt)),
  );

/** No daemon is connected, and there is nothing left to stop: the guard can end. */
export const isObsolete = (memory: GuardMemory): boolean =>
  !memory.isAttended && [...memory.pending.values()].every(({ phase }) => isDoneWith(phase));

/** Extra time to end operations that are in the way, and agents that ignore TERM. */
const STOP_SLACK_MS = 10_000;

/** False if resources that should have stopped may still run: the watchdog must then reset the host. */
export const isSafe = (memory: GuardMemory, now: Instant): boolean =>
  [...memory.pending.values()].every(
    (pending) =>
      pending.phase !== 'failed' &&
      pending.phase !== 'overdue' &&
      (pending.phase !== 'acting' || now <= overdueAt(pending)),
  );

/** Lists run in parallel, the stops of one list one after the other. */
const overdueAt = ({ actAt, stops }: PendingTicket): Instant => {
  const spans = stops.map((list) =>
    list.reduce((sumMs, { timeoutMs, demote }) => sumMs + timeoutMs + (demote?.timeoutMs ?? 0), 0),
  );
  return after(actAt, Math.max(0, ...spans) + STOP_SLACK_MS);
};

/**
 * Whether the watchdog must be armed. Tickets whose resources the guard has stopped do not count. The next daemon does
 * not clear them, so the watchdog would stay armed, and the end of an idle guard would reset the host.
 */
export const hasPendingStops = ({ pending }: GuardMemory): boolean =>
  [...pending.values()].some(({ phase }) => phase !== 'acted');

const isDoneWith = (phase: PendingTicket['phase']): boolean =>
  phase === 'acted' || phase === 'failed';

function withPhase(
  memory: GuardMemory,
  ticket: string,
  phase: PendingTicket['phase'],
): GuardMemory {
  const known = memory.pending.get(ticket);
  return known === undefined
    ? memory
    : { ...memory, pending: new Map([...memory.pending, [ticket, { ...known, phase }]]) };
}
