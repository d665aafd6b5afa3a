/** Runs the embedded cluster in the main thread, for the member in the lease thread. */
import { receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import type { Problem, Result } from '../../../core/base/problem.ts';
import type { ThreadLine } from '../../../core/host/thread-line.ts';
import type { TicketCommit } from '../../../core/ring/member/ports.ts';
import type { EmbeddedOptions } from '../embedded-options.ts';
import { runEmbedded, type EmbeddedCluster } from '../run-embedded.ts';
import type { EmbeddedCalls, EmbeddedNews } from './calls.ts';

type Renewals = readonly TicketCommit[];

export async function serveEmbedded(
  line: ThreadLine,
  options: EmbeddedOptions,
): Promise<Result<EmbeddedCluster, Problem>> {
  const opened = await runEmbedded({ ...options, takeRenewals: () => waitingIn(line.mailbox) });
  if (!opened.ok) return opened;
  const cluster = opened.value;
  const { tell } = line.remote<EmbeddedNews>();
  line.mailbox.on('message', (first: Renewals) =>
    cluster.renew([...first, ...waitingIn(line.mailbox)]),
  );
  line.serve<EmbeddedCalls>({
    load: (tickets) => new Promise((resolve) => cluster.load(tickets, resolve)),
    commit: (changes) => new Promise((resolve) => cluster.commit(changes, resolve)),
    follow: (tickets) => cluster.follow?.(tickets),
    setAttribute: (change) => new Promise((resolve) => cluster.setAttribute(change, resolve)),
    takeSuccessors: (tickets) => cluster.noteSuccessors?.(tickets),
    sendNews: () => {
      cluster.onGivingUp?.((tickets, reason) => tell('giveUp', tickets, reason));
      cluster.onStops?.((ticket, stops) => tell('noteStops', ticket, stops));
      cluster.onChange(({ kind }) => kind === 'guard' && tell('noteGuard'));
    },
  });
  return opened;
}

function waitingIn(mailbox: MessagePort): Renewals {
  const all: TicketCommit[] = [];
  for (;;) {
    const received = receiveMessageOnPort(mailbox);
    if (received === undefined) return all;
    all.push(...(received.message as Renewals));
  }
}
