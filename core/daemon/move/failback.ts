/**
 * Moves tickets back to this site after a failover, as `prefer` in NAME.local.conf says. Each return is
 * an ordinary move by the user "failback".
 */
import { isSameAddressText } from '../../base/address.ts';
import { untilNextLookMs } from '../../host/boot-clock.ts';
import type { Failback, TicketPreference } from '../../ring/config/preferred-site.ts';
import type { Moves } from '../http/world.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import { excludedBecause } from '../../ring/ticket/election-times.ts';
import {
  isDue,
  leaveIt,
  newWatch,
  unsettled,
  watchHolder,
  type Watch,
} from '../../ring/move/failback.ts';
import { holderOf } from './move-run.ts';

export interface FailbackOptions {
  /** The settings in force at the time of the call. */
  readonly prefer: () => readonly TicketPreference[];
  readonly member: Member;
  readonly moment: () => Moment;
  readonly moves: Moves;
  readonly log: Log;
}

/** Short, to notice an operator's move: nobody holds the ticket then, but only for some round trips. */
const CHECK_MS = 100;

/** Starts to watch; the returned function stops it. */
export function watchFailback(options: FailbackOptions): () => void {
  const home = options.member.setup.self.address.text;
  const checks = new Map<string, Check>();
  const look = (): void => {
    const own = options
      .prefer()
      .filter(
        ({ site, failback }) => isSameAddressText(site, home) && failback.kind === 'automatic',
      );
    for (const ticket of checks.keys())
      if (!own.some((one) => one.ticket === ticket)) checks.delete(ticket);
    for (const { ticket, failback } of own) {
      const check = checks.get(ticket) ?? watchTicket(ticket, home, options);
      checks.set(ticket, check);
      check(failback);
    }
    // Most members bring no ticket back until a reload says otherwise, and are not to wake up only for that.
    const afterMs = own.length === 0 ? untilNextLookMs(options.moment().now) : CHECK_MS;
    timer = setTimeout(look, afterMs).unref();
  };
  let timer = setTimeout(look, CHECK_MS).unref();
  return () => {
    clearTimeout(timer);
  };
}

/** This host, the home of the ticket, does not take it by itself. */
function isExcluded({ setup: { self }, tickets, unfit, stops }: Member, ticket: string): boolean {
  const config = tickets.get(ticket)?.config;
  return (
    config !== undefined &&
    excludedBecause({ config, self, unfit, stops: stops.get(ticket) ?? null }) !== null
  );
}

type Check = (failback: Failback) => void;

/** Keeps its observations when only the configured time of the return changes. */
function watchTicket(
  ticket: string,
  home: string,
  { member, moment, moves, log }: FailbackOptions,
): Check {
  let watch: Watch = newWatch(moment().now);
  let isReturning = false;
  const bringBack = async (): Promise<void> => {
    const plan = await moves.plan({ ticket, site: home });
    const { obstacles = [], waits = [], isIncomplete = false } = plan.ok ? plan.value : {};
    const isReady = plan.ok && !isIncomplete && [...obstacles, ...waits].length === 0;
    if (!isReady || isExcluded(member, ticket)) {
      watch = unsettled(watch, moment().now);
      return;
    }
    const begun = await moves.begin({ ticket, site: home, user: 'failback' });
    if (!begun.ok) {
      watch = unsettled(watch, moment().now);
      return;
    }
    await begun.value.ended;
    const { outcome, message } = begun.value.now();
    if (outcome === 'succeeded') return;
    watch = leaveIt(watch);
    const text = `${ticket}: could not be moved back to ${home}: ${message ?? ''}; the next automatic attempt follows only after ${home} has held the ticket again`;
    log.write({ level: 'warning', event: 'failback-failed', message: text, fields: { ticket } });
  };
  return (failback) => {
    const now = moment();
    const holder = holderOf(member, ticket, now);
    if (isReturning) return;
    watch = watchHolder(watch, holder, home, now.now);
    const time = new Date(now.epochMs);
    const minute = time.getHours() * 60 + time.getMinutes();
    if (!isDue(failback, watch, { nowMs: now.now, minute, holder, home })) return;
    isReturning = true;
    void bringBack().finally(() => {
      isReturning = false;
    });
  };
}
