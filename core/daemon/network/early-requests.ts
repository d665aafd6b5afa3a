/**
 * Keeps requests of clients that arrive before the member runs, because booth's client waits forever for the
 * answer to a lost request. Datagrams are dropped meanwhile, as the protocol tolerates that.
 */
import type { EventRecorder } from '../history/follow-log.ts';
import type { RunningMember } from '../run-member.ts';
import type { SocketListener } from './sockets.ts';

interface EarlyRequest {
  readonly connection: number;
  readonly bytes: Uint8Array;
  readonly client: string;
}

export interface EarlyRequests {
  readonly listener: SocketListener;
  /** Passes the waiting requests and all later input to the member. */
  readonly passTo: (running: RunningMember, history: EventRecorder) => void;
}

/** The TCP server limits the number of waiting requests. */
export function earlyRequests(onFailure: SocketListener['failure']): EarlyRequests {
  const early: EarlyRequest[] = [];
  const listener: SocketListener = {
    datagram: () => undefined,
    request: (connection, bytes, client) => {
      early.push({ connection, bytes, client });
    },
    failure: onFailure,
  };
  return {
    listener,
    passTo: (running, history) => {
      listener.datagram = running.receiveDatagram;
      listener.request = (connection, bytes, client) => {
        history.during(client, () => {
          running.receiveRequest(connection, bytes, client);
        });
      };
      for (const { connection, bytes, client } of early)
        listener.request(connection, bytes, client);
    },
  };
}
