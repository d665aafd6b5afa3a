/**
 * Watches the stops of a Pacemaker site for the ring. The cluster announces nothing, so its state is read every minute,
 * and every second while it stops the resources of a lost ticket.
 */
import type {
  Clock,
  ClusterPort,
  TicketCommit,
  TicketStops,
} from '../../../core/ring/member/ports.ts';
import { stopsAfterLoss, stopsIn } from '../../pacemaker/stops.ts';
import type { Report } from '../cluster-report.ts';

const CALM_MS = 60_000;
const STOPPING_MS = 1000;

interface WatchOptions {
  readonly report: Report;
  readonly clock: Pick<Clock, 'now'>;
  /** Time between two looks while resources stop. */
  readonly everyMs?: number;
}

interface Watch {
  readonly options: WatchOptions;
  /** Tickets of the ring; true: this site holds it. */
  readonly held: Map<string, boolean>;
  readonly told: Map<string, TicketStops>;
  listener: (ticket: string, stops: TicketStops) => void;
  timer: NodeJS.Timeout | null;
  /** Counts looks and changes: the answer to an older look is outdated. */
  moment: number;
}

/** The port of the cluster, which also tells of stops, and how to end that. */
export function watchStops(
  port: ClusterPort,
  options: WatchOptions,
): { readonly port: ClusterPort; readonly close: () => void } {
  const watch: Watch = {
    options,
    held: new Map(),
    told: new Map(),
    listener: () => undefined,
    timer: null,
    moment: 0,
  };
  return {
    port: {
      ...port,
      load: (tickets, done) => {
        for (const ticket of tickets) watch.held.set(ticket, watch.held.get(ticket) ?? false);
        port.load(tickets, done);
      },
      commit: (changes, done) => {
        for (const change of changes) noteCommit(watch, change);
        port.commit(changes, done);
      },
      onStops: (listener) => {
        watch.listener = listener;
        void look(watch);
      },
    },
    close: () => {
      watch.moment = Infinity;
      if (watch.timer !== null) clearTimeout(watch.timer);
    },
  };
}

/** The ring hears of a stop before it tells other members that the ticket is free. */
function noteCommit(watch: Watch, { ticket, granted }: TicketCommit): void {
  const known = watch.told.get(ticket);
  const isFlipped = (watch.held.get(ticket) ?? false) !== granted;
  watch.held.set(ticket, granted);
  if (!isFlipped || known === undefined) return;
  watch.moment += 1;
  const { longestMs, isIdle } = known;
  const calm = { longestMs, isIdle };
  tell(watch, ticket, granted ? calm : stopsAfterLoss(calm, watch.options.clock.now()));
  lookLater(watch);
}

async function look(watch: Watch): Promise<void> {
  const { held, told, options } = watch;
  const mine = (watch.moment += 1);
  const urgent = stoppingNow(watch);
  const reports = await options.report(urgent.length > 0 ? urgent : [...held.keys()]);
  if (mine !== watch.moment) return;
  for (const [ticket, seen] of reports) {
    const now = { now: options.clock.now(), isHeld: held.get(ticket) === true };
    // The cluster may not answer at the moment.
    if (seen.longestStopMs !== undefined)
      tell(watch, ticket, stopsIn(seen, told.get(ticket) ?? null, now));
  }
  lookLater(watch);
}

function tell({ told, listener }: Watch, ticket: string, stops: TicketStops): void {
  if (JSON.stringify(told.get(ticket)) === JSON.stringify(stops)) return;
  told.set(ticket, stops);
  // Never from within a call of the port.
  setImmediate(() => {
    listener(ticket, stops);
  });
}

const stoppingNow = ({ told }: Watch): readonly string[] =>
  [...told].flatMap(([ticket, { stopping }]) => (stopping === undefined ? [] : ticket));

function lookLater(watch: Watch): void {
  if (watch.timer !== null) clearTimeout(watch.timer);
  const isUrgent = stoppingNow(watch).length > 0;
  const afterMs = isUrgent ? (watch.options.everyMs ?? STOPPING_MS) : CALM_MS;
  watch.timer = setTimeout(() => void look(watch), afterMs);
  watch.timer.unref();
}
