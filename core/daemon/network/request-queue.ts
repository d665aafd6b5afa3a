/**
 * Passes the requests of clients to the member, one in each turn of the event loop, so that datagrams and alarms never wait for
 * more than one. Requests that arrive before the member runs are kept, because booth's client waits forever for the
 * answer to a lost request. Datagrams are dropped meanwhile, as the protocol tolerates that.
 */
import type { SocketListener } from './sockets.ts';

type Receiver = Pick<SocketListener, 'datagram' | 'request'>;

export interface RequestQueue {
  readonly listener: SocketListener;
  /** Passes the waiting requests and all later input to the member. */
  readonly passTo: (receiver: Receiver) => void;
}

/** The TCP server limits the number of waiting requests. */
export function requestQueue(failure: SocketListener['failure']): RequestQueue {
  const waiting: Parameters<Receiver['request']>[] = [];
  let receiver: Receiver | null = null;
  const passNext = (): void => {
    const [next] = waiting;
    if (receiver === null || next === undefined) return;
    receiver.request(...next);
    setImmediate(() => {
      waiting.shift();
      passNext();
    });
  };
  return {
    listener: {
      datagram: (bytes, source) => receiver?.datagram(bytes, source),
      request: (...request) => {
        if (waiting.push(request) === 1) passNext();
      },
      failure,
    },
    passTo: (given) => {
      receiver = given;
      passNext();
    },
  };
}
