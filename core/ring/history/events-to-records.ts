/**
 * Makes history records from the log events of a ticket. Each change of its holder becomes a record, with the operator
 * who asked for it, if any.
 */
import type { LogEvent } from '../../base/log-event.ts';
import { FREEZE, isHeldAfter, type HistoryDraft, type HistoryRecord } from './record.ts';
import { serviceDrafts } from './service-records.ts';
import {
  heldBy,
  isLossKnown,
  isUnbroken,
  reasonIn,
  revokedFor,
  standingIn,
  successorIn,
  termIn,
  textIn,
  type Held,
  type Observed,
  type Standing,
} from './standing.ts';
import {
  newTicketView,
  type Announced,
  type Ask,
  type Election,
  type Ending,
  type TicketView,
} from './ticket-view.ts';

export interface Observation {
  readonly view: TicketView;
  readonly drafts: readonly HistoryDraft[];
}

/** Applies an old record, so that after a restart the view continues where the history ended. */
export function viewAfter(view: TicketView, record: HistoryRecord): TicketView {
  const isHeld = isHeldAfter(record);
  if (isHeld === null) return view;
  if (isHeld && record.site !== null)
    return { ...view, standing: heldBy(record.site, record.term, null) };
  return {
    ...view,
    standing: record.event === 'revoke' ? revokedFor(record.successor ?? null) : { kind: 'lost' },
  };
}

/** Handles one log event of the ticket. Most events do not belong in the history. */
export function observe(view: TicketView, observed: Observed): Observation {
  const { event, fields } = observed.event;
  switch (event) {
    case 'state':
      return onState(view, observed);
    case 'ticket-unheld':
      return onUnheld(view, observed);
    case 'voted':
      return only({ ...view, election: electionIn(fields, textIn(fields, 'candidate')) });
    case 'change-asked':
      return onAskedOverHttp(view, observed);
    case 'asked-for':
      return only({ ...view, announced: announcedIn(observed) });
    case 'move-expected':
      return only({ ...view, mover: announcedIn(observed) });
    case 'grant-requested':
    case 'revoke-requested':
      return onRequest(view, observed);
    case 'grant-refused':
    case 'revoke-refused':
      return onRefusal(view, observed);
    case 'grant-given-up':
    case 'handler-refused':
      return view.ask?.isBegun === true ? onFailure(view, observed) : only(view);
    case 'step-down':
      return onEnding(view, observed, { event: 'release', by: 'step-down' });
    case 'lease-lost':
      return onEnding(view, observed, { event: 'loss', by: 'expiry' });
    case 'rival-leader':
      return onEnding(view, observed, { event: 'loss', by: 'ring' });
    case 'ticket-frozen':
      return onFrozen(view, observed);
    case 'ticket-unfrozen':
      return { view, drafts: [freezeDraft(observed, askerOf(view, observed))] };
    case 'move-ended':
      return onMoved(view, observed, 'move');
    case 'drill-ended':
      return onMoved(view, observed, 'drill');
    case 'revoke-not-stored':
      return onUnstoredRevoke(view, observed);
    case 'held-once':
      return only({ ...view, isHeldTwice: false });
    case 'held-twice':
      return view.isHeldTwice ? only(view) : onSecondGrant(view, observed);
    case 'granted-twice':
      return onSecondGrant(view, observed);
    default:
      return { view, drafts: serviceDrafts(observed) };
  }
}

const only = (view: TicketView): Observation => ({ view, drafts: [] });

function onAskedOverHttp(view: TicketView, observed: Observed): Observation {
  const { fields } = observed.event;
  const outcome = textIn(fields, 'outcome');
  if (outcome === null) {
    const by = `${textIn(fields, 'user') ?? 'operator'} over HTTP`;
    const change = textIn(fields, 'change') ?? '';
    const site = textIn(fields, 'to');
    return only({ ...view, ask: { change, site, by, isForced: false, isBegun: false } });
  }
  // A request that this member accepted has records already. Of others, only the answer is known.
  if (view.ask === null || view.ask.isBegun) return only(view);
  return outcome === 'failed' || outcome === 'not-owned'
    ? onFailure(view, observed)
    : only({ ...view, ask: null });
}

function announcedIn({ event: { fields }, client, self }: Observed): Announced {
  const member = textIn(fields, 'member') ?? '';
  const by = `${textIn(fields, 'user') ?? ''} over HTTP${member === self ? '' : ` at ${member}`}`;
  return { by, client };
}

/** This daemon has restarted since the move has named its user. */
const UNNAMED_MOVER: Announced = { by: 'move', client: null };

function onRequest(before: TicketView, observed: Observed): Observation {
  const view = { ...before, announced: null };
  const { event, fields } = observed.event;
  const mover = fields['isPassedOn'] === true ? (view.mover ?? UNNAMED_MOVER) : null;
  const { client } = mover ?? observed;
  const ask: Ask = {
    change: event === 'grant-requested' ? 'grant' : 'revoke',
    site: observed.self,
    by: (mover ?? waitingAsk(view))?.by ?? askerOf(before, observed),
    ...(client === null ? {} : { address: client }),
    isForced: fields['isForced'] === true,
    isBegun: true,
  };
  const calledOff = view.ask?.isBegun === true && view.ask.change === 'grant';
  if (!calledOff) return only({ ...view, ask });
  const { drafts } = onFailure(view, observed, `cancelled by ${ask.by}`);
  return { view: { ...view, ask }, drafts };
}

/** The refused request may be a second one: the first continues. */
function onRefusal(before: TicketView, observed: Observed): Observation {
  const view = { ...before, announced: null };
  const change = observed.event.event === 'grant-refused' ? 'grant' : 'revoke';
  const waiting = waitingAsk(view);
  const by = waiting?.by ?? askerOf(before, observed);
  const refused = { change, site: observed.self, by, isForced: false, isBegun: false };
  const failed = onFailure({ ...view, ask: refused }, observed);
  return { ...failed, view: { ...failed.view, ask: waiting === null ? view.ask : null } };
}

function onFailure(
  view: TicketView,
  observed: Observed,
  why: string = reasonIn(observed.event),
): Observation {
  const { ask } = view;
  if (ask === null) return only(view);
  const lastFailure = `${ask.change} ${ask.by} ${why}`;
  const next: TicketView = { ...view, ask: null, lastFailure };
  if (lastFailure === view.lastFailure) return only(next);
  const event = ask.change === 'revoke' ? 'revoke' : 'grant';
  const more = { by: ask.by, isForced: ask.isForced, outcome: 'failed', why } as const;
  return { view: next, drafts: [{ ...draftOf(observed, event, null), ...more }] };
}

/** Keeps the reason for the change of state that follows. A grant under way has failed. */
function onEnding(view: TicketView, observed: Observed, how: Omit<Ending, 'why'>): Observation {
  const failed = view.ask?.change === 'grant' ? onFailure(view, observed) : only(view);
  const ending = { ...how, why: reasonIn(observed.event) };
  return { ...failed, view: { ...failed.view, ending } };
}

/** A ticket that was held here is lost with it, which the change of state says that follows. */
function onFrozen(view: TicketView, observed: Observed): Observation {
  const ended = onEnding(view, observed, { event: 'loss', by: FREEZE });
  return { ...ended, drafts: [...ended.drafts, freezeDraft(observed, FREEZE)] };
}

const freezeDraft = (observed: Observed, by: string): HistoryDraft => ({
  ...draftOf(observed, 'loss', observed.self),
  by,
  outcome: 'failed',
  why: reasonIn(observed.event),
});

/** The revoke and the grant of a move have records of their own, and so have the moves of a drill. */
function onMoved(view: TicketView, observed: Observed, event: 'move' | 'drill'): Observation {
  const { fields } = observed.event;
  const by = `${textIn(fields, 'user') ?? 'operator'} over HTTP`;
  const outcome = textIn(fields, 'outcome') === 'succeeded' ? 'done' : 'failed';
  const draft = draftOf(observed, event, textIn(fields, 'to'));
  return { view, drafts: [{ ...draft, by, outcome, why: reasonIn(observed.event) }] };
}

/** The ticket stays as it is, but operators must learn of the failure. */
function onUnstoredRevoke(view: TicketView, observed: Observed): Observation {
  const draft = draftOf(observed, 'revoke', observed.self);
  const why = reasonIn(observed.event);
  return { view, drafts: [{ ...draft, by: 'cluster', outcome: 'failed', why }] };
}

/** Operators have granted a manual ticket to two sites, and both hold it. */
function onSecondGrant(view: TicketView, observed: Observed): Observation {
  const draft = draftOf(observed, 'grant', textIn(observed.event.fields, 'site'));
  const why = reasonIn(observed.event);
  const drafts = [{ ...draft, by: 'operator', isForced: true, why }];
  return { view: { ...view, isHeldTwice: true }, drafts };
}

/** The other members have confirmed that the last holder has lost the ticket. */
function onUnheld(view: TicketView, observed: Observed): Observation {
  const { standing } = view;
  if (standing.kind !== 'held') return only(view);
  return {
    view: { ...view, standing: { kind: 'lost' }, ending: null },
    drafts: [lossOf(view, observed, standing)],
  };
}

function onState(view: TicketView, observed: Observed): Observation {
  const { fields } = observed.event;
  const isOwn = textIn(fields, 'reason') !== null;
  const election = isOwn ? electionIn(fields, observed.self) : view.election;
  const known = { ...view, election };
  const next = standingIn(view.standing, observed);
  const { standing } = view;
  if (standing.kind === 'held' && next.kind === 'held' && isUnbroken(standing, next))
    return onStillHeld(known, observed, standing, next);
  if (next.kind === 'unknown' || isRepeated(standing, next)) return only(known);
  const settled = { ...newTicketView, standing: next };
  switch (next.kind) {
    case 'held': {
      const before = lossBeforeGrant(known, observed);
      const grant = grantOf(known, observed, next.site);
      // The grant that failed here names the site that was faster.
      return {
        view: settled,
        drafts: [...before, grant, ...beaten(known, observed, next.site)],
      };
    }
    case 'revoked': {
      // A grant that an operator requested in the meantime continues.
      const ask = known.ask?.change === 'grant' ? known.ask : null;
      return { view: { ...settled, ask }, drafts: [revokeOf(known, observed, next.successor)] };
    }
    case 'lost':
      return standing.kind === 'held' ? onNoHolder(known, observed, standing) : only(known);
  }
}

/** A revoke that ends a hand-over is news, although no site has held the ticket in between. */
const isRepeated = (before: Standing, now: Standing): boolean =>
  now.kind === before.kind && now.kind !== 'held' && successorIn(now) === successorIn(before);

/** A manual ticket has no lease to lose: its last holder keeps it until an operator revokes it there. */
const lossBeforeGrant = (view: TicketView, observed: Observed): readonly HistoryDraft[] =>
  view.standing.kind === 'held' && observed.event.fields['mode'] !== 'manual'
    ? [lossOf(view, observed, view.standing)]
    : [];

function onStillHeld(view: TicketView, observed: Observed, before: Held, now: Held): Observation {
  const { site } = now;
  const standing = heldBy(site, now.term ?? before.term, now.token ?? before.token);
  const kept = { ...view, standing };
  // An operator may have asked for the ticket here while its holder was not heard.
  const isRefused = before.unheardEpochMs !== null && isBeaten(kept, site);
  return isRefused ? onFailure(kept, observed, `${site} still holds the ticket`) : only(kept);
}

function onNoHolder(view: TicketView, observed: Observed, held: Held): Observation {
  if (!isLossKnown(held, observed)) {
    const unheardEpochMs = held.unheardEpochMs ?? observed.timeEpochMs;
    return only({ ...view, standing: { ...held, unheardEpochMs } });
  }
  // Keep request and reason: the election of the next holder may have begun already.
  const { ask, election } = view;
  return {
    view: { ...newTicketView, standing: { kind: 'lost' }, ask, election },
    drafts: [lossOf(view, observed, held)],
  };
}

/** A grant that was requested here has failed if another site got the ticket. */
function beaten(view: TicketView, observed: Observed, site: string): readonly HistoryDraft[] {
  return isBeaten(view, site)
    ? onFailure(view, observed, `${site} got the ticket first`).drafts
    : [];
}

const isBeaten = ({ ask }: TicketView, site: string): boolean =>
  ask?.change === 'grant' && ask.isBegun && ask.site !== site;

function revokeOf(
  { standing, ask }: TicketView,
  observed: Observed,
  successor: string | undefined,
): HistoryDraft {
  const seen = draftOf(observed, 'revoke', standing.kind === 'held' ? standing.site : null);
  // To the ring, the revoke of an automatic move can look like an operator's. Only `by` says who asked.
  const draft = { ...seen, why: seen.why.replace('an operator revoked it', 'it was revoked') };
  const asker = ask?.change === 'revoke' ? askerIn(ask) : {};
  return successor === undefined
    ? { ...draft, by: 'operator', ...asker }
    : { ...draft, by: 'move', ...asker, successor };
}

const askerIn = ({ by, address }: Ask): Pick<HistoryDraft, 'by' | 'address'> =>
  address === undefined ? { by } : { by, address };

function grantOf(view: TicketView, observed: Observed, site: string): HistoryDraft {
  const draft = draftOf(observed, 'grant', site);
  const { ask } = view;
  if (observed.event.fields['isWithoutQuorum'] === true && site !== observed.self)
    return {
      ...draft,
      by: 'operator',
      isForced: true,
      why: `it holds the ticket without a quorum${HEARD_LATE}`,
    };
  return ask?.change === 'grant' && (ask.site ?? site) === site
    ? { ...draft, ...askerIn(ask), isForced: ask.isForced }
    : { ...draft, by: causeOf(view, observed, site) };
}

const electionIn = (fields: LogEvent['fields'], candidate: string | null): Election => ({
  reason: textIn(fields, 'reason') ?? 'none',
  candidate,
});

/** The cause of a grant that nobody requested here. Only an operator can grant a revoked ticket (R15). */
function causeOf(
  { election: { reason: last, candidate }, standing }: TicketView,
  { event: { fields } }: Observed,
  site: string,
): string {
  const reason = (candidate ?? site) === site ? last : 'none';
  const isHandedOver = successorIn(standing) !== null;
  const isRevoked = standing.kind === 'revoked' && !isHandedOver;
  if (fields['isLate'] === true && !isRevoked) return 'ring';
  if (reason === 'admin' || fields['mode'] === 'manual' || isRevoked) return 'operator';
  return (standing.kind === 'unknown' || isHandedOver) && reason === 'none' ? 'ring' : 'failover';
}

function lossOf({ ending }: TicketView, observed: Observed, held: Held): HistoryDraft {
  const { site, term, unheardEpochMs } = held;
  // The term of the lease, not that of an election that has begun since.
  const draft = { ...draftOf(observed, 'loss', site), term };
  if (site === observed.self) {
    const why = draft.why === '' ? 'the lease expired while this member was down' : draft.why;
    return { ...draft, by: 'expiry', why, ...ending };
  }
  if (observed.event.fields['isReleased'] === true)
    return { ...draft, event: 'release', by: 'step-down' };
  if (observed.event.fields['isLate'] === true) return draft;
  return {
    ...draft,
    timeEpochMs: unheardEpochMs ?? draft.timeEpochMs,
    by: 'expiry',
    why: `no renewal from ${site} arrived here before its lease expired`,
  };
}

/** The record has the time at which this member learned of the change. */
const HEARD_LATE = '; this member learned of it late, so it may have happened earlier';

function draftOf(
  { event: { fields }, timeEpochMs }: Observed,
  event: HistoryDraft['event'],
  site: string | null,
): HistoryDraft {
  const about = {
    timeEpochMs,
    event,
    ticket: textIn(fields, 'ticket'),
    site,
    term: termIn(fields),
  };
  const why = `${textIn(fields, 'why') ?? ''}${fields['isLate'] === true ? HEARD_LATE : ''}`;
  return { ...about, by: 'ring', isForced: false, outcome: 'done', why };
}

/** A request over HTTP that has been neither accepted nor refused. */
const waitingAsk = ({ ask }: TicketView): Ask | null => (ask?.isBegun === false ? ask : null);

function askerOf({ announced }: TicketView, { client }: Observed): string {
  if (announced !== null && announced.client === client) return announced.by;
  return client === null ? 'operator' : `operator at ${client}`;
}
