/** TCP between the simulated daemons. A segment is repeated until it arrives, and the answers of a connection keep their order. */
import { assert } from '../../../core/base/assert.ts';
import { err, ok, problem, type Problem, type Result } from '../../../core/base/problem.ts';
import { silence, type Dial } from '../../../core/client/dial.ts';
import type { Defer } from '../../../core/ring/member/ports.ts';
import type { ClientAnswer, ClientRequest } from '../../../core/ring/wire/message.ts';
import type { DaemonScene } from '../../../site/simulation/engine/daemon-ports.ts';
import type { Host } from '../../../site/simulation/engine/host.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { Asked } from '../../../site/simulation/observation.ts';
import { createClients } from '../clients.ts';

interface Connection {
  readonly answer: (answer: ClientAnswer | null, isFinal: boolean) => void;
}

const RETRANSMIT_MS = 200;

/** Returns how a daemon dials. Checkers see its grants and revokes like those of an operator, when they arrive. */
export function createConnections(ring: Ring): (scene: DaemonScene, defer: Defer) => Dial {
  const open = new Map<number, Connection>();
  const clients = createClients(ring, ({ connection, answer, isFinal }) => {
    open.get(connection)?.answer(answer, isFinal);
    if (isFinal) open.delete(connection);
  });
  return ({ host }, defer) =>
    (member, request) => {
      const server = [...ring.hosts.values()].find((one) => one.member.id === member.id);
      assert(server !== undefined, 'every member has a host');
      const { run } = host;
      const inbox = createInbox(defer);
      const isOpen = () => inbox.isOpen() && host.run === run;
      const carry = (from: Host, to: Host, arrive: () => void): void => {
        if (from === to) return void ring.time.after(0, arrive);
        let hasArrived = false;
        const attempt = (waitMs: number): void => {
          if (hasArrived || !isOpen()) return;
          ring.links.carry(from.name, to.name, () => {
            if (hasArrived || to.isSuspended) return;
            hasArrived = true;
            arrive();
          });
          ring.time.after(waitMs, () => attempt(2 * waitMs));
        };
        attempt(RETRANSMIT_MS + 2 * ring.options.latencyMs);
      };
      const reply = (answer: Result<ClientAnswer, Problem>): void => {
        const put = inbox.expect();
        carry(server, host, () => {
          if (answer.ok && request.command === 'report' && isOpen())
            ring.observe({ kind: 'reported', host: host.name, from: server.name });
          put(answer);
        });
      };
      const refuse = (): void => reply(err(problem('no-connection', 'no daemon listens')));
      const deliver = (): void => {
        const client = clients.send(server.name, request, host);
        if (client === null) return refuse();
        const asked = askedIn(request, server.name, client.connection, host.name);
        const askedAtMs = ring.time.nowMs();
        const serverRun = server.run;
        if (asked !== null) ring.observe({ kind: 'asked', ...asked });
        open.set(client.connection, {
          answer: (answer, isFinal) => {
            if (asked !== null && answer?.form !== 'text')
              ring.observe({
                kind: 'answered',
                ...asked,
                askedAtMs,
                result: answer?.result ?? null,
                isFinal,
                isHeard: isOpen(),
              });
            if (answer === null) refuse();
            else reply(ok(answer));
          },
        });
        const resetAtEnd = (): void => {
          if (!isOpen() || !open.has(client.connection)) return;
          if (server.run === serverRun) ring.time.after(1000, resetAtEnd);
          else refuse();
        };
        ring.time.after(1000, resetAtEnd);
      };
      carry(host, server, () =>
        server.running === null
          ? refuse()
          : carry(server, host, () => carry(host, server, deliver)),
      );
      return inbox;
    };
}

function askedIn(
  request: ClientRequest,
  host: string,
  connection: number,
  movedBy: string,
): Asked | null {
  if (!('options' in request)) return null;
  return {
    host,
    ticket: request.ticket,
    verb: request.command === 'grant' ? 'grant' : 'revoke',
    isForced: request.options.isImmediate,
    movedBy,
    request: connection,
  };
}

function createInbox(defer: Defer) {
  type Answer = Result<ClientAnswer, Problem>;
  const slots: { answer?: Answer }[] = [];
  let reader: ((answer: Answer) => void) | null = null;
  let isOpen = true;
  const read = (): void => {
    const answer = slots[0]?.answer;
    if (answer === undefined || reader === null) return;
    slots.shift();
    reader(answer);
    reader = null;
  };
  return {
    isOpen: () => isOpen,
    close: () => void (isOpen = false),
    expect: () => {
      const slot: { answer?: Answer } = {};
      slots.push(slot);
      return (answer: Answer) => {
        slot.answer = answer;
        defer(0, read);
      };
    },
    next: (silenceMs: number) =>
      new Promise<Answer>((resolve) => {
        reader = resolve;
        read();
        defer(silenceMs, () => resolve(err(problem(silence, 'no answer in time'))));
      }),
  };
}
