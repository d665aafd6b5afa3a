/** Runs the embedded cluster in the main thread, for the member in the lease thread. */
import type { Problem, Result } from '../../../core/base/problem.ts';
import type { ThreadLine } from '../../../core/host/thread-line.ts';
import type { EmbeddedOptions } from '../embedded-options.ts';
import { runEmbedded, type EmbeddedCluster } from '../run-embedded.ts';
import type { EmbeddedCalls, EmbeddedNews } from './calls.ts';
import { ringRenewals, type Renewals } from './ring-renewals.ts';

export async function serveEmbedded(
  line: ThreadLine,
  options: EmbeddedOptions,
): Promise<Result<EmbeddedCluster, Problem>> {
  const renewals = ringRenewals(line);
  const opened = await runEmbedded({ ...options, takeRenewals: renewals.take });
  if (!opened.ok) return opened;
  const cluster = opened.value;
  const { tell } = line.remote<EmbeddedNews>();
  line.mailbox.on('message', (first: Renewals) => cluster.renew([...first, ...renewals.take()]));
  line.serve<EmbeddedCalls>({
    load: (tickets) => new Promise((resolve) => cluster.load(tickets, resolve)),
    commit: (changes) => new Promise((resolve) => cluster.commit(changes, resolve)),
    follow: (tickets) => cluster.follow?.(tickets),
    setAttribute: (change) => new Promise((resolve) => cluster.setAttribute(change, resolve)),
    takeSuccessors: (tickets) => cluster.noteSuccessors?.(tickets),
    sendNews: () => {
      cluster.onGivingUp?.((tickets, reason) => tell('giveUp', tickets, reason));
      cluster.onStops?.(renewals.noteStops);
      cluster.onChange(({ kind }) => kind === 'guard' && tell('noteGuard'));
    },
  });
  return opened;
}
