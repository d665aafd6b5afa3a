/**
 * Works out what a member knows at its start on a Pacemaker site, where the daemon may have run on another
 * host before. Each host has its own journal, but the cluster has the newest state of the tickets (R7, R8).
 */
import { after, type Instant } from '../../base/instant.ts';
import type { TicketConfig } from '../config/model.ts';
import { countedAnew, initialDurable, type DurableTicket } from '../ticket/state.ts';
import { listProblem } from './member-list.ts';
import type { MemberSetup, Moment, Recollection } from './model.ts';
import type { ClusterTicket } from './ports.ts';

/** Allows for clocks that differ between the hosts of the site, and for a lease end in whole seconds. */
const CLOCKS_APART_MS = 2000;

/**
 * For a daemon that was not the last one to run for this member. Its journal is out of date: the votes and
 * promises still bind, but the holder is unknown. The cluster knows the lease, with its end as wall-clock time.
 */
export function recollectElsewhere(
  recollection: Recollection,
  { config, self }: Pick<MemberSetup, 'config' | 'self'>,
  moment: Moment,
): Recollection {
  const tickets = config.tickets.map((ticket): [string, DurableTicket] => {
    const remembered = recollection.tickets.get(ticket.name) ?? initialDurable;
    const known = recollection.isSameBoot ? remembered : countedAnew(remembered, moment.now);
    const stored = recollection.cluster?.get(ticket.name) ?? null;
    const forgotten: DurableTicket = {
      ...known,
      holder: { kind: 'unknown' },
      lease: null,
      // Another host has run the ticket since: an old freeze here must not take it away.
      frozen: null,
    };
    const until = storedLeaseEnd(stored, ticket, moment);
    if (stored === null || until === null || stored.owner !== self.id) {
      return [ticket.name, forgotten];
    }
    const term = Math.max(stored.term ?? 0, known.term);
    const spanMs = until - moment.now;
    return [
      ticket.name,
      {
        ...forgotten,
        term,
        holder: { kind: 'member', id: self.id, term, isReleased: false },
        lease: { term, since: stored.term ?? term, stopMs: 0, until },
        promise: { to: self.id, term, until, spanMs },
      },
    ];
  });
  // The members may have changed more than once since this host ran the daemon: then the ring tells who they are.
  const { lists } = recollection;
  const isListOld = lists !== null && listProblem(lists, config.members) !== null;
  return {
    ...recollection,
    tickets: new Map(tickets),
    isSameBoot: true,
    isMemoryComplete: false,
    lists: isListOld ? null : lists,
  };
}

/** null: the cluster has no lease, or it has expired. */
function storedLeaseEnd(
  stored: ClusterTicket | null,
  { expireMs, mode }: TicketConfig,
  { now, epochMs }: Moment,
): Instant | null {
  if (stored?.granted !== true || stored.expiresEpochSecs === null || mode === 'manual')
    return null;
  const leftMs = Math.min(stored.expiresEpochSecs * 1000 - epochMs, expireMs) - CLOCKS_APART_MS;
  return leftMs > 0 ? after(now, leftMs) : null;
}
