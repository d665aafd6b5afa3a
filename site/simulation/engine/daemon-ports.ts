/** The ports through which a simulated daemon reaches its clock, network, journal, cluster and handlers. */
import { instantOf } from '../../../core/base/instant.ts';
import type { DurableJournal } from '../../../core/daemon/journal/journal.ts';
import { withoutHangs } from '../../../core/daemon/journal/journal-hang.ts';
import {
  BUSY_AFTER_MS,
  type Clock,
  type ClusterPort,
  type Handlers,
  type Journal,
  type Log,
  type MemberPorts,
} from '../../../core/ring/member/ports.ts';
import { HEALTHY_HANDLER_MS, busySinceMs, worst } from './ailments.ts';
import type { Due } from './events.ts';
import { ROUNDING_MS, bootMs, momentOf, wallMs } from './host-clock.ts';
import { type Host, reach } from './host.ts';
import type { Ring } from './ring.ts';
import { stream } from './streams.ts';

export interface DaemonScene {
  readonly ring: Ring;
  readonly host: Host;
  /** Runs code of the daemon. An exception crashes the daemon. */
  readonly guard: (call: () => void) => void;
}

/** Schedules a call in the current run of the daemon. The call is dropped if that run ends first. */
export function later({ ring, host, guard }: DaemonScene, afterMs: number, call: () => void): Due {
  const { run } = host;
  return ring.time.after(afterMs, () => {
    reach(host, run, () => {
      guard(call);
    });
  });
}

export const logOf = ({ ring, host: { name } }: DaemonScene): Log => ({
  write: (event) => {
    ring.observe({ kind: 'logged', host: name, event });
  },
});

export function portsOf(
  scene: DaemonScene,
  { journal, port }: { readonly journal: DurableJournal; readonly port: ClusterPort | null },
): MemberPorts {
  const { ring, host } = scene;
  const { run, name } = host;
  return {
    clock: clockOf(scene),
    isBusy: () => ring.time.nowMs() - busySinceMs(host) >= BUSY_AFTER_MS,
    random: stream(ring.options.seed, `ports ${name} ${String(run)}`),
    datagrams: {
      send: (to, bytes) => {
        if (host.run === run) ring.links.send(name, to.id, bytes);
      },
    },
    clients: {
      answer: (connection, bytes, isFinal) => {
        if (host.run === run) ring.onAnswer(name, connection, bytes, isFinal);
      },
    },
    journal: withoutHangs(journalOf(scene, journal), (afterMs, call) => {
      later(scene, afterMs, call);
    }),
    cluster: port === null ? null : observedPort(scene, port),
    handlers: handlersOf(scene),
    log: logOf(scene),
  };
}

/** Shows the moment at which the daemon decides on a start, which a slow cluster carries out later. */
function observedPort({ ring, host: { name } }: DaemonScene, port: ClusterPort): ClusterPort {
  const granted = new Set<string>();
  return {
    ...port,
    commit: (changes, done) => {
      for (const { ticket, term, granted: isGranted } of changes) {
        if (isGranted && !granted.has(ticket))
          ring.observe({ kind: 'granting', host: name, ticket, term });
        if (isGranted) granted.add(ticket);
        else granted.delete(ticket);
      }
      port.commit(changes, done);
    },
  };
}

/** Guards `done`, because the journal calls it where an exception would be lost. */
function journalOf({ ring, host, guard }: DaemonScene, journal: DurableJournal): Journal {
  const { run } = host;
  return {
    append: (entries, done) => {
      ring.isSettling = true;
      journal.append(entries, (failure) => {
        if (host.run !== run) return;
        guard(() => {
          done(failure);
        });
      });
    },
  };
}

/** Keeps one scheduled wake-up, and moves it only when the alarm is set to an earlier time. */
export function clockOf(scene: DaemonScene): Clock {
  const { ring, host } = scene;
  const { time } = ring;
  const { run } = host;
  let wanted: { readonly atMs: () => number; readonly call: () => void } | null = null;
  let planned: Due | null = null;
  const plan = (): void => {
    if (wanted === null || host.run !== run) return;
    const atMs = wanted.atMs() + ROUNDING_MS;
    if (planned !== null && planned.atMs <= atMs) return;
    if (planned !== null) time.cancel(planned);
    planned = later(scene, atMs - time.nowMs(), () => {
      planned = null;
      if (wanted === null) return;
      if (wanted.atMs() + ROUNDING_MS > time.nowMs()) return plan();
      const { call } = wanted;
      wanted = null;
      call();
    });
  };
  host.clock.planners.add(plan);
  return {
    now: () => instantOf(bootMs(host, time.nowMs())),
    epochMs: () => wallMs(host, time.nowMs()),
    setAlarm: (at, call) => {
      wanted = at === null ? null : { atMs: momentOf(host, at), call };
      plan();
    },
  };
}

function handlersOf(scene: DaemonScene): Handlers {
  const { ring, host } = scene;
  const stops = new Map<string, () => void>();
  return {
    start: ({ ticket }, done) => {
      const code = worst(host, 'handlerCode', 0);
      const tookMs = worst(host, 'handlerMs', HEALTHY_HANDLER_MS);
      const due = later(scene, tookMs, () => {
        stops.delete(ticket);
        done({ code, detail: `exit code ${String(code)}` });
      });
      stops.set(ticket, () => {
        ring.time.cancel(due);
        stops.delete(ticket);
        later(scene, 1, () => {
          done({ code: null, detail: 'ended by a signal' });
        });
      });
    },
    stop: (ticket) => {
      stops.get(ticket)?.();
    },
  };
}
