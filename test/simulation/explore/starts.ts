/** What a daemon remembers after each kind of start. The service is not affected: it may run on another node. */
import type { Instant } from '../../../core/base/instant.ts';
import { listsAfter } from '../../../core/ring/member/member-list.ts';
import type { Recollection } from '../../../core/ring/member/model.ts';
import type { ClusterTicket } from '../../../core/ring/member/ports.ts';
import {
  type SiteMemory,
  recollectElsewhere,
} from '../../../core/ring/member/start-on-another-node.ts';
import type { StartInput } from '../../../core/ring/ticket/input.ts';
import {
  type DurableTicket,
  type TicketState,
  durableOf,
} from '../../../core/ring/ticket/state.ts';
import { MEMBERS, type Name, RING, TICKET } from './bounds.ts';
import { type Cluster, stopsOf } from './cluster.ts';

export type StartKind =
  'restart' | 'slow-look' | 'reboot' | 'lost-journal' | 'node-move' | 'node-crash';

interface Before {
  readonly name: Name;
  readonly now: Instant;
  readonly startedAt: Instant | null;
  readonly ticket: TicketState;
  readonly journal: DurableTicket | null;
  readonly cluster: Cluster | null;
}

export function startInput(before: Before, how: StartKind): StartInput {
  const { journal, cluster } = before;
  if ((how === 'node-move' || how === 'node-crash') && cluster !== null)
    return onOtherNode(before, cluster, how === 'node-move');
  return {
    kind: 'start',
    durable: how === 'lost-journal' ? null : journal,
    isMemoryComplete: how !== 'lost-journal',
    isSameBoot: how === 'restart' || how === 'slow-look',
    cluster: cluster?.stored ?? null,
  };
}

/** The wall clock at every start, so that the rounding to seconds does not depend on the time. */
const EPOCH_MS = Date.UTC(2026, 10, 20);

/** The node has no journal. `hasStopped`: the last daemon did not crash, so it has left its memory in the cluster. */
function onOtherNode(before: Before, cluster: Cluster, hasStopped: boolean): StartInput {
  const { name, now, startedAt, ticket } = before;
  const { granted, owner, term, leaseUntil, stopAt } = cluster.stored;
  const moment = { now, epochMs: EPOCH_MS };
  const epochOf = (at: Instant): number => EPOCH_MS + at - now;
  const stored: ClusterTicket = {
    granted,
    owner,
    term,
    standby: false,
    expiresEpochSecs: Math.round(epochOf(leaseUntil ?? now) / 1000),
    ...(stopAt === null ? {} : { stopAtEpochMs: Math.floor(epochOf(stopAt) / 1000) * 1000 }),
    attributes: new Map(),
  };
  const empty: Recollection = {
    tickets: new Map(),
    isSameBoot: false,
    isMemoryComplete: false,
    lastStart: 0,
    lists: null,
    cluster: new Map([[TICKET.name, stored]]),
  };
  const hasSharedCopies = ticket.copies !== undefined && ticket.promise?.to === MEMBERS[name].id;
  const memory: SiteMemory = {
    tickets: new Map(hasStopped || hasSharedCopies ? [[TICKET.name, durableOf(ticket)]] : []),
    lists: listsAfter(null, RING.members),
    lastStart: 1,
    startedEpochMs: startedAt === null ? 0 : epochOf(startedAt),
    stopped: hasStopped ? moment : null,
  };
  const stops = new Map(granted ? [[TICKET.name, stopsOf(cluster, now)]] : []);
  const site = { config: RING, self: MEMBERS[name], memory, stops };
  const recalled = recollectElsewhere(empty, site, moment);
  return {
    kind: 'start',
    durable: recalled.tickets.get(TICKET.name) ?? null,
    isSameBoot: recalled.isSameBoot,
    isMemoryComplete:
      recalled.isMemoryComplete || recalled.provenTickets?.has(TICKET.name) === true,
    cluster: stored,
  };
}
