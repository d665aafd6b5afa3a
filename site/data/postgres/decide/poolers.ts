/**
 * Decides when PgBouncer instances hold their clients, and where they lead.
 *
 * A pause never expires in PgBouncer. So the primary records it first, and no pooler is paused before every keeper that
 * reports has stored that record. Whichever keeper survives can then resume the poolers. A keeper needs neither its server nor its
 * daemon for that: if the ring names no primary, it asks the servers.
 */
import type { PoolerPause, Pooler, PoolerRecord, SiteServer } from '../documents/poolers.ts';
import { poolerName, isLoopbackHost } from '../documents/poolers.ts';
import { secondsText } from '../../../../core/base/span.ts';
import type { RingRecord } from './ring-record.ts';
import type { KeeperRound } from './round.ts';

/** Running transactions get this long to end. Waiting clients are held meanwhile. */
export const DRAIN_MS = 5000;
/** With the time for the other keepers to answer. */
const SETTLE_MS = DRAIN_MS + 3000;
/** Half of the time after which PgBouncer drops waiting clients by default. */
export const PAUSE_DEADLINE_MS = 60_000;

export interface StoredPoolers extends PoolerRecord {
  /** When this site first heard of the pause. */
  readonly pauseEpochMs: number;
  /** Those that this site has paused and not resumed itself. The resume of another site may have come before its pause. */
  readonly paused: readonly Pooler[];
  /** As the daemon has last named them, this site first. */
  readonly sites?: readonly SiteServer[];
}

export const noPoolers: StoredPoolers = { version: 0, poolers: [], pauseEpochMs: 0, paused: [] };

export interface PoolerFacts {
  readonly epochMs: number;
  readonly run: string;
  /** null: the daemon does not answer. */
  readonly ring: RingRecord | null;
  readonly isOpenPrimary: boolean;
  /** Where other hosts reach the server of this site; null: at the address of the site. */
  readonly host: string | null;
  /** The move or the restart that is ready to stop the primary here. */
  readonly holdFor: string | null;
  /** The server that has just answered as the primary, if `needsSearch` has asked for that. */
  readonly found?: SiteServer | null;
}

const union = (one: readonly string[], other: readonly string[]): string[] =>
  [...new Set([...one, ...other])].toSorted();

/** The result is the same in any order, so all keepers come to agree. */
export function mergedPause(own: PoolerPause | undefined, heard: PoolerPause): PoolerPause {
  if (own?.serial !== heard.serial)
    return own === undefined || own.serial < heard.serial ? heard : own;
  const [failure] = [own.failure ?? [], heard.failure ?? []].flat().toSorted();
  return {
    ...own,
    isOver: own.isOver || heard.isOver,
    ...(failure === undefined ? {} : { failure }),
    settled: union(own.settled, heard.settled),
    resumed: union(own.resumed, heard.resumed),
  };
}

const isNewerList = (one: PoolerRecord, other: PoolerRecord): boolean =>
  one.version === other.version
    ? JSON.stringify(one.poolers) > JSON.stringify(other.poolers)
    : one.version > other.version;

export const hasPooler = (list: readonly Pooler[], pooler: Pooler): boolean =>
  list.some((one) => poolerName(one) === poolerName(pooler));

/** What has to be on disk before this keeper acts or reports. */
export function nextPoolerRecord(before: StoredPoolers, facts: PoolerFacts): StoredPoolers {
  const { ring, epochMs, run, holdFor } = facts;
  const heard = (ring?.others ?? []).flatMap(({ note }) => note?.poolers ?? []);
  const { version, poolers } = heard.reduce(
    (best, one) => (isNewerList(one, best) ? one : best),
    before,
  );
  const known = heard
    .flatMap(({ pause }) => pause ?? [])
    .reduce<PoolerPause | undefined>(mergedPause, before.pause);
  const pause =
    holdFor !== null && holdFor !== known?.purpose && poolers.length > 0
      ? {
          serial: Math.max(epochMs, (known?.serial ?? 0) + 1),
          purpose: holdFor,
          run,
          isOver: false,
          settled: [],
          resumed: [],
        }
      : known;
  if (pause === undefined) return { ...before, version, poolers };
  const next = {
    ...before,
    version,
    poolers,
    pauseEpochMs: pause.serial === before.pause?.serial ? before.pauseEpochMs : epochMs,
  };
  return { ...next, pause: judged(pause, next, facts) };
}

function judged(
  pause: PoolerPause,
  { poolers, pauseEpochMs }: StoredPoolers,
  facts: PoolerFacts,
): PoolerPause {
  if (
    pause.failure !== undefined ||
    poolers.every((one) => pause.resumed.includes(poolerName(one)))
  )
    return pause;
  // A clock that was set back must not prolong the pause.
  const ageMs = Math.abs(facts.epochMs - pauseEpochMs);
  if (ageMs >= PAUSE_DEADLINE_MS)
    return { ...pause, failure: `has held its clients for ${secondsText(PAUSE_DEADLINE_MS)}` };
  if (pause.run !== facts.run || pause.purpose !== facts.holdFor)
    return facts.isOpenPrimary ? { ...pause, isOver: true } : pause;
  const late = unsettled(pause, poolers, facts.ring);
  return late.length > 0 && ageMs >= SETTLE_MS
    ? { ...pause, failure: `cannot pause ${late.join(', ')}, because a keeper has not answered` }
    : pause;
}

/** Nobody waits for the pooler on the host of a site whose keeper is gone. */
const unsettled = (
  { settled }: PoolerPause,
  poolers: readonly Pooler[],
  ring: RingRecord | null,
): readonly string[] =>
  poolers
    .filter((one) => !isOrphan(one, ring))
    .map(poolerName)
    .filter((name) => !settled.includes(name));

export const isOrphan = ({ site }: Pooler, ring: RingRecord | null): boolean =>
  ring !== null &&
  site !== undefined &&
  site !== ring.self.address &&
  !ring.others.some(({ address, note }) => address === site && note?.poolers !== undefined);

/** Asks for the clients to be held, and says how far that has come. */
export function holdClients(
  round: KeeperRound,
  purpose: string,
): { readonly state: 'busy' | 'done' | 'failed'; readonly text: string } {
  const { poolers, pause } = round.poolers ?? noPoolers;
  if (poolers.length === 0) return { state: 'done', text: '' };
  round.holdFor = purpose;
  const busy = { state: 'busy', text: 'pauses PgBouncer' } as const;
  if (pause?.purpose !== purpose) return busy;
  if (pause.failure !== undefined || pause.isOver)
    return { state: 'failed', text: pause.failure ?? 'was interrupted while PgBouncer was paused' };
  return unsettled(pause, poolers, round.ring).length > 0 ? busy : { state: 'done', text: '' };
}

export interface PoolerTask {
  /** `resume` waits until the pooler leads to the primary, and `release` does not. */
  readonly kind: 'check' | 'pause' | 'resume' | 'release';
  /** The host that this site writes into the included file; null: it leaves the file alone. */
  readonly host: string | null;
}

/** null: another keeper looks after the pooler, or it has to stay as it is. `self`: the address of this site. */
export function poolerTask(
  pooler: Pooler,
  record: StoredPoolers,
  facts: PoolerFacts,
  self: string,
): PoolerTask | null {
  const { pause, poolers, paused } = record;
  const isHere = pooler.site === self;
  const isOwn = pooler.site === undefined ? facts.isOpenPrimary : isHere;
  const host =
    isHere && pooler.include !== undefined ? (primaryOf(facts, self)?.host ?? null) : null;
  if (pause === undefined || !hasPooler(poolers, pooler) || !isHeld(pooler, pause))
    return hasPooler(paused, pooler)
      ? { kind: 'release', host }
      : isOwn
        ? { kind: 'check', host }
        : null;
  if (pause.failure !== undefined) return canReach(pooler, self) ? { kind: 'release', host } : null;
  return isOwn ? taskInPause(pooler, pause, facts, host) : null;
}

const isHeld = (pooler: Pooler, pause: PoolerPause | undefined): boolean =>
  pause?.resumed.includes(poolerName(pooler)) === false;

export const canReach = ({ site, host }: Pooler, self: string): boolean =>
  site === self || !isLoopbackHost(host);

function taskInPause(
  pooler: Pooler,
  pause: PoolerPause,
  { ring, found }: PoolerFacts,
  host: string | null,
): PoolerTask | null {
  // This site would not hear of the end of the pause.
  if (found) return { kind: 'resume', host };
  if (pause.isOver)
    return host === null && pooler.include !== undefined ? null : { kind: 'resume', host };
  const isRecorded =
    ring?.others.every(
      ({ note }) => note?.poolers === undefined || note.poolers.pause?.serial === pause.serial,
    ) === true;
  return isRecorded && !pause.settled.includes(poolerName(pooler))
    ? { kind: 'pause', host: null }
    : null;
}

export function primaryOf(
  { ring, isOpenPrimary, host, found = null }: PoolerFacts,
  self: string,
): SiteServer | null {
  if (isOpenPrimary) return { address: self, host: host ?? self };
  const holder = ring?.holder;
  return holder?.note?.role === 'primary'
    ? { address: holder.address, host: holder.note.host ?? holder.address }
    : found;
}

/** A pooler of this site has to follow a primary of which the ring says nothing. */
export const needsSearch = (
  { poolers }: StoredPoolers,
  facts: PoolerFacts,
  self: string,
): boolean =>
  poolers.some(({ site }) => site === self) && primaryOf({ ...facts, found: null }, self) === null;

/** The host of a silent site is remembered, because its server may be the primary. */
export function knownSites(
  { sites = [] }: StoredPoolers,
  { ring, host: ownHost }: PoolerFacts,
): readonly SiteServer[] {
  if (ring === null) return sites;
  const others = ring.others.map(({ address, note }) => ({
    address,
    host: (note ?? sites.find((one) => one.address === address))?.host ?? address,
  }));
  return [{ address: ring.self.address, host: ownHost ?? ring.self.address }, ...others];
}

/** `primary`: the site to which a check has found the pooler to lead; null: that is not known any more. */
export function withRoute(
  record: StoredPoolers,
  pooler: Pooler,
  primary: string | null,
): StoredPoolers {
  const name = poolerName(pooler);
  const others = Object.entries(record.leadsTo ?? {}).filter(([one]) => one !== name);
  return {
    ...record,
    leadsTo: { ...Object.fromEntries(others), ...(primary !== null && { [name]: primary }) },
  };
}

/** For the report of a primary: the poolers that nobody has seen lead to it. A move waits for them. */
export function pendingClients({
  ring,
  server,
  poolers: own = noPoolers,
}: Pick<KeeperRound, 'ring' | 'server' | 'poolers'>): { readonly pendingClients?: string } {
  if (ring === null || (ring.token === null && server?.role !== 'primary')) return {};
  const self = ring.self.address;
  const texts = own.poolers.flatMap((pooler) => {
    const { site = self } = pooler;
    const name = poolerName(pooler);
    const record =
      site === self ? own : ring.others.find(({ address }) => address === site)?.note?.poolers;
    if (record === undefined)
      return `PgBouncer ${name} may not lead to the primary, because the keeper of its site does not report`;
    if (isHeld(pooler, own.pause)) return `PgBouncer ${name} has not been resumed`;
    return record.leadsTo === undefined || record.leadsTo[name] === self
      ? []
      : `PgBouncer ${name} is not known to lead to the primary`;
  });
  const [first] = texts;
  if (first === undefined) return {};
  return {
    pendingClients: texts.length === 1 ? first : `${first} (and ${String(texts.length - 1)} more)`,
  };
}
