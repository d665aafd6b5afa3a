/** The step function that starts moves without an operator: failbacks to this site, and moves away from it if its service fails. */
import type { LogEvent } from '../../base/log-event.ts';
import { areNeighbours } from '../config/locations.ts';
import type { Failback } from '../config/preferred-site.ts';
import type { RingKnowledge, SeenMember } from '../readiness/reachability.ts';
import {
  hasCurrentReport,
  isOutdated,
  missingOptional,
  observationOf,
  otherSites,
  type SiteFacts,
} from '../readiness/ready-sites.ts';
import { ringVotes } from '../readiness/ring-votes.ts';
import { isReady } from '../readiness/site-readiness.ts';
import { ticketIn } from '../report/member-report.ts';
import {
  foundReady,
  isAway,
  isDue,
  leaveIt,
  newWatch,
  unsettled,
  watchHolder,
  type Watch,
} from './failback.ts';
import type { KnownHolder, MoveOutcome, MovePurpose } from './model.ts';
import { moveReadiness } from './plan.ts';
import { serviceFailure, watchService, withAttempt, type ServiceWatch } from './service-watch.ts';

type AutomaticPurpose = Extract<MovePurpose, 'failback' | 'move-on-failure'>;

interface TicketAutomation {
  readonly failback: Watch;
  readonly service?: ServiceWatch;
  /** The move that has been requested, and has not ended. */
  readonly open: {
    readonly number: number;
    readonly purpose: AutomaticPurpose;
    readonly site: string;
  } | null;
  /** A move that was refused is not requested again before this time. */
  readonly notBeforeMs: number;
}

export interface Automation {
  readonly requests: number;
  readonly tickets: ReadonlyMap<string, TicketAutomation>;
}

export interface AutomationContext {
  readonly nowMs: number;
  /** The minute of the day, by the clock of this host. */
  readonly minute: number;
  readonly self: string;
  /** The tickets that prefer this site, or its location. `homes`: the addresses of all preferred sites. */
  readonly failbacks: ReadonlyMap<
    string,
    { readonly policy: Failback; readonly homes: readonly string[] }
  >;
  /** The setting of this host; null: it follows the ring. */
  readonly movesOnFailure: boolean | null;
  readonly holderOf: (ticket: string) => KnownHolder;
}

export type AutomationInput =
  /** A holder may have changed. During an operator's move, the ticket has no holder for only a few round trips. */
  | { readonly kind: 'changed' }
  | { readonly kind: 'reports'; readonly knowledge: RingKnowledge }
  /** A move that was refused has the outcome `stayed`. */
  | {
      readonly kind: 'ended';
      readonly number: number;
      readonly outcome: MoveOutcome;
      readonly message: string;
    };

export interface MoveWish {
  readonly ticket: string;
  readonly site: string;
  readonly user: string;
  readonly purpose: AutomaticPurpose;
}

export type AutomationEffect =
  | { readonly kind: 'move'; readonly number: number; readonly wish: MoveWish }
  | { readonly kind: 'log'; readonly event: LogEvent };

export const newAutomation: Automation = { requests: 0, tickets: new Map() };

const idle: TicketAutomation = { failback: newWatch(), open: null, notBeforeMs: 0 };
const RETRY_MS = 10_000;

interface Turn {
  requests: number;
  readonly tickets: Map<string, TicketAutomation>;
  readonly effects: AutomationEffect[];
  readonly context: AutomationContext;
}

export function stepAutomation(
  before: Automation,
  input: AutomationInput,
  context: AutomationContext,
): { readonly state: Automation; readonly effects: readonly AutomationEffect[] } {
  if (input.kind === 'changed' && context.failbacks.size === 0)
    return { state: before, effects: [] };
  const turn: Turn = {
    requests: before.requests,
    tickets: new Map(before.tickets),
    effects: [],
    context,
  };
  if (input.kind === 'ended') noteEnd(turn, input);
  else
    for (const [ticket, { homes }] of context.failbacks) {
      const { failback, open } = stateOf(turn, ticket);
      if (open?.purpose !== 'failback')
        update(turn, ticket, {
          failback: watchHolder(failback, context.holderOf(ticket), homes),
        });
    }
  if (input.kind === 'reports') decideAll(turn, input.knowledge);
  return { state: { requests: turn.requests, tickets: turn.tickets }, effects: turn.effects };
}

const stateOf = ({ tickets }: Turn, ticket: string): TicketAutomation =>
  tickets.get(ticket) ?? idle;

function update(turn: Turn, ticket: string, part: Partial<TicketAutomation>): void {
  turn.tickets.set(ticket, { ...stateOf(turn, ticket), ...part });
}

function decideAll(turn: Turn, knowledge: RingKnowledge): void {
  const ring = ringVotes(knowledge);
  const { context } = turn;
  const self = ring.seen.find(({ isSelf }) => isSelf);
  if (self?.member.role !== 'site') return;
  // Releases before 0.3.0 report only their own setting.
  const isOn =
    context.movesOnFailure ??
    (self.report?.ringSettings?.movesOnFailure === true ||
      ring.seen.some(({ report }) => report?.movesOnFailure === true));
  for (const ticket of knowledge.ring.tickets) {
    const facts = {
      ticket,
      ring,
      holder: ring.seen.find(({ address }) => address === ticket.leader) ?? null,
    };
    decideFailback(turn, self, facts);
    // A site with the wrong data should not have been elected, so it passes the ticket on whatever the setting is.
    const declines = ticketIn(self.report, ticket.ticket)?.keeper?.declines === true;
    if ((isOn || declines) && ticket.mode === 'automatic') decideOnFailure(turn, self, facts);
  }
}

function decideFailback(turn: Turn, self: SeenMember, facts: SiteFacts): void {
  const { context } = turn;
  const { ticket } = facts.ticket;
  const { policy, homes = [] } = context.failbacks.get(ticket) ?? {};
  const { failback: before, open } = stateOf(turn, ticket);
  if (open !== null) return;
  // While a location is renamed, `prefer` names none for a moment. That must not undo an operator's move.
  if (policy === undefined)
    return update(turn, ticket, {
      failback: { ...idle.failback, isLeft: before.isLeft && facts.holder !== self },
    });
  const couldReturn =
    isAway(before, context.holderOf(ticket), homes) && couldMove('failback', self, facts);
  const failback = couldReturn ? foundReady(before, context.nowMs) : unsettled(before);
  update(turn, ticket, { failback });
  if (!isDue(policy, failback, context.minute)) return;
  // Only one site of a location may begin the move.
  const first = otherSites(facts).find(
    (one) => homes.includes(one.address) && couldMove('failback', one, facts),
  );
  if (first === self)
    request(turn, { ticket, site: context.self, user: 'failback', purpose: 'failback' });
}

function decideOnFailure(turn: Turn, self: SeenMember, facts: SiteFacts): void {
  const { ticket } = facts.ticket;
  const report = ticketIn(self.report, ticket);
  if (report === undefined) return;
  const service = watchService(stateOf(turn, ticket).service, report, turn.context.nowMs);
  update(turn, ticket, { service });
  const failure = facts.holder === self ? serviceFailure(service, report) : null;
  if (failure === null) return;
  const rankOf = (one: SeenMember): number =>
    ticketIn(one.report, ticket)?.standsWithinMs ?? Number.MAX_SAFE_INTEGER;
  // A site can look ready and still fail every time, so the sites take turns.
  const turnOf = ({ address }: SeenMember): number => service.tried?.sites.indexOf(address) ?? -1;
  const site = otherSites(facts)
    .toSorted(
      (a, b) =>
        turnOf(a) - turnOf(b) ||
        Number(isOutdated(a, facts)) - Number(isOutdated(b, facts)) ||
        missingOptional(a, facts).length - missingOptional(b, facts).length ||
        Number(areNeighbours(b.member, self.member)) -
          Number(areNeighbours(a.member, self.member)) ||
        rankOf(a) - rankOf(b),
    )
    .find((one) => couldMove('move-on-failure', one, facts))?.address;
  if (
    site === undefined ||
    !request(turn, { ticket, site, user: 'failover', purpose: 'move-on-failure' })
  )
    return;
  const { resource, why } = failure;
  warn(turn, 'moving-on-failure', `${ticket}: ${resource} ${why}, so the ticket moves to ${site}`, {
    ticket,
    resource,
    site,
  });
}

/** Whether a move would begin at once, by the last reports. The move itself checks again with new ones. */
function couldMove(purpose: AutomaticPurpose, target: SeenMember, facts: SiteFacts): boolean {
  const {
    ring,
    holder,
    ticket: { ticket, mode, term },
  } = facts;
  const isMoving = ring.present.some(
    (one) => hasCurrentReport(one) && one.report?.moves?.some((move) => move.ticket === ticket),
  );
  if (holder === null || isMoving) return false;
  const others = ring.seen.filter((one) => one !== holder && one !== target);
  return isReady(
    moveReadiness(
      { ticket, from: holder.address, to: target.address, isForced: false, purpose },
      {
        holder: { kind: 'site', address: holder.address, term },
        from: observationOf(holder, facts),
        to: observationOf(target, facts),
        quorum: mode === 'manual' ? 0 : ring.quorum,
        others: others.map((one) => ({ address: one.address, seen: observationOf(one, facts) })),
      },
    ),
  );
}

/** False: another move is under way, or has just been refused. */
function request(turn: Turn, wish: MoveWish): boolean {
  const { ticket, purpose, site } = wish;
  const { open, notBeforeMs } = stateOf(turn, ticket);
  if (open !== null || turn.context.nowMs < notBeforeMs) return false;
  turn.requests += 1;
  update(turn, ticket, { open: { number: turn.requests, purpose, site } });
  turn.effects.push({ kind: 'move', number: turn.requests, wish });
  return true;
}

function noteEnd(
  turn: Turn,
  { number, outcome, message }: Extract<AutomationInput, { kind: 'ended' }>,
): void {
  const [ticket = '', { open, failback, service } = idle] =
    [...turn.tickets].find(([, one]) => one.open?.number === number) ?? [];
  if (open === null) return;
  update(turn, ticket, { open: null, failback: unsettled(failback) });
  // Nothing was stopped, so this does not count as an attempt.
  if (outcome === 'stayed')
    return update(turn, ticket, { notBeforeMs: turn.context.nowMs + RETRY_MS });
  if (open.purpose === 'move-on-failure' && service !== undefined)
    return update(turn, ticket, { service: withAttempt(service, open.site, turn.context.nowMs) });
  if (outcome === 'succeeded') return;
  update(turn, ticket, { failback: leaveIt(failback) });
  warn(
    turn,
    'failback-failed',
    `${ticket}: could not be moved back to ${open.site}: ${message}; the next automatic attempt follows only after ${open.site} has held the ticket again`,
    { ticket },
  );
}

function warn({ effects }: Turn, event: string, message: string, fields: LogEvent['fields']): void {
  effects.push({ kind: 'log', event: { level: 'warning', event, message, fields } });
}
