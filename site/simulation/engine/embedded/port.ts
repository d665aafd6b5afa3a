/**
 * The port through which the ring reaches the embedded cluster. The faults `slow-commits` and `failing-commits` strike here,
 * in front of the cluster and for each ticket separately, because the ring must tolerate that of every cluster. Renewals
 * go to the guard directly.
 */
import type { Instant } from '../../../../core/base/instant.ts';
import { isRenewalOf } from '../../../../core/base/newest-lease.ts';
import { err, ok, problem } from '../../../../core/base/problem.ts';
import type {
  ClusterPort,
  CommitOutcome,
  TicketCommit,
} from '../../../../core/ring/member/ports.ts';
import { refusalWhenLate, renewed } from '../../../embedded/store-tickets.ts';
import { storedTickets } from '../../../embedded/stored-tickets.ts';
import type { Due } from '../events.ts';
import type { ClusterDaemon, ClusterScene } from '../site-cluster.ts';
import type { EmbeddedRun } from './daemon-run.ts';

export interface PortScene extends Pick<ClusterScene, 'time' | 'health' | 'isIdle'> {
  /** The last request of each ticket; later requests wait for it. */
  readonly lastRequests: Map<string, Due>;
  /** The plan gives the stops no time. The ring then sees 0 ms in place of the shortest timeouts of a CIB. */
  readonly isInstant: () => boolean;
  /** The change has taken effect in the cluster. */
  readonly onStored: (change: TicketCommit) => void;
}

/** A demote and a stop with the shortest timeout that a CIB can have. */
const INSTANT_MS = 2;

const down = problem('cluster-not-running', 'the cluster is down');

export function embeddedPort(
  scene: PortScene,
  daemon: ClusterDaemon,
  run: EmbeddedRun,
): ClusterPort {
  const { time, health, lastRequests, isIdle } = scene;
  const inTurn = (ticket: string, call: () => void): void => {
    const freeAtMs = lastRequests.get(ticket)?.atMs ?? 0;
    const atMs = Math.max(freeAtMs, time.nowMs() + health(ticket).commitMs);
    lastRequests.set(
      ticket,
      time.at(atMs, () => {
        daemon.reply(() => run.onMainThread(call));
      }),
    );
  };
  const follow = (tickets: readonly string[]): void => {
    run.give({ kind: 'watch', tickets });
  };
  return {
    load: (tickets, done) => {
      follow(tickets);
      const first = tickets[0] ?? '';
      time.after(health(first).commitMs, () => {
        const isDown = health(first).failure !== 'none';
        daemon.reply(() => {
          done(isDown ? err(down) : ok(storedTickets(run.state().cib, tickets)));
        });
      });
    },
    follow,
    commit: (changes, done) => {
      for (const change of changes)
        inTurn(change.ticket, () => {
          commit({ ...scene, now: daemon.clock.now() }, run, change, done);
        });
    },
    setAttribute: (change, done) => {
      inTurn(change.ticket, () => {
        if (health(change.ticket).failure !== 'none') return done(down);
        run.setAttribute(change, (failure) => {
          run.later(() => {
            done(failure);
          });
        });
      });
    },
    onChange: (listener) => {
      run.listeners.change = listener;
    },
    renew: (change) => renew(scene, run, change),
    noteSuccessors: (tickets) => run.give({ kind: 'successors', tickets }),
    onGivingUp: (listener) => {
      run.listeners.givingUp = listener;
    },
    onStops: (listener) => {
      const { listeners } = run;
      listeners.stops = (ticket, stops) => {
        listener(ticket, { ...stops, isIdle, longestMs: scene.isInstant() ? 0 : stops.longestMs });
      };
      const { byTicket } = run.state().reportedStops;
      run.later(() => {
        for (const [ticket, stops] of byTicket) listeners.stops(ticket, stops);
      });
    },
  };
}

function renew(scene: PortScene, run: EmbeddedRun, change: TicketCommit): void {
  const { grants, cib, disk } = run.state();
  const grant = grants.get(change.ticket);
  // Without a grant of this daemon, the guard still has that of the last one.
  const isInEffect =
    grant === undefined
      ? cib.tickets.get(change.ticket)?.isGranted === true
      : isRenewalOf(grant, change) && grant.revision <= disk.writtenRevision;
  if (isInEffect) scene.onStored(change);
  run.renew(asDeclared(scene, change));
}

const asDeclared = ({ isInstant }: PortScene, change: TicketCommit): TicketCommit =>
  change.declaredStopMs === 0 && isInstant() ? { ...change, declaredStopMs: INSTANT_MS } : change;

function commit(
  scene: PortScene & { readonly now: Instant },
  run: EmbeddedRun,
  change: TicketCommit,
  done: (all: readonly CommitOutcome[]) => void,
): void {
  const { health } = scene;
  const onStored = (): void => scene.onStored(renewed(run.state(), change));
  const isGranted = (ticket: string): boolean =>
    run.state().cib.tickets.get(ticket)?.isGranted === true;
  const { ticket, granted } = change;
  const { failure } = health(ticket);
  if (failure === 'before') return done([{ ticket, failure: down }]);
  // A new grant takes effect when it is on disk, everything else at once.
  const isNew = granted && !isGranted(ticket);
  if (!isNew && refusalWhenLate(run.state(), change, scene.now) === null) onStored();
  run.commit(asDeclared(scene, change), (outcomes) => {
    if (isNew && isGranted(ticket) && outcomes.every((one) => one.failure === null)) onStored();
    run.later(() => {
      done(failure === 'after' ? [{ ticket, failure: down }] : outcomes);
    });
  });
}
