/** Interface by which clients reach a member: one request, then answers until either side closes. */
import type { Problem, Result } from '../base/problem.ts';
import type { RingMember } from '../ring/config/model.ts';
import type { ClientAnswer, ClientRequest } from '../ring/wire/message.ts';

/** A connection with one request on it. */
export interface Conversation {
  /**
   * The next authentic answer, or why there is none: no connection, no answer within `silenceMs`,
   * connection closed, or an invalid answer. After a failure no more answers come.
   */
  next(silenceMs: number): Promise<Result<ClientAnswer, Problem>>;
  /** Closes the connection; may be called at any time and repeatedly. */
  close(): void;
}

/** Connects to a member and sends the request; the first `next` reports failures of both. */
export type Dial = (to: RingMember, request: ClientRequest) => Conversation;

/** Problem code of `next`: no answer came in time. */
export const silence = 'no-answer-in-time';

/** Default time limit for a request to a daemon. */
export const REQUEST_MS = 10_000;
