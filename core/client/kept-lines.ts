/** Reuses connections for the requests that members send each other all the time: reports, and notices of a change. */
import type { MemberId } from '../base/address.ts';
import type { Problem } from '../base/problem.ts';
import type { RingMember } from '../ring/config/model.ts';
import { openLine, type Line, tcpDial } from './tcp-dial.ts';

/** Longer than the time between two reports, and shorter than the time for which a server waits. */
const IDLE_MS = 15_000;
/** Requests that overlap, as during a move, need a connection each. The surplus ones then stay idle, and expire. */
const IDLE_MAX = 3;

/** Only these have a single answer, and may be sent twice. */
const REPEATABLE: ReadonlySet<string> = new Set([
  'report',
  'report-changed',
  'name-user',
  'expect-move',
]);

/** The connection has ended since its last use: the member has restarted, or its release closes after each answer. */
const isStale = ({ code }: Problem): boolean =>
  code === 'closed-early' || code === 'connection-lost';

/** Returns a function like `tcpDial`, whose dials share their connections. An idle one does not keep the process alive. */
export function keptLines(): typeof tcpDial {
  const idle = new Map<Line, { readonly to: MemberId; readonly timer: NodeJS.Timeout }>();
  const idleTo = ({ id }: RingMember): Line[] =>
    [...idle].flatMap(([line, { to }]) => (to === id ? line : []));
  const forget = (line: Line): void => {
    clearTimeout(idle.get(line)?.timer);
    idle.delete(line);
  };
  const open = (to: RingMember): Line => {
    const line = openLine(to);
    line.socket.once('close', () => forget(line));
    return line;
  };
  const keep = (line: Line, to: RingMember): void => {
    const { socket } = line;
    if (socket.destroyed || idleTo(to).length >= IDLE_MAX) return void socket.destroy();
    socket.unref();
    idle.set(line, { to: to.id, timer: setTimeout(() => socket.destroy(), IDLE_MS).unref() });
  };
  return (key, leadMs = 0) =>
    (to, request) => {
      if (!REPEATABLE.has(request.command)) return tcpDial(key, leadMs)(to, request);
      const how = { key, leadMs, keepsOpen: true };
      const reused = idleTo(to).at(-1);
      let line = reused ?? open(to);
      forget(line);
      const first = line.ask(request, how);
      let state: 'asking' | 'answered' | 'closed' = 'asking';
      return {
        next: async (silenceMs) => {
          const endsAtMs = performance.now() + silenceMs;
          let answer = await first(silenceMs);
          if (!answer.ok && line === reused && isStale(answer.error) && state === 'asking') {
            line.socket.destroy();
            line = open(to);
            answer = await line.ask(
              request,
              how,
            )(Math.max(1, Math.ceil(endsAtMs - performance.now())));
          }
          if (answer.ok && state === 'asking') state = 'answered';
          return answer;
        },
        close: () => {
          if (state === 'answered') keep(line, to);
          else if (state === 'asking') line.socket.destroy();
          state = 'closed';
        },
      };
    };
}
