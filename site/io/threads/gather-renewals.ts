/** Passes the renewals of many tickets on together, because guard and cluster need as long for one as for hundreds. */
import { type Instant, after, earlier, msBetween } from '../../../core/base/instant.ts';
import { withOwnAlarm } from '../../../core/host/boot-clock.ts';
import type { Clock, TicketCommit } from '../../../core/ring/member/ports.ts';

export interface GatheredRenewals {
  readonly add: (renewal: TicketCommit) => void;
  /** Call it before the commit is sent: the renewals before it go first. */
  readonly noteCommit: (changes: readonly TicketCommit[]) => void;
  readonly flush: () => void;
}

/** A renewal waits for this part of the time until the deadline that it replaces. */
const WAITING_PART = 0.01;
const WAIT_MS_MAX = 200;
/** A shorter wait would gather nothing. */
const WAIT_MS_MIN = 20;

export function gatherRenewals(
  shared: Pick<Clock, 'now' | 'epochMs'>,
  pass: (renewals: readonly TicketCommit[]) => void,
): GatheredRenewals {
  const clock = withOwnAlarm(shared);
  const gathered: TicketCommit[] = [];
  const stopsAt = new Map<string, Instant | undefined>();
  let dueAt: Instant | null = null;
  const flush = (): void => {
    dueAt = null;
    clock.setAlarm(null, flush);
    if (gathered.length > 0) pass(gathered.splice(0));
  };
  return {
    add: (renewal) => {
      const now = clock.now();
      const deadline = earlier(stopsAt.get(renewal.ticket) ?? now, renewal.stopAt ?? now);
      const waitMs = Math.min(WAIT_MS_MAX, WAITING_PART * msBetween(now, deadline));
      stopsAt.set(renewal.ticket, renewal.stopAt);
      gathered.push(renewal);
      if (waitMs < WAIT_MS_MIN) return flush();
      dueAt = earlier(dueAt ?? after(now, waitMs), after(now, waitMs));
      clock.setAlarm(dueAt, flush);
    },
    noteCommit: (changes) => {
      flush();
      for (const { ticket, stopAt } of changes) stopsAt.set(ticket, stopAt);
    },
    flush,
  };
}
