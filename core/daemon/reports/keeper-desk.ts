/** Serves the keepers of this site: takes their reports, and tells them at once when the ring, another keeper or an operator has news. */
import { createHash } from 'node:crypto';
import { Check } from 'typebox/schema';
import type { MemberId } from '../../base/address.ts';
import type { Instant } from '../../base/instant.ts';
import { parseJson } from '../../base/json.ts';
import { copiesDocument } from '../../ring/member/copies-document.ts';
import type { KeeperReport } from '../../ring/member/keeper-report.ts';
import { stableReportText } from '../../ring/member/keeper-report.ts';
import type { KeeperView } from '../../ring/member/keeper-requests.ts';
import {
  KEEPER_WAIT_MS,
  KeeperRequest,
  type ComingMove,
} from '../../ring/member/keeper-requests.ts';
import type { TicketSlot, Member } from '../../ring/member/model.ts';
import type { Peer } from '../../ring/member/peer.ts';
import { accessEvent } from '../../base/access-event.ts';
import { countRefusal } from '../../base/count-refusals.ts';
import type { Client } from '../../ring/member/client.ts';
import { requesterOf } from '../../ring/member/client-rights.ts';
import type { Log, OwnReport } from '../../ring/member/ports.ts';
import { isUnseen, ticketIn, type SiteTicketReport } from '../../ring/report/member-report.ts';
import { recentKeeperReport } from '../../ring/report/with-keeper.ts';
import { servesAlone } from '../../ring/ticket/sole-holding.ts';
import { stopsAt } from '../../ring/ticket/stop-in-time.ts';
import { NO_FLOOR } from '../../ring/wire/floor.ts';
import type { MemberAccess } from '../member-access.ts';
import {
  type PeerReports,
  type PeerReportsOptions,
  type LatestReport,
  heartbeatMs,
} from './peer-reports.ts';

export interface KeeperDesk {
  readonly serve: OwnReport['serveKeeper'];
  /** Call it when the report of another member has arrived. */
  readonly check: () => void;
}

export interface DeskWorld
  extends
    Pick<PeerReportsOptions, 'member' | 'clock' | 'defer' | 'changes'>,
    Pick<MemberAccess, 'note'> {
  readonly log: Log;
}

/** What is kept for the keeper of one ticket. */
interface Tray {
  move?: { readonly value: ComingMove; readonly untilMs: number };
  forcedMove?: { readonly value: string; readonly untilMs: number };
  order?: { readonly value: string; readonly untilMs: number };
  waiting: { readonly known: string; readonly done: (text: string | null) => void } | null;
}

/** Nobody waits any longer for a move or an order that has not been repeated for this long. */
const KEPT_MS = 10_000;

export function keeperDesk(world: DeskWorld, peers: Pick<PeerReports, 'latest'>): KeeperDesk {
  const { member, clock, defer, changes } = world;
  const [trays, refused] = [new Map<string, Tray>(), new Map<string, number>()];
  const release = (ticket: string, tray: Tray, isDue: boolean): void => {
    const [{ waiting }, slot] = [tray, member.tickets.get(ticket)];
    if (waiting === null) return;
    const view = slot && viewOf(world, peers, slot, tray);
    if (view?.version === waiting.known && !isDue) return;
    tray.waiting = null;
    waiting.done(view === undefined ? null : JSON.stringify(view));
  };
  const check = (): void => {
    for (const [ticket, tray] of trays) release(ticket, tray, false);
  };
  changes.listen(check);
  const serve: KeeperDesk['serve'] = (text, client, done) => {
    const request = parseJson(text);
    if (!Check(KeeperRequest, request)) return done(null);
    const { ticket, report, known, order } = request;
    const slot = member.tickets.get(ticket);
    if (slot === undefined || member.setup.self.role !== 'site') return done(null);
    if (!admit(world, refused, request, client)) return done(null, true);
    const tray = trays.get(ticket) ?? { waiting: null };
    trays.set(ticket, tray);
    const untilMs = clock.now() + KEPT_MS;
    if (request.forcedMove !== undefined && request.forcedMove !== tray.forcedMove?.value)
      world.log.write(
        accessEvent(
          'force-asked',
          'asked to run the service although this host differs',
          requesterOf(client),
          { ticket },
        ),
      );
    noteMoves(tray, request, untilMs);
    if (order !== undefined) tray.order = { value: order, untilMs };
    release(ticket, tray, known !== undefined);
    if (report !== undefined) keepReport(world, slot, report);
    const view = viewOf(world, peers, slot, tray);
    if (view.version !== known) return done(JSON.stringify(view));
    const waiting = { known, done };
    tray.waiting = waiting;
    defer(KEEPER_WAIT_MS, () => {
      if (tray.waiting === waiting) release(ticket, tray, true);
    });
  };
  return { serve, check };
}

/** Only the keeper reports, and only it waits for news: a second waiting request would end its own. */
function admit(
  { log, note }: DeskWorld,
  refused: Map<string, number>,
  { ticket, report, known }: KeeperRequest,
  client: Client,
): boolean {
  if (report === undefined && known === undefined) return true;
  const { address } = requesterOf(client);
  if (client.mayActForSite) {
    if (client.key === 'ring' && !client.wantsEncrypted)
      note({ kind: 'earlier-keeper', ticket, address });
    return true;
  }
  const count = countRefusal(refused, address);
  const message = `${ticket}: refused a keeper's request from ${address}, because it lacks the key of this site (${String(count)} refused so far)`;
  if (count !== null)
    log.write({ level: 'warning', event: 'request-refused', message, fields: { address, count } });
  return false;
}

function noteMoves(
  tray: Tray,
  { move, forcedMove, endedMove }: KeeperRequest,
  untilMs: number,
): void {
  if (endedMove === tray.move?.value.id) delete tray.move;
  if (endedMove === tray.forcedMove?.value) delete tray.forcedMove;
  if (move !== undefined) tray.move = { value: move, untilMs };
  if (forcedMove !== undefined) tray.forcedMove = { value: forcedMove, untilMs };
}

const isForced = (
  { forcedLease, state }: TicketSlot,
  { forcedMove }: Tray,
  nowMs: number,
): boolean =>
  nowMs < (forcedMove?.untilMs ?? -Infinity) ||
  (forcedLease !== undefined && forcedLease === state.lease?.since);

const isWaived = (
  { waivedTerm, state: { sole, floor, lease, term } }: TicketSlot,
  self: MemberId,
): boolean =>
  sole !== undefined || floor?.waivedFor === self || (lease !== null && waivedTerm === term);

function keepReport(
  { clock, changes, note }: DeskWorld,
  slot: TicketSlot,
  report: KeeperReport,
): void {
  const before = recentKeeperReport(slot, clock.now());
  note({ kind: 'keeper-report', ticket: slot.config.name, report });
  if (before === undefined || stableReportText(before) !== stableReportText(report)) changes.note();
}

const LATE_MS = 500;

/**
 * Any message shows that a daemon runs, whether or not it supports the lease. The holder of a short lease hears from every member within
 * that time, and its takeover begins before the request for the report of the lost site has timed out.
 */
function isPresent(
  member: Member,
  { config, state }: TicketSlot,
  { peer, latest }: { readonly peer: Peer; readonly latest: LatestReport },
  epochMs: number,
): boolean {
  const lastEpochMs = Math.max(peer.lastReceivedEpochMs, peer.lastAskedEpochMs);
  const agoMs = Math.min(epochMs - lastEpochMs, latest.agoMs ?? Infinity);
  const shortMs = state.lease === null ? undefined : config.shortLeaseMs;
  return agoMs <= Math.min(2 * heartbeatMs(member) + LATE_MS, shortMs ?? Infinity);
}

/** A keeper that reports without a note cannot read its data. */
function isNoteExpected(report: SiteTicketReport, resource: string | undefined): boolean {
  const { keeper, resources, obstacles } = report;
  if (keeper !== undefined && keeper.isResourceStopped !== true) return keeper.note !== undefined;
  if (isUnseen(report)) return true;
  return (
    resources.some(({ id, isSwitchedOff }) => id === resource && isSwitchedOff !== true) &&
    !obstacles.some(({ code }) => code === 'resource-held-back' || code === 'cluster-no-quorum')
  );
}

const lacksResource = (report?: SiteTicketReport, own?: KeeperReport): boolean =>
  report !== undefined &&
  own !== undefined &&
  report.keeper === undefined &&
  !isUnseen(report) &&
  !report.resources.some(({ id }) => id === own.resource);

function viewOf(
  { member, clock }: DeskWorld,
  peers: Pick<PeerReports, 'latest'>,
  slot: TicketSlot,
  tray: Tray,
): KeeperView {
  const { move, order } = tray;
  const moment = { now: clock.now(), epochMs: clock.epochMs() };
  const { floor, sole } = slot.state;
  const { config, self } = member.setup;
  const all = [...member.peers.values()];
  const copies = copiesDocument(member, slot, moment);

  const sites = copies.sites.map(({ address }) => {
    const peer = all.find((one) => one.member.address.text === address);
    const latest = peer && peers.latest(peer, moment.epochMs);
    const report = ticketIn(latest?.problem === null ? latest.report : null, slot.config.name);
    const own = recentKeeperReport(slot, moment.now);
    const summary = latest === undefined ? own?.summary : report?.keeper;
    const isThere = !peer || !latest || isPresent(member, slot, { peer, latest }, moment.epochMs);
    return {
      isRemoved: !config.members.some((one) => one.address.text === address),
      isTooOld: peer?.ignoresFloors === true,
      isPresent: isThere,
      isOverdue: copies.token !== null && !isThere,
      isNoteExpected: report !== undefined && isNoteExpected(report, own?.resource),
      hasNoServer: lacksResource(report, own),
      ...(summary?.note === undefined ? {} : { note: summary.note }),
    };
  });
  const view = {
    copies,
    sites,
    ...(floor === undefined || floor.value === NO_FLOOR ? {} : { floor: floor.value }),
    isFloorWaived: isWaived(slot, self.id),
    ...(isForced(slot, tray, moment.now) ? { isForced: true } : {}),
    takesFloor:
      sole === undefined &&
      (floor !== undefined || !all.some(({ ignoresFloors }) => ignoresFloors)),
    ...(move !== undefined && moment.now < move.untilMs ? { move: move.value } : {}),
    ...(order !== undefined && moment.now < order.untilMs ? { order: order.value } : {}),
  };
  return {
    version: createHash('sha256').update(JSON.stringify(view)).digest('base64url'),
    ...view,
    ...stopsIn(slot, moment.now),
  };
}

function stopsIn({ state }: TicketSlot, now: Instant): Pick<KeeperView, 'stopsInMs'> {
  const { lease, commit, startUp } = state;
  if (lease !== null && commit.wanted !== 'revoked')
    return { stopsInMs: Math.max(0, stopsAt(lease) - now) };
  return servesAlone(state) || (startUp !== null && commit.wanted === null) ? {} : { stopsInMs: 0 };
}
