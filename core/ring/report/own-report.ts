/** Makes the report that a member gives of itself: its state in the ring, and what its daemon and cluster add. */
import type { LocalConfig } from '../config/model.ts';
import { writtenRecord, type HistoryRecord } from '../history/record.ts';
import { capacityOf, fullBecause } from '../member/capacity.ts';
import { acceptsFromEpochMs } from '../member/client-requests.ts';
import { usualFlushMs } from '../member/flush-times.ts';
import { lateAcksText } from '../member/late-acks.ts';
import type { Member, Moment, TicketSlot } from '../member/model.ts';
import { isGeobooth, type Peer } from '../member/peer.ts';
import { UNSURE_LIST } from '../member/member-list.ts';
import { contextOf, isOutsider } from '../member/run-ticket.ts';
import { twinsText } from '../member/duplicate-member.ts';
import { shownHolder } from '../ticket/holders.ts';
import { helplessSite, isInDoubt } from '../ticket/lost-journal.ts';
import { isAbstaining, leftMs } from '../ticket/lease-times.ts';
import { mayBeGranted } from '../ticket/state.ts';
import { whyNoFailover } from '../ticket/election.ts';
import { standsWithinMs } from '../ticket/election-times.ts';
import { keyFingerprint, type AuthKey } from '../wire/authentication.ts';
import { PROTOCOL } from '../wire/byte-layout.ts';
import { reportedDefinition } from './definitions.ts';
import { tightLease, leaseFacts } from './lease-report.ts';
import { leaselessHolding } from './leaseless-report.ts';
import type {
  ClusterTicketReport,
  MemberReport,
  MoveUnderWay,
  Obstacle,
  PartInTakeover,
  ReportedObstacle,
  SiteTicketReport,
} from './member-report.ts';
import { copiesKnownHere } from './copy-report.ts';
import { startWaitOf, stoppingSites, takeoverWaitMs } from './gate-report.ts';
import { changeUnderWay } from './members-change.ts';
import {
  exclusion,
  frozenTicket,
  ownObstacles,
  unstoredGrant,
  unstoredRevoke,
} from './own-obstacles.ts';
import { isHeldHere } from './ring-snapshot.ts';
import { slowStopsWarning } from './slow-stops.ts';
import { membersWithoutRecord, withKeeper } from './with-keeper.ts';

/** What the daemon knows and the ring member does not. */
export interface Surroundings {
  /** Absent: it has none, or its cluster has not told it yet. */
  readonly name?: string | undefined;
  /** `move-on-failure` is on in its local settings. */
  readonly movesOnFailure?: boolean;
  readonly local?: Pick<LocalConfig, 'watchdog' | 'selfFence'>;
  readonly version: string;
  /** Absent or null: unknown. */
  readonly commit?: string | null;
  readonly config: MemberReport['config'];
  readonly cluster: MemberReport['cluster'];
  readonly shortcomings: readonly Obstacle[];
  /** By ticket: somebody revoked or granted it in the cluster, against the decision of the ring. */
  readonly changedThere: ReadonlyMap<string, Obstacle>;
  /** By ticket: what the site's cluster reports. */
  readonly tickets: ReadonlyMap<string, ClusterTicketReport>;
  /** By ticket: why its handler failed. */
  readonly refusals: ReadonlyMap<string, string>;
  /** By ticket: a handler that may not run in advance, so that its result is unknown. */
  readonly unaskedHandlers: ReadonlyMap<string, string>;
  readonly moves: readonly MoveUnderWay[];
}

export function memberReport(member: Member, moment: Moment, around: Surroundings): MemberReport {
  const { self, key } = member.setup;
  const { name, version, commit = null, config, cluster, shortcomings } = around;
  const why = fullBecause(member);
  const untied = [...around.tickets.values()].flatMap((one) => one.untied ?? []);
  const full: Obstacle[] = why === null ? [] : [{ code: 'cluster-full', message: why }];
  return {
    address: self.address.text,
    ...(name === undefined ? {} : { name }),
    role: self.role,
    version,
    ...(commit === null ? {} : { commit }),
    protocol: PROTOCOL,
    takenEpochMs: moment.epochMs,
    upMs: moment.now,
    ...(key === null ? {} : { acceptsFromEpochMs: acceptsFromEpochMs(member, moment) }),
    isJournalUsable: member.journalFailure === null,
    flushMs: usualFlushMs(member),
    renewsFromMemory: true,
    ...(member.journalFailure === null ? {} : { journalFailure: member.journalFailure }),
    config,
    keyFingerprint: key === null ? null : keyFingerprint(key),
    heard: heardBy(member, moment),
    ...changeUnderWay(member, moment),
    cluster,
    takeovers: takeoversOf(member, moment),
    ...(around.movesOnFailure === true ? { movesOnFailure: true } : {}),
    ...(cluster === 'embedded' ? { announcesChanges: true } : {}),
    ...(self.role === 'site' ? { knowsSkippedSites: true } : {}),
    ...lastResortOf(around),
    capacity: capacityOf(member),
    shortcomings: [...twinsHeard(member), ...lossyLinks(member, moment), ...shortcomings].map(
      withinLimit,
    ),
    tickets: [...member.tickets.values()]
      .filter((slot) => self.role === 'site' || isStoppedHere(slot, moment))
      .map((slot) => ticketReport({ member, moment, full }, slot, around)),
    ...(untied.length === 0 ? {} : { untied }),
    moves: around.moves.map((move) => ({ ...move, doing: move.doing.slice(0, MESSAGE_MAX) })),
  };
}

function lastResortOf({ cluster, local, tickets }: Surroundings): Pick<MemberReport, 'lastResort'> {
  const { watchdog = null, selfFence = null } = (cluster === 'embedded' ? local : undefined) ?? {};
  if (watchdog !== null) return { lastResort: 'watchdog' };
  const [first] = tickets.values();
  if (selfFence !== null || first?.hasFencing === true) return { lastResort: 'fencing' };
  return first?.hasFencing === undefined ? {} : { lastResort: 'none' };
}

function heardBy(member: Member, moment: Moment): MemberReport['heard'] {
  const silent = new Set(
    [...member.tickets.values()].flatMap(({ state }) =>
      state.role === 'leader' ? (state.silent?.members ?? []) : [],
    ),
  );
  return [...member.peers.values()].map((peer) => ({
    address: peer.member.address.text,
    agoMs: heardAgoMs(peer.lastReceivedEpochMs, moment),
    isGeobooth: isGeobooth(peer),
    ...(silent.has(peer.member.id) ? { missesRenewals: true } : {}),
    ...(getsNoVote(member, peer) ? { isOutsider: true } : {}),
  }));
}

/**
 * Whether the peer would be refused a vote because of a change of members. That is certain for a removed member, and
 * for everybody while a change is being undone. A peer that has sent nothing yet may know only one of the two lists.
 * A daemon shows no list in its first datagrams, which may stay its last ones until it asks for votes.
 */
const getsNoVote = (member: Member, peer: Peer): boolean =>
  (isOutsider(member, peer) && peer.senderInfo?.list !== UNSURE_LIST) ||
  member.counted.isOnWayBack ||
  (member.lists.isChanging && peer.lastReceivedEpochMs === 0) ||
  !member.lists.present.some(({ id }) => id === peer.member.id);

const takeoversOf = (member: Member, moment: Moment): Record<string, PartInTakeover> =>
  Object.fromEntries(
    [...member.tickets]
      .filter(([, { config }]) => config.mode === 'automatic')
      .map(([name, slot]) => {
        const wouldVote = slot.state.frozen === null && !isInDoubt(slot.state);
        const staysOut =
          member.setup.self.role === 'site' &&
          whyNoFailover(slot.state, contextOf(member, moment, slot)) !== null;
        const part = {
          wouldVote,
          ...(staysOut && { staysOut }),
          ...supportedHolder(member, slot, moment),
          waitMs: takeoverWaitMs(member, slot, moment),
        };
        const stopping = stoppingSites(member, slot, moment);
        return [name, stopping.length === 0 ? part : { ...part, stopping }];
      }),
  );

function supportedHolder(
  { setup: { self, config } }: Member,
  { state }: TicketSlot,
  { now }: Moment,
): Pick<PartInTakeover, 'holder'> {
  const holder = shownHolder(state, { self: self.id, now });
  const address = config.members.find(({ id }) => id === holder?.id)?.address.text;
  if (holder === null || address === undefined) return {};
  return { holder: { address, term: holder.term, leftMs: Math.round(leftMs(holder.until, now)) } };
}

/** An arbitrator reports only the tickets for which it does not vote. */
const isStoppedHere = ({ state }: TicketSlot, { now }: Moment): boolean =>
  state.frozen !== null || isAbstaining(state, now) || helplessSite(state, now) !== null;

const twinsHeard = ({ peers }: Member): readonly Obstacle[] =>
  [...peers.values()]
    .filter(({ runs }) => runs.areTwins)
    .map((peer) => ({
      code: 'runs-twice',
      message: twinsText(peer),
      member: peer.member.address.text,
    }));

const lossyLinks = ({ peers, setup: { self } }: Member, { now }: Moment): readonly Obstacle[] =>
  [...peers.values()].flatMap(({ acks, member: { address } }) => {
    const late = lateAcksText(acks, now);
    return late === null
      ? []
      : {
          code: 'packet-loss',
          message: `${self.address.text} had to repeat ${late} to ${address.text}: packets are lost, or the answers are slow`,
          member: address.text,
        };
  });

/** The size of one answer on port 9929 is limited. */
const REPORT_CHARACTERS_MAX = 900_000;

/**
 * `records`: records of this member's history, for a member that asks for them too. `access`: how to reach this member over
 * HTTPS. Neither is part of the report, which other members show to their clients.
 */
export function reportText(
  report: MemberReport,
  records: readonly HistoryRecord[] = [],
  access: object | null = null,
): string {
  const more = [
    ...(records.length === 0 ? [] : [`,"told":${JSON.stringify(records.map(writtenRecord))}`]),
    ...(access === null ? [] : [`,"access":${JSON.stringify(access)}`]),
  ];
  return `${boundedText(report).slice(0, -1)}${more.join('')}}`;
}

/** A report that is too long is sent without its single resources. */
function boundedText(report: MemberReport): string {
  const whole = JSON.stringify(report);
  if (whole.length <= REPORT_CHARACTERS_MAX) return whole;
  const tickets = report.tickets.map((ticket) => ({
    ...ticket,
    resources: [],
    waitingFor: ticket.waitingFor.slice(0, 1),
    obstacles: ticket.obstacles.slice(0, 1),
    ...(ticket.standby === undefined ? {} : { standby: shortened(ticket.standby) }),
  }));
  return JSON.stringify({ ...report, tickets });
}

const shortened = ({
  isOn,
  running,
  harsh,
}: NonNullable<SiteTicketReport['standby']>): SiteTicketReport['standby'] => ({
  isOn,
  running: running.slice(0, 1),
  harsh: harsh.slice(0, 1),
});

const heardAgoMs = (last: number, { epochMs }: Moment): number | null =>
  last === 0 ? null : Math.max(0, epochMs - last);

const RESOURCES_MAX = 1000;
const MESSAGE_MAX = 1000;

const emptyClusterReport: ClusterTicketReport = { resources: [], waitingFor: [], obstacles: [] };

interface Reporter {
  readonly member: Member;
  readonly moment: Moment;
  /** Why the site takes no further ticket; empty: it does. */
  readonly full: readonly Obstacle[];
}

function ticketReport(
  { member, moment, full }: Reporter,
  slot: TicketSlot,
  around: Surroundings,
): SiteTicketReport {
  const { name } = slot.config;
  const cluster = withKeeper(around.tickets.get(name) ?? emptyClusterReport, member, slot, moment);
  const { waitingFor, obstacles } = cluster;
  const refusal = around.refusals.get(name);
  const unasked = around.unaskedHandlers.get(name);
  const changedThere = around.changedThere.get(name);
  const isHeld = isHeldHere(slot, moment);
  const handler: Obstacle[] =
    refusal === undefined ? [] : [{ code: 'handler-failed', message: refusal }];
  const changed = changedThere !== undefined && isContrary(slot, isHeld, changedThere);
  const longestStopMs = member.stops.get(name)?.longestMs ?? 0;

  const isStopping = !isHeld && waitingFor.length > 0 && longestStopMs > 0;
  const own = [
    ...frozenTicket(member, slot),
    ...(changed ? [changedThere] : []),
    ...unstoredGrant(slot),
    ...membersWithoutRecord(member, slot),
    ...(isHeld ? [] : [...unstoredRevoke(slot), ...ownObstacles(member, moment, slot), ...full]),
  ];
  // The holder keeps its ticket in standby, but would not get it back.
  const standby = isHeld
    ? exclusion(member, slot).filter(({ code }) => code === 'site-standby')
    : [];
  return {
    ticket: name,
    isHeldHere: isHeld,
    ...handoverReport(member, moment, slot),
    ...copiesKnownHere(member, slot, moment),
    ...leaselessHolding(member, slot),
    ...leaseFacts(member, slot),
    ...fromCluster(
      cluster,
      [...slowStops(slot, longestStopMs), ...tightLease(member, slot), ...standby],
      member.setup.key,
    ),
    waitingFor: isHeld ? [] : waitingFor.slice(0, RESOURCES_MAX),
    ...(isStopping ? { longestStopMs } : {}),
    obstacles: [...own, ...handler, ...obstacles].map(withinLimit),
    ...(isHeld || unasked === undefined ? {} : { unaskedHandler: unasked.slice(0, MESSAGE_MAX) }),
  };
}

function slowStops({ config }: TicketSlot, longestStopMs: number): readonly Obstacle[] {
  const found = slowStopsWarning(config, longestStopMs);
  return found === null
    ? []
    : [{ ...found, code: config.isAcquireAfterSet ? found.code : 'slow-stops' }];
}

function fromCluster(
  {
    resources,
    definitions,
    standby,
    keeper,
    skipped,
    omitted = [],
    alsoStops = [],
    warnings: own = [],
  }: ClusterTicketReport,
  ofLease: readonly Obstacle[],
  key: AuthKey | null,
): Pick<SiteTicketReport, 'resources'> & Partial<SiteTicketReport> {
  const warnings = [...ofLease, ...own.slice(0, 50).map(withinLimit)];
  return {
    resources: resources.slice(0, RESOURCES_MAX).map((one) => {
      const definition = definitions?.[one.id];
      return definition === undefined
        ? one
        : { ...one, definition: reportedDefinition(one.id, definition, key) };
    }),
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(standby === undefined ? {} : { standby }),
    ...(keeper === undefined ? {} : { keeper }),
    ...(alsoStops.length === 0 ? {} : { alsoStops }),
    ...(skipped === undefined ? {} : { skipped }),
    ...(omitted.length === 0 ? {} : { omitted }),
  };
}

/** What others need to know to explain or plan a change of the holder. */
function handoverReport(
  member: Member,
  moment: Moment,
  slot: TicketSlot,
): Pick<
  SiteTicketReport,
  | 'handsOver'
  | 'passesOn'
  | 'manualTerm'
  | 'declaresStops'
  | 'cannotStop'
  | 'startWait'
  | 'standsWithinMs'
  | 'release'
> {
  const { state, config } = slot;
  if (member.setup.self.role !== 'site') return {};
  if (config.mode === 'manual') {
    const { role, holder } = state;
    const isHolder = role === 'leader' && holder.kind === 'member';
    return { declaresStops: true, ...(isHolder ? { manualTerm: holder.term } : {}) };
  }
  const cannotStop = member.stops.get(config.name)?.cannotStop?.slice(0, MESSAGE_MAX);
  const startWait = startWaitOf(member, slot, moment);
  return {
    declaresStops: true,
    handsOver: true,
    passesOn: true,
    ...(cannotStop === undefined ? {} : { cannotStop }),
    ...(startWait === null ? {} : { startWait }),
    ...(slot.release === undefined ? {} : { release: slot.release }),
    standsWithinMs: standsWithinMs(state, contextOf(member, moment, slot)),
  };
}

const withinLimit = (obstacle: ReportedObstacle): ReportedObstacle =>
  obstacle.message.length <= MESSAGE_MAX
    ? obstacle
    : { ...obstacle, message: obstacle.message.slice(0, MESSAGE_MAX) };

/** The cluster is read only now and then: the member itself may have changed the ticket since. */
const isContrary = ({ state }: TicketSlot, isHeld: boolean, { code }: Obstacle): boolean =>
  code === (isHeld ? 'revoked-in-cluster' : 'granted-in-cluster') &&
  (isHeld || !mayBeGranted(state));
