/**
 * Passes WAL between sites while there is no primary, so that no site has to wait for another one that cannot serve. The WAL travels
 * in the notes of the keepers. Any site that can show later WAL can therefore also deliver it, even if its server does not start.
 */
import { sizeText } from '../../../../core/base/byte-size.ts';
import type { KeeperNote, Wal, WalRequest } from '../documents/notes.ts';
import { meetsFloor } from './data-floor.ts';
import type { Data, RunningServer } from './facts.ts';
import { sitesWithLaterWal } from './judge-data.ts';
import { unmarked } from './memory.ts';
import { FETCHING_NAME } from './names.ts';
import type { RingRecord, Site } from './ring-record.ts';
import {
  begin,
  changeRecord,
  isHolder,
  lastedMs,
  NEAR_BYTES,
  noteStandby,
  startStandby,
  timeLeftText,
  type FollowerRound,
  type KeeperFinding,
  type KeeperRound,
} from './round.ts';
import { knowsMinCopies } from './slow-standbys.ts';
import { includes, isLater, latestTimeline } from './wal.ts';

/** A promotion that succeeds needs less time, and its standbys then stream, which is much faster. */
const STRANDED_MS = 10_000;
/** A holder that lacks only a little WAL gets this time to fetch it, before it offers the ticket to the other sites. A distant one is expected to lag. */
const CATCH_UP_MS = { usual: 5000, nearby: 30_000 } as const;
/** If the stored parts have not added up to a whole record by then, the transfer begins again after the last one. */
const APPENDED_KEPT_MS = 10_000;

const STREAMED_BYTES_MIN = 256 << 10;
/** The other server may open at any time, so a part of every period is for another attempt to stream. */
const STREAM_MS = { attempt: 4000, period: 10_000 } as const;

interface SiteWal {
  readonly site: Site;
  readonly wal: Wal;
}

export interface WalSource extends SiteWal {
  /** Further sites with later WAL of the same history. */
  readonly alternatives: readonly SiteWal[];
}

/** The site whose WAL this one needs in order to take over; undefined: there is none. */
export function walSourceFor(
  round: FollowerRound,
  objection: KeeperFinding | null,
): WalSource | undefined {
  const { ring, data } = round;
  if (ring === null || 'fault' in data) return undefined;
  const { self, holder } = ring;
  // WAL that the holder lacks would make this site diverge from the next primary.
  const allowed = holder === null || holder === self ? ring.others : [holder];
  const wanted = self.isBehind
    ? [holder]
    : objection?.code === 'data-outdated'
      ? sitesWithLaterWal(ring, data.wal)
      : [];
  const [source, ...rest] = allowed
    .flatMap((site) =>
      wanted.includes(site) && site.note?.wal ? { site, wal: site.note.wal } : [],
    )
    .filter(({ wal }) => isLater(wal, data.wal) && includes(wal, data.wal));
  if (source === undefined || (self.isBehind && lastedMs(round, 'stranded') < STRANDED_MS))
    return undefined;
  const alternatives = rest.filter(
    ({ wal }) => includes(source.wal, wal) || includes(wal, source.wal),
  );
  return { ...source, alternatives };
}

/** An operator who does not know of the transfer might give up commits that are about to arrive. */
export function withTransfer(
  round: FollowerRound,
  objection: KeeperFinding | null,
  source: WalSource | undefined,
): KeeperFinding | null {
  const { data, ring, setup } = round;
  if (objection?.code !== 'data-outdated' || source === undefined || 'fault' in data)
    return objection;
  const sources = [source, ...source.alternatives];
  const bytes = Math.max(...sources.map(({ wal }) => wal.end)) - data.wal.end;
  const sites = sources.map(({ site }) => site.address);
  const left = `${sites.length > 1 ? 'up to ' : ''}${sizeText(bytes)} of WAL${timeLeftText(round, 'lagging', bytes)}`;
  const choice =
    ring === null || ring.token === null
      ? ''
      : `; only if that does not advance, accept their loss on ${ring.self.address}: geo postgres primary ${setup.ticket} --restored`;
  return {
    ...objection,
    message: `the keeper is fetching later commits from ${sites.join(' or ')}, and still lacks ${left}${choice}`,
  };
}

/**
 * Call it while the holder lacks WAL. True: that is likely to end sooner than a move of the ticket would. If no source runs a server that
 * could take over, the fetch of `nearby` may last as long as it advances (`progress.ts`).
 */
export function isCatchingUp(round: FollowerRound, source: WalSource | undefined): boolean {
  const { data, setup } = round;
  if (source === undefined || 'fault' in data) return false;
  const [leftBytes, forMs] = [source.wal.end - data.wal.end, lastedMs(round, 'outdated')];
  if (setup.isNearby !== true || round.intent !== 'promote')
    return leftBytes <= 2 * NEAR_BYTES && forMs < CATCH_UP_MS.usual;
  const hasRival = [source, ...source.alternatives].some(
    ({ site }) => site.note?.role === 'standby',
  );
  const isInTime = forMs < CATCH_UP_MS.nearby || !hasRival;
  return isInTime && leftBytes <= 2 * Math.max(NEAR_BYTES, setup.maxLagBytes ?? 0);
}

const isSameRequest = (one: WalRequest, other: WalRequest): boolean =>
  one.site === other.site && one.timeline === other.timeline && one.from === other.from;

/** A running standby replays what is stored, and so verifies it. Its WAL receiver must not write to the same files. */
export function fetchLaterWal(round: FollowerRound, { wal }: Data, source: WalSource): void {
  const { server, memory, ring } = round;
  if (server === null) return startStandby(round);
  // A copy that has missed commits is only as trustworthy as its source, which may itself have returned from a snapshot.
  // A distant standby that is current has missed none that it had to confirm, and `answers.ts` judges its sources.
  memory.isUnproven ||= ring === null || ring.self.isBehind || !meetsFloor(wal, ring.floor);
  const sources = [source, ...source.alternatives];
  if (isTryingToStream(round, wal, sources) || isStreamingFrom(server, sources)) return;
  if (server.following !== null) return void begin(round, { kind: 'follow', following: null });
  const from = Math.max(wal.end, appendedLsn(round, source));
  if (from >= source.wal.end) return;
  const request = { site: source.site.address, timeline: latestTimeline(wal).timeline, from };
  const chunk = source.site.note?.walChunk;
  round.state.walRequest = request;
  if (chunk !== undefined && isSameRequest(chunk.request, request))
    begin(round, { kind: 'append-wal', branches: source.wal.branches, chunk });
}

const hostOf = ({ note, address }: Site): string => note?.host ?? address;

/** A stream from an earlier source stays open after that has sent all that it has. */
const isStreamingFrom = (
  { isStreaming, following }: RunningServer,
  sources: readonly SiteWal[],
): boolean =>
  isStreaming &&
  (following?.name !== FETCHING_NAME ||
    sources.some(({ site }) => following.host === hostOf(site)));

/** The notes are slow, so a larger amount is streamed if a server allows that. Each source gets its turn. No commit waits for that name. */
function isTryingToStream(round: FollowerRound, own: Wal, sources: readonly SiteWal[]): boolean {
  const { server } = round;
  const worthTrying = sources.filter(
    ({ site, wal }) => site.note?.role === 'standby' && wal.end - own.end > STREAMED_BYTES_MIN,
  );
  const forMs = worthTrying.length > 0 ? lastedMs(round, 'fetching') : 0;
  const next = worthTrying[Math.floor(forMs / STREAM_MS.period) % worthTrying.length];
  if (next === undefined || forMs % STREAM_MS.period >= STREAM_MS.attempt) return false;
  const following = { host: hostOf(next.site), name: FETCHING_NAME };
  const { host, name } = server?.following ?? {};
  const isSet = host === following.host && name === following.name;
  if (server !== null && !isStreamingFrom(server, sources) && !isSet)
    begin(round, { kind: 'follow', following });
  return true;
}

/** A record can be longer than a chunk, so the stored bytes may reach beyond the end of the WAL. */
const appendedLsn = ({ state: { appended }, nowMs }: FollowerRound, source: WalSource): number =>
  appended?.chunk.request.site === source.site.address &&
  appended.chunk.timeline === latestTimeline(source.wal).timeline &&
  nowMs - appended.atMs < APPENDED_KEPT_MS
    ? appended.chunk.until
    : 0;

/** This needs no server, so it continues after a failure and while the resource is stopped. */
export function helpOtherSites(round: KeeperRound, objection: KeeperFinding | null): void {
  const { ring, data } = round;
  if (ring === null || 'fault' in data) return;
  serveWal(round, ring, data);
  if (objection?.code !== 'data-outdated' && objection?.code !== 'data-foreign')
    clearMarksOfEqualCopies(round, ring, data);
}

/** Answers one request at a time, and that of the holder first. */
function serveWal(round: KeeperRound, ring: RingRecord, { wal }: Data): void {
  const { memory, server } = round;
  const request = [ring.holder, ...ring.others]
    .map((site) => site?.note?.walRequest)
    .find((one) => one?.site === ring.self.address && one.from < wal.end);
  const { served } = memory;
  const isWanted = request !== undefined && server?.role !== 'primary';
  if (
    isWanted &&
    served?.timeline === latestTimeline(wal).timeline &&
    isSameRequest(served.request, request)
  )
    return;
  memory.served = null;
  if (isWanted) begin(round, { kind: 'read-wal', request });
}

export const transferIn = ({
  memory: { served },
  state,
}: KeeperRound): Pick<KeeperNote, 'walRequest' | 'walChunk'> => ({
  ...(state.role !== 'primary' && state.walRequest && { walRequest: state.walRequest }),
  ...(served && { walChunk: served }),
});

/**
 * A holder without a primary clears the mark of a site that has exactly the same WAL, because that site lacks no commit. It can
 * then take over if this one cannot serve. After a waiver, the operator has chosen this site.
 */
function clearMarksOfEqualCopies(round: KeeperRound, ring: RingRecord, { wal }: Data): void {
  const { server, memory, intent } = round;
  // A server whose lock file has disappeared may still commit.
  const mayCommit = server === null ? memory.expectsServer : server.role === 'primary';
  if (mayCommit || intent === 'primary' || ring.isProvisional || ring.isWaived) return;
  const site = ring.others.find(
    ({ isBehind, isRemoved, note }) =>
      isBehind && !isRemoved && note?.wal && includes(note.wal, wal) && includes(wal, note.wal),
  );
  if (site === undefined || !knowsMinCopies(round, site)) return;
  // The request may take effect even if it fails.
  if (changeRecord(round, ring, { kind: 'current', site: site.address }) && isHolder(round))
    noteStandby(round, site.address, unmarked);
}
