/** Lets the embedded cluster take the renewals of the lease thread in the order that a single thread would give them. */
import { receiveMessageOnPort } from 'node:worker_threads';
import type { ThreadLine } from '../../../core/host/thread-line.ts';
import type { TicketCommit } from '../../../core/ring/member/ports.ts';
import type { EmbeddedNews } from './calls.ts';

export type Renewals = readonly TicketCommit[];

export interface RingRenewals extends Pick<EmbeddedNews, 'noteStops'> {
  /** See `EmbeddedOptions.takeRenewals`. */
  readonly take: () => Renewals;
}

/**
 * A renewal says which stop time a quorum has acknowledged, and a report of the stops can make that outdated. All renewals from before the
 * report must therefore be taken before the next input. Otherwise one could confirm a longer time that the quorum has forgotten since.
 */
export function ringRenewals({
  mailbox,
  remote,
}: Pick<ThreadLine, 'mailbox' | 'remote'>): RingRenewals {
  const { tell, askNow } = remote<EmbeddedNews>();
  let hasReported = false;
  return {
    noteStops: (ticket, stops) => {
      hasReported = true;
      tell('noteStops', ticket, stops);
    },
    take: () => {
      if (hasReported) askNow('flushRenewals');
      hasReported = false;
      const all: TicketCommit[] = [];
      for (;;) {
        const received = receiveMessageOnPort(mailbox);
        if (received === undefined) return all;
        all.push(...(received.message as Renewals));
      }
    },
  };
}
