/**
 * The data of one member: its tickets, peers and clients. The tables and the records of peers change
 * in place. The state of a ticket is immutable, and is replaced as a whole.
 */
import { assert } from '../../base/assert.ts';
import type { Instant } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import type { Random } from '../../base/random.ts';
import type { RingConfig, RingMember, TicketConfig } from '../config/model.ts';
import { type DurableTicket, type TicketState, initialState } from '../ticket/state.ts';
import type { StoredAhead } from '../ticket/store-ahead.ts';
import type { AuthKey } from '../wire/authentication.ts';
import { type FreshnessMemory, emptyFreshness } from '../wire/replay-protection.ts';
import type { RefusalReason, SenderInfo } from '../wire/message.ts';
import type { Headroom } from './headroom.ts';
import type { KeeperReport } from './keeper-report.ts';
import type { Replica } from './replica.ts';
import type { GeoAttribute } from './geo-attributes.ts';
import { COMMIT_MARGIN_MS_INITIAL } from './commit-margin.ts';
import {
  UNSURE_LIST,
  countedFrom,
  listsAfter,
  type Counted,
  type ListProgress,
  type MemberLists,
} from './member-list.ts';
import { type Peer, newPeer } from './peer.ts';
import type { ClusterTicket, TicketStops } from './ports.ts';

export interface MemberSetup {
  readonly config: RingConfig;
  readonly self: RingMember;
  /** null: the ring runs without authentication. */
  readonly key: AuthKey | null;
  /** Only the hosts of this site have it. Absent or null: the ring's key is enough for all requests. */
  readonly siteKey?: () => AuthKey | null;
  readonly random: Random;
  /** `YYYY-MM-DD HH:MM:SS` in this host's local time. */
  readonly formatTime: (epochMs: number) => string;
  /** When this daemon began to accept requests; absent: at the start of the member. */
  readonly servesSince?: Instant;
  /** A key that was replaced before this start, and is still accepted. */
  readonly formerKey?: FormerKey | null;
  /** What an earlier run has measured. */
  readonly revokeCostMs?: number | null;
}

/** The last key, and until when it is accepted. */
export interface FormerKey {
  readonly key: AuthKey;
  readonly until: Instant;
}

/** The two clocks at the moment of an input. */
export interface Moment {
  readonly now: Instant;
  readonly epochMs: number;
}

/** What the daemon knows of its tickets when it starts. */
export interface Recollection {
  /** The last journal entry of each ticket. */
  readonly tickets: ReadonlyMap<string, DurableTicket>;
  readonly isSameBoot: boolean;
  /** False: part of the journal was lost (R7). */
  readonly isMemoryComplete: boolean;
  /** Tickets of which nothing that binds this member was lost even so; absent: none. */
  readonly provenTickets?: ReadonlySet<string>;
  /** Number of the last start that the journal remembers; 0: none. */
  readonly lastStart: number;
  /** Whom this member counted on; null: not known, from release 0.1.0-first or without a journal. */
  readonly lists: MemberLists | null;
  /** The state of the tickets in the cluster; null: it could not be read. */
  readonly cluster: ReadonlyMap<string, ClusterTicket> | null;
}

export interface TicketSlot {
  readonly config: TicketConfig;
  state: TicketState;
  /** Absent or empty: the journal has no promise beyond those of `state`. */
  storedAhead?: StoredAhead;
  /** Absent: this site has not renewed a lease. */
  headroom?: Headroom | undefined;
  renewedEpochMs?: number;
  /** Why this site last stopped the service without a request; absent: it has not. */
  release?: { readonly why: string; readonly epochMs: number; readonly renewedEpochMs?: number };
  wakeAt: Instant | null;
  readonly attributes: Map<string, GeoAttribute>;
  /** By site: what an agent here has said about its copy of the data. */
  readonly replicas: Map<MemberId, Replica>;
  /** The last report of the keeper at this site; absent: there has been none. */
  keeper?: { readonly report: KeeperReport; readonly at: Instant };
  /** The last request of a keeper of a release before 0.9.0, which cannot use the site's key. */
  earlierKeeper?: { readonly address: string; readonly at: Instant };
  /** The lease, by its `since`, for which an operator has overruled the keeper's objection to this host. */
  forcedLease?: number;
  /** The term for which an operator has accepted a copy that may lack writes. It counts until the keeper reports a primary. */
  waivedTerm?: number;
}

/** A grant or revoke without outcome yet. It stays when the client closes its connection (R17). */
export interface PendingRequest {
  readonly connection: number;
  readonly ticket: string;
}

export interface Member {
  /** A reload of booth.conf replaces `setup` and `tickets`: read them again in each function, never keep them. */
  setup: MemberSetup;
  tickets: ReadonlyMap<string, TicketSlot>;
  /** No ticket has an earlier `wakeAt`. Only an alarm moves it on, because that takes a look at all tickets. */
  firstWakeAt: Instant | null;
  /** Records of tickets that were removed from booth.conf, oldest first. */
  readonly retired: Map<string, DurableTicket>;
  /** The last key, while the ring changes to a new one. */
  formerKey: FormerKey | null;
  /** The key of each waiting client: its answer must be signed with the same one. */
  readonly clientKeys: Map<number, AuthKey>;
  /** By id: the members of booth.conf, and those that still count until a change of them has ended. */
  readonly peers: Map<MemberId, Peer>;
  /** Whom this member counts on (R18), and what follows from that. */
  lists: MemberLists;
  counted: Counted;
  /** null: no change of the members is under way. */
  listProgress: ListProgress | null;
  /** The journal has `lists` on disk. */
  areListsStored: boolean;
  readonly requests: Map<number, PendingRequest>;
  /** Refused messages without a known sender. */
  readonly strangers: Map<RefusalReason, number>;
  /** Refused requests by address and reason, for the log. */
  readonly refusedClients: Map<string, number>;
  /** Why the journal cannot be written; null: it can (R3). */
  journalFailure: string | null;
  commitMarginMs: number;
  /** How long the cluster here needs to revoke one of many tickets; null: not measured in this run. */
  revokeCostMs: number | null;
  /** What the cluster here says about the stops of each ticket. */
  readonly stops: Map<string, TicketStops>;
  /** False: no cluster reports stops here, so nothing runs under any ticket. */
  hasCluster: boolean;
  /** See `ClusterPort.renew`. */
  isGuarded: boolean;
  /** How long the latest writes to the journal took. */
  readonly flushesMs: number[];
  /** Why the health checks of this host let it take no ticket; null: they do, or there are none. */
  unfit: string | null;
  /** The cluster is embedded, and the main thread does not run it at the moment (`ticket/busy-site.ts`). */
  isBusy: boolean;
  /** Tickets for which this site lets others stand for election first. */
  yielded: ReadonlySet<string>;
  /** What this member shows of itself in each message. */
  senderInfo: SenderInfo;
  nextRequest: number;
  /** Replay memory of all clients together. */
  readonly clientFreshness: FreshnessMemory;
  /** Requests sent before it are refused, because they could be replays; null: not started. */
  servesSince: Instant | null;
}

/** A ticket that has not started yet. */
export const newSlot = (config: TicketConfig): TicketSlot => ({
  config,
  state: initialState,
  wakeAt: null,
  attributes: new Map(),
  replicas: new Map(),
});

/** `known`: whom this member counted on before it started. */
export function createMember(setup: MemberSetup, known: MemberLists | null = null): Member {
  const { config, self } = setup;
  assert(
    config.members.some(({ id }) => id === self.id),
    'this member is in its own configuration',
  );
  const lists = listsAfter(known, config.members);
  const counted = countedFrom(lists);
  const peers = counted.members.filter((member) => member.id !== self.id);
  return {
    setup,
    tickets: new Map(config.tickets.map((ticket) => [ticket.name, newSlot(ticket)])),
    firstWakeAt: null,
    retired: new Map(),
    formerKey: setup.formerKey ?? null,
    clientKeys: new Map(),
    peers: new Map(peers.map((peer) => [peer.id, newPeer(peer)])),
    lists,
    counted,
    listProgress: null,
    areListsStored: false,
    requests: new Map(),
    strangers: new Map(),
    refusedClients: new Map(),
    journalFailure: null,
    commitMarginMs: COMMIT_MARGIN_MS_INITIAL,
    revokeCostMs: null,
    stops: new Map(),
    hasCluster: false,
    isGuarded: false,
    flushesMs: [],
    unfit: null,
    isBusy: false,
    yielded: new Set(),
    senderInfo: { list: UNSURE_LIST, otherList: 0, start: 0, run: 0 },
    nextRequest: 1,
    clientFreshness: emptyFreshness(),
    servesSince: null,
  };
}
