/**
 * What a machine does that stood still, its clocks too: it runs on under a lease that has ended elsewhere, until it
 * hears of that. It is excused from the resume to `timeout` after the first message that can tell it: one that knows of
 * a later holder, or those of two members, whose clocks have gone on. A stop that the suspension has delayed is
 * excused until it ends.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import { type PlanItem, valuesIn } from '../../../site/simulation/plan.ts';
import type { CheckScene } from './checker.ts';

export interface Suspensions {
  readonly observe: (seen: Observation) => void;
  /** What runs there does not count: the machine stands still, or cannot know yet that it must stop. */
  readonly isExcused: (host: string, ticket: string) => boolean;
}

/** Clocks differ in rate, and a revoke is a write. */
const MARGIN_MS = 100;
/** A cluster that takes orders again gets the revoke with the next try: after `timeout`, but no sooner than this. */
const RETRY_MS = 200;
const WITNESSES = 2;

/** Under a lease of before a suspension. */
interface Excuse {
  /** Members that were heard since the resume. */
  readonly heard: Set<string>;
  isTold: boolean;
}

interface Grant {
  readonly term: number;
  readonly leaseUntil: number;
}

/** `judge` looks at what runs there when an excuse has ended. */
export function createSuspensions(
  scene: CheckScene,
  judge: (host: string, ticket: string) => void,
): Suspensions {
  const { plan, after, hosts } = scene;
  /** By host; further ones that begin meanwhile change nothing. */
  const suspended = new Map<string, PlanItem>();
  const grants = new Map<string, Grant>();
  const excuses = new Map<string, Excuse>();
  /** What is stopped because of that, as late, until it has stopped. */
  const lateStops = new Set<string>();
  const stopping = new Set<string>();
  // Messages that are under way for long were sent before the resume.
  const isTimely = plan.hasKey && !plan.items.some(({ kind }) => kind === 'weather');
  const tell = (host: string, ticket: string, told: Excuse): void => {
    if (told.isTold) return;
    told.isTold = true;
    const key = `${host} ${ticket}`;
    const timeoutMs = Math.max(...valuesIn(plan, ticket).map((values) => values.timeoutMs));
    const end = (wasAiling: boolean): void => {
      if (excuses.get(key) !== told) return;
      const site = hosts.find(({ name }) => name === host);
      // No member can stop what runs while it is paused or down, or its cluster or handler hangs; the dates stood still, too.
      const isAiling = site !== undefined && (site.isAiling(ticket) || !site.isServing());
      if (isAiling || wasAiling)
        return after(Math.max(timeoutMs, RETRY_MS) + MARGIN_MS, () => end(isAiling));
      excuses.delete(key);
      judge(host, ticket);
    };
    after(timeoutMs + MARGIN_MS, () => end(false));
  };
  const excuse = (host: string, among: ReadonlyMap<string, unknown>): void => {
    for (const { name } of plan.tickets) {
      if (!among.has(`${host} ${name}`)) continue;
      const fresh: Excuse = { heard: new Set(), isTold: false };
      excuses.set(`${host} ${name}`, fresh);
      // Without any message its own lease ends, also on a slow clock.
      const leaseMs = Math.max(...valuesIn(plan, name).map(({ expireMs }) => expireMs));
      after(leaseMs, () => tell(host, name, fresh));
    }
  };
  const onArrival = ({ host, from, message }: Extract<Observation, { kind: 'arrived' }>): void => {
    // A daemon that is stopped hears nothing, and its guard only knows the lease.
    const site = hosts.find(({ name }) => name === host);
    if (site?.isServing() !== true) return;
    for (const { name } of plan.tickets) {
      const key = `${host} ${name}`;
      const found = excuses.get(key);
      if (found === undefined) continue;
      found.heard.add(from);
      const term = grants.get(key)?.term ?? Infinity;
      const isPassedOn = (message.handover?.clearedTerm ?? 0) > term;
      const isNewer =
        message.ticket === name &&
        (isPassedOn || (message.term > term && isNews(message, site.memberId)));
      const isLeap = isTimely && found.heard.size >= Math.min(WITNESSES, hosts.length - 1);
      if (isNewer || isLeap) tell(host, name, found);
    }
  };
  const onWrite = ({ host, ticket, change }: Extract<Observation, { kind: 'written' }>): void => {
    const key = `${host} ${ticket}`;
    const grant = { term: change.term, leaseUntil: change.leaseUntil ?? 0 };
    if (!change.granted && excuses.has(key)) lateStops.add(key);
    // A quorum has renewed it since, or it is given up.
    const isLater = grant.leaseUntil > (grants.get(key)?.leaseUntil ?? 0);
    if (!change.granted) excuses.delete(key);
    else if (isLater && excuses.delete(key)) after(0, () => judge(host, ticket));
    if (change.granted) grants.set(key, grant);
    else grants.delete(key);
  };
  const onResource = ({
    host,
    ticket,
    state,
  }: Extract<Observation, { kind: 'resource' }>): void => {
    const key = `${host} ${ticket}`;
    if (state === 'stopping') stopping.add(key);
    else stopping.delete(key);
    if (state !== 'stopping') lateStops.delete(key);
    else if (excuses.has(key)) lateStops.add(key);
  };
  const onResume = (host: string): void => {
    suspended.delete(host);
    excuse(host, grants);
    for (const key of stopping) if (key.startsWith(`${host} `)) lateStops.add(key);
  };
  return {
    observe: (seen) => {
      if (seen.kind === 'arrived') onArrival(seen);
      else if (seen.kind === 'written') onWrite(seen);
      else if (seen.kind === 'fault' && seen.item.kind === 'suspend') {
        const { host } = seen.item;
        if (!seen.isOver) suspended.set(host, suspended.get(host) ?? seen.item);
        else if (suspended.get(host) === seen.item) onResume(host);
      }
      // What a daemon has heard dies with it, and its guard only knows the lease.
      if (seen.kind === 'process' && seen.what === 'ended') excuse(seen.host, excuses);
      if (seen.kind === 'resource') onResource(seen);
    },
    isExcused: (host, ticket) => {
      const key = `${host} ${ticket}`;
      return suspended.has(host) || excuses.has(key) || lateStops.has(key);
    },
  };
}

/** It names another holder, or is a revoke. Votes and their requests name no holder yet, and a status request only asks. */
const isNews = ({ command, leader }: RingMessage, self: number): boolean =>
  command === 'revoke' ||
  (leader !== null && leader !== self && !['req-vote', 'vote-for', 'status'].includes(command));
