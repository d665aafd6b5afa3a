/**
 * After a fault the service is back within the lease, the overrun that its sites declare, and an election. This is demanded
 * whenever a majority with a site can talk to each other, also in a partial partition, unless failover may be paused.
 */
import { MAX_DRIFT } from '../../../core/ring/ticket/clock-drift.ts';
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import {
  isLeaving,
  valuesIn,
  type PlanItem,
  type TicketValues,
} from '../../../site/simulation/plan.ts';
import {
  automaticTickets,
  isStandbyRequest,
  type CheckerKind,
  type ObservedHost,
} from './checker.ts';
import { driftOf } from './drift.ts';
import { createForgetfulMajority } from './forgetful-majority.ts';
import { majoritiesOf, type Majority } from './majorities.ts';
import { createNewWitness } from './new-witness.ts';
import { createOperatorBook } from './operator-book.ts';
import { createPauses } from './pauses.ts';

/** The random wait before an election, the rounding of spans to seconds, and the writes of a Pacemaker site. */
const SLACK_MS = 5000;
const MOVE_STANDBY_MS = 90_000 + SLACK_MS;

/** What a site declares: `acquire-after`, or else the part of its stops that does not fit into the lease. */
function overrunMs(values: TicketValues, stopMs: number): number {
  if (values.acquireAfterMs > 0) return values.acquireAfterMs;
  const triedMs = values.renewalMs + (values.retries + 1) * values.timeoutMs;
  const fittingMs = Math.max(
    0,
    (values.shortLeaseMs ?? values.expireMs) * (1 - MAX_DRIFT) - triedMs,
  );
  return Math.max(0, stopMs - fittingMs) / (1 - MAX_DRIFT);
}

/** An election that was under way fails first, and the next one succeeds. */
const boundMs = (values: TicketValues, stopMs: number): number =>
  values.expireMs + overrunMs(values, stopMs) + 2 * (values.retries + 1) * values.timeoutMs;

/** These only make a member silent; a cut is judged by its sides. */
const SILENCING: ReadonlySet<PlanItem['kind']> = new Set([
  'kill',
  'reboot',
  'power-loss',
  'pause',
  'suspend',
  'cut',
]);

/** With these the operator changes who may take over, or must grant the ticket again. */
const needsOperator = (item: PlanItem): boolean =>
  item.kind === 'break-ticket' ||
  item.kind === 'forge' ||
  item.kind === 'copy' ||
  (item.kind === 'reload' && item.values === null);

const isOfLease = ({ command, request }: RingMessage): boolean =>
  command === 'heartbeat' || (command === 'ack' && request === 'heartbeat');

const holderStopEndMs = (hosts: readonly ObservedHost[], ticket: string): number | null =>
  hosts.find((host) => host.isGranted(ticket))?.stopEndsAtMs(ticket) ?? null;

export const recovery: CheckerKind = {
  name: 'recovery',
  create: (scene) => {
    const { plan, nowMs, after, hosts, report, measure } = scene;
    if (plan.items.some(needsOperator)) return { observe: () => undefined };
    /** The members that the serving daemons agree on; empty: their files differ, or a change may not have ended (R18). */
    const agreedMembers = (): readonly ObservedHost[] => {
      const serving = hosts.filter((host) => host.isServing() && !host.isWitness);
      const ids = serving[0]?.memberIds() ?? [];
      const isAgreed = serving.every(
        (host) => host.memberIds().join() === ids.join() && !changing.has(host.name),
      );
      return isAgreed ? hosts.filter(({ memberId }) => ids.includes(memberId)) : [];
    };
    const changing = new Set<string>();
    // A site that is not ready lets the others go first.
    const mayYield = plan.hosts.some(({ isIdle }) => isIdle === true);
    const tickets = automaticTickets(plan).filter(({ prerequisite }) => prerequisite === null);
    const book = createOperatorBook(nowMs, {});
    const faults = new Set<PlanItem>();
    const lookMs = Math.max(...plan.hosts.map(({ firstLookMs = 0 }) => firstLookMs));
    /** A site that has not heard of a holder since the last revoke, or since it lost its journal, does not take the ticket over (R15). */
    const informed = new Map(tickets.map(({ name }) => [name, new Set<string>()]));
    let longestStopMs = 0;
    let changes = 0;
    let standbyUntilMs = 0;
    const delayed = new WeakSet<RingMessage>();
    const pauses = createPauses(scene);
    const witness = createNewWitness(plan);
    const forgetful = createForgetfulMajority(plan);
    /** None while a fault is in force that does more than silence a member or a link. */
    const majorities = (): readonly Majority[] =>
      [...faults].every(({ kind }) => SILENCING.has(kind))
        ? majoritiesOf(agreedMembers(), [...faults])
        : [];
    const mayTakeOver = (ticket: string, healthy: readonly ObservedHost[]): boolean => {
      const isWhole = healthy.length === agreedMembers().length;
      // A site that was removed while it could not stop the service still pauses the failover.
      const isSiteRemoved = hosts.some(
        (host) => host.isSite && isLeaving(plan, host.name) && !healthy.includes(host),
      );
      return (
        healthy.some(({ name, isSite }) => isSite && informed.get(ticket)?.has(name) === true) &&
        !((!isWhole || isSiteRemoved) && pauses.mayBePaused(ticket, healthy)) &&
        !witness.blocks(ticket, !isWhole) &&
        !forgetful.blocks(ticket)
      );
    };
    const isSilent = (host: string): boolean => {
      const heard = majorities().flatMap(({ inTouch }) => inTouch);
      return heard.length > 0 && !heard.some(({ name }) => name === host);
    };
    const judge = (ticket: string, waitedMs: number): void => {
      const majority = majorities().find(({ members }) => mayTakeOver(ticket, members));
      if (majority === undefined || book.belief(ticket) !== 'held') return;
      const { members, inTouch } = majority;
      if (inTouch.length > members.length) measure('recoveries in a partial partition', 1);
      else if (members.length < agreedMembers().length)
        measure('recoveries beside a silent member', 1);
      if (inTouch.some((host) => host.resource(ticket) !== 'stopped')) return;
      // After a failed demote, the holder has to stop its instance completely before it can promote it again.
      const stopEndMs = holderStopEndMs(inTouch, ticket);
      if (stopEndMs !== null) return after(stopEndMs - nowMs(), noteChange);
      // The standby of a move whose daemon is lost ends after a fixed time.
      if (nowMs() < standbyUntilMs && inTouch.some((host) => host.isInStandby(ticket)))
        return after(standbyUntilMs - nowMs(), noteChange);
      report(
        `${ticket} runs at none of ${members.map(({ name }) => name).join(', ')} ${String(Math.round(waitedMs))} ms after the last fault, although they are a healthy quorum`,
      );
    };
    const noteChange = (): void => {
      changes += 1;
      const change = changes;
      for (const site of hosts)
        longestStopMs = Math.max(longestStopMs, site.stopTimeoutMs() + site.stopDelayMs);
      for (const { name } of tickets) {
        const bounds = valuesIn(plan, name).map(
          (values) =>
            boundMs(values, longestStopMs) +
            (mayYield ? (1 + MAX_DRIFT) * values.expireMs + 5 * values.timeoutMs : 0),
        );
        const waitMs = Math.max(...bounds) * (1 + driftOf(plan)) + SLACK_MS + lookMs;
        after(waitMs, () => {
          if (changes === change) judge(name, waitMs);
        });
      }
    };
    /** A cluster is slow until the writes that it has taken meanwhile have ended. */
    const endFault = (item: PlanItem): void => {
      const slow = hosts.filter(({ name }) => item.kind === 'slow-commits' && item.host === name);
      const ends = slow.flatMap((host) => tickets.map(({ name }) => host.busyUntilMs(name)));
      const leftMs = Math.max(...ends) - nowMs();
      if (leftMs <= 0) return void faults.delete(item);
      after(leftMs, () => {
        faults.delete(item);
        noteChange();
      });
    };
    /** The wait for a silent site counts from the arrival of its last message, or of an answer that passes that on. */
    const noteDelay = (seen: Observation): void => {
      if (seen.kind === 'sent' && [...faults].some(({ kind }) => kind === 'weather'))
        delayed.add(seen.message);
      if (seen.kind !== 'arrived' || !delayed.has(seen.message)) return;
      const healthy = majorities()[0]?.members ?? [];
      const silent = hosts.filter((host) => host.isSite && !healthy.includes(host));
      const isPassedOn = seen.message.request !== null && silent.length > 0;
      if (isPassedOn || silent.some(({ name }) => name === seen.from)) noteChange();
    };
    const followChanges = (seen: Observation): void => {
      if (isStandbyRequest(seen) || seen.kind === 'process' || seen.kind === 'fault')
        standbyUntilMs = nowMs() + MOVE_STANDBY_MS;
      if (isStandbyRequest(seen)) noteChange();
      if (
        seen.kind === 'fault' &&
        seen.item.kind === 'members' &&
        !seen.isOver &&
        plan.hosts.find(({ name }) => 'host' in seen.item && name === seen.item.host)?.isAbsent !==
          true
      )
        changing.add(seen.item.host);
      if (
        seen.kind === 'logged' &&
        seen.event.event === 'members-changed' &&
        changing.delete(seen.host)
      )
        noteChange();
    };
    const inform = (seen: Observation): void => {
      if (seen.kind === 'asked' && seen.verb === 'revoke' && seen.movedBy === undefined)
        informed.get(seen.ticket)?.clear();
      if (seen.kind === 'forgot') for (const sites of informed.values()) sites.delete(seen.host);
      if (seen.kind === 'sent' && isOfLease(seen.message))
        informed.get(seen.message.ticket)?.add(seen.host);
    };
    return {
      observe: (seen) => {
        book.observe(seen);
        inform(seen);
        followChanges(seen);
        if (seen.kind === 'fault' && seen.isOver) endFault(seen.item);
        else if (seen.kind === 'fault') faults.add(seen.item);
        pauses.observe(seen);
        witness.observe(seen);
        forgetful.observe(seen);
        noteDelay(seen);
        // The stop of a silent site delays nothing, but a site that is heard keeps the gate shut until it has stopped.
        const isHeardStop =
          seen.kind === 'resource' && seen.state === 'stopped' && !isSilent(seen.host);
        if (isHeardStop || ['fault', 'process', 'asked'].includes(seen.kind)) noteChange();
      },
    };
  },
};
