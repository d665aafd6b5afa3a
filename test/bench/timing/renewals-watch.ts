/** When a holder renews: read from its journal, where every lease says when its round was sent (R1). */
import { onTestFinished } from 'vitest';
import { bootClock } from '../../../core/host/boot-clock.ts';
import { MAX_DRIFT } from '../../../core/ring/ticket/clock-drift.ts';
import { leaseUntil, type MemberProcess } from '../../processes/member-process.ts';
import { waitedMsOf } from '../../processes/process-size.ts';
import { grantAt } from '../../processes/raw-client.ts';
import { startRing, type Ring } from '../../processes/ring.ts';
import { waitUntil } from '../../support/wait-until.ts';

export interface RenewalsWatch {
  /** Waits until so many renewals have been seen since the watch began. */
  untilRenewed(count: number): Promise<true>;
  /** Milliseconds between one renewal and the next, by the holder's own clock. */
  intervalsMs(): readonly number[];
  /**
   * By how much the latest of them was late, as far as the holder itself has to answer for it: without the
   * time after it was due in which the holder could have run, and others had the processors.
   */
  worstOwnLateMs(): number;
  stop(): void;
}

/** Much shorter than any renewal-freq, so that none is overlooked. */
const LOOK_EVERY_MS = 40;

interface Look {
  /** By the clock of this boot, which is the holder's as well. */
  readonly atMs: number;
  /** How long the holder has waited for a processor. */
  readonly waitedMs: number;
}

export const heldTimes = { expireMs: 6000, renewalMs: 1500, timeoutMs: 300 } as const;
export const heldTicket = ['expire = 6', 'renewal-freq = 1500ms', 'timeout = 300ms', 'retries = 3'];

export type HeldRing = Awaited<ReturnType<typeof startHeldRing>>;

/** Site 1 holds the ticket, renews it often, and is watched until the test ends. `others` has the lines of further tickets. */
export async function startHeldRing(others: readonly string[] = []) {
  const ring = await startRing({ ticket: [...heldTicket, ...others] });
  onTestFinished(ring.close);
  await grantAt(ring, 1);
  const renewals = watchRenewals(ring.member(1), heldTimes);
  onTestFinished(renewals.stop);
  return { ring, holder: ring.member(1), renewals };
}

/** Scrapes the member once a second until `renewing` resolves. Returns the statuses of the answers. */
export async function scrapeDuring(
  ring: Pick<Ring, 'http'>,
  member: number,
  renewing: Promise<unknown>,
) {
  const scrapes: Promise<{ readonly status: number }>[] = [];
  const timer = setInterval(() => scrapes.push(ring.http(member, { path: '/metrics' })), 1000);
  await renewing.finally(() => clearInterval(timer));
  return (await Promise.all(scrapes)).map(({ status }) => status);
}

/** Watches the leases of the ticket `t` at its holder; the holder is asked for nothing. */
export function watchRenewals(
  holder: MemberProcess,
  { expireMs, renewalMs }: { readonly expireMs: number; readonly renewalMs: number },
): RenewalsWatch {
  const clock = bootClock();
  const ends: number[] = [];
  const ownLateMs: number[] = [];
  let looks: Look[] = [];
  const look = (): void => {
    const waitedMs = waitedMsOf(holder.pid);
    looks.push({ atMs: clock.now(), waitedMs });
    const end = leaseUntil(holder);
    const last = ends.at(-1);
    if (end === null || end === last) return;
    ends.push(end);
    if (last === undefined) return;
    const dueMs = last - expireMs * (1 - MAX_DRIFT) + renewalMs;
    const before = looks.findLast(({ atMs }) => atMs <= dueMs) ?? looks[0];
    ownLateMs.push(end - last - renewalMs - (waitedMs - (before?.waitedMs ?? waitedMs)));
    looks = looks.slice(-1);
  };
  look();
  const timer = setInterval(look, LOOK_EVERY_MS);
  return {
    untilRenewed: (count) =>
      waitUntil(`${String(count)} renewals at ${holder.address}`, () => ends.length > count, {
        timeoutMs: 60_000,
        everyMs: LOOK_EVERY_MS,
      }),
    intervalsMs: () => ends.slice(1).map((end, index) => end - (ends[index] ?? end)),
    worstOwnLateMs: () => Math.max(...ownLateMs),
    stop: () => clearInterval(timer),
  };
}
