/** How often a site may use the store of a witness. All spans follow the shortest `timeout` of the ring. */
import type { TicketConfig } from '../config/model.ts';

interface Timeouts {
  readonly tickets: readonly Pick<TicketConfig, 'timeoutMs'>[];
}

export interface Pace {
  /** Between regular reads. A site starts to count a promise only when it has seen it, so this delays a failover. */
  readonly readMs: number;
  /** After a write or a failure. It bounds the bill, and leaves the other site time for its own writes. */
  readonly afterWriteMs: number;
  /** After a read that has answered messages. */
  readonly afterAnswerMs: number;
  /** For one request, which may have to open a connection first. */
  readonly limitMs: number;
}

const WRITE_GAP_MS = 2000;
const LIMIT_MS_MIN = 2000;
/** The default of `timeout`, for a ring without tickets. */
export const USUAL_TIMEOUT_MS = 5000;

export const shortestTimeoutMs = ({ tickets }: Timeouts): number =>
  tickets.length === 0 ? USUAL_TIMEOUT_MS : Math.min(...tickets.map(({ timeoutMs }) => timeoutMs));

export function paceOf(config: Timeouts): Pace {
  const timeoutMs = shortestTimeoutMs(config);
  return {
    readMs: timeoutMs,
    // A vote and the first heartbeat must fit into one `timeout`, however short that is.
    afterWriteMs: WRITE_GAP_MS * Math.min(1, timeoutMs / USUAL_TIMEOUT_MS),
    afterAnswerMs: Math.min(timeoutMs, USUAL_TIMEOUT_MS) / 10,
    limitMs: Math.max(timeoutMs, LIMIT_MS_MIN),
  };
}
