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
  foundReady,
  isAway,
  isDue,
  leaveIt,
  newWatch,
  unsettled,
  watchHolder,
  type Watch,
} from '../../ring/move/failback.ts';
import { heartbeatMs } from '../reports/peer-reports.ts';
import { holderOf } from './move-run.ts';

export interface FailbackOptions {
  /** The settings in force at the time of the call. */
  readonly prefer: () => readonly TicketPreference[];
  readonly member: Member;
  readonly moment: () => Moment;
  readonly moves: Pick<Moves, 'plan' | 'begin'>;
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

/** Whether a move to the site could begin at once, and would start the whole service. */
async function isReady(
  moves: FailbackOptions['moves'],
  ticket: string,
  site: string,
): Promise<boolean> {
  const plan = await moves.plan({ ticket, site });
  if (!plan.ok) return false;
  const { obstacles, waits = [], isIncomplete = false } = plan.value;
  return !isIncomplete && obstacles.length === 0 && waits.length === 0;
}

type Check = (failback: Failback) => void;

/** Keeps its observations when only the configured time of the return changes. */
function watchTicket(
  ticket: string,
  home: string,
  { member, moment, moves, log }: FailbackOptions,
): Check {
  let watch: Watch = newWatch();
  let activity: 'idle' | 'polling' | 'returning' = 'idle';
  let polledInterval: number | null = null;
  /** Checks what this member knows without a request. Returns whether the ticket could return. */
  const checkLocally = (): boolean => {
    const holder = holderOf(member, ticket, moment());
    watch = watchHolder(watch, holder, home);
    const couldReturn = isAway(watch, holder, home) && !isExcluded(member, ticket);
    if (!couldReturn) watch = unsettled(watch);
    return couldReturn;
  };
  const bringBack = async (): Promise<void> => {
    activity = 'returning';
    const begun = await moves.begin({ ticket, site: home, user: 'failback' });
    if (!begun.ok) {
      watch = unsettled(watch);
      return;
    }
    await begun.value.ended;
    const { outcome, message } = begun.value.now();
    if (outcome === 'succeeded') return;
    watch = leaveIt(watch);
    const text = `${ticket}: could not be moved back to ${home}: ${message ?? ''}; the next automatic attempt follows only after ${home} has held the ticket again`;
    log.write({ level: 'warning', event: 'failback-failed', message: text, fields: { ticket } });
  };
  const poll = async (failback: Failback): Promise<void> => {
    activity = 'polling';
    const isStillReady = (await isReady(moves, ticket, home)) && checkLocally();
    const { now, epochMs } = moment();
    watch = isStillReady ? foundReady(watch, now) : unsettled(watch);
    const time = new Date(epochMs);
    if (isDue(failback, watch, time.getHours() * 60 + time.getMinutes())) await bringBack();
  };
  return (failback) => {
    if (activity === 'returning' || !checkLocally()) return;
    // All tickets poll at the same moments, so that they share the reports of the sites.
    const interval = Math.floor(moment().now / heartbeatMs(member));
    if (activity === 'polling' || interval === polledInterval) return;
    polledInterval = interval;
    void poll(failback).finally(() => {
      activity = 'idle';
    });
  };
}
