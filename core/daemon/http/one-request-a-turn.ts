/**
 * Answers one request per connection at a time, and lets other work run in between. Otherwise Node answers all pipelined requests
 * of a client in one go, and the embedded cluster has to wait for that.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { apiLimits } from './limits.ts';

type Waiting = readonly [IncomingMessage, ServerResponse];

/** Answers the requests of a connection one by one; closes it if its client sends too many ahead. */
export function inTurns(listener: RequestListener): RequestListener {
  /** Waiting requests, for each connection with a request under way. */
  const queues = new WeakMap<Socket, Waiting[]>();
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    const { socket } = request;
    response.once('close', () => setImmediate(answerNext, socket));
    listener(request, response);
  };
  const answerNext = (socket: Socket): void => {
    const next = queues.get(socket)?.shift();
    // A request whose answer can no longer be sent is not started.
    if (next === undefined || !socket.writable) queues.delete(socket);
    else answer(...next);
  };
  return (request, response) => {
    const { socket } = request;
    const queue = queues.get(socket);
    if (queue === undefined) {
      queues.set(socket, []);
      answer(request, response);
    } else if (queue.length < (hasBody(request) ? 1 : apiLimits.aheadMax)) {
      queue.push([request, response]);
    } else socket.destroy();
  };
}

/** Whether a body follows the headers. */
export const hasBody = ({ headers }: IncomingMessage): boolean =>
  'content-length' in headers || 'transfer-encoding' in headers;
