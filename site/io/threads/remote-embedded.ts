/** The port of the embedded cluster in the lease thread. Renewals go to the guard directly, and all else to the main thread. */
import type { ClusterWorld, DaemonSettings, MemberCluster } from '../../../core/daemon/settings.ts';
import type { ClusterPort } from '../../../core/ring/member/ports.ts';
import { renewalLine } from '../../guard/renewal-line.ts';
import type { EmbeddedCalls, EmbeddedNews } from './calls.ts';
import { gatherRenewals } from './gather-renewals.ts';

export function remoteEmbedded(
  { stateDir }: DaemonSettings,
  { line, clock }: ClusterWorld,
): MemberCluster {
  const { ask, tell } = line.remote<EmbeddedCalls>();
  const guard = renewalLine(stateDir);
  const renewals = gatherRenewals(clock, (changes) => {
    guard.tell(changes);
    line.mailbox.postMessage(changes);
  });
  const port: ClusterPort = {
    load: (tickets, done) => void ask('load', tickets).then(done),
    commit: (changes, done) => {
      renewals.noteCommit(changes);
      void ask('commit', changes).then(done);
    },
    renew: renewals.add,
    follow: (tickets) => tell('follow', tickets),
    setAttribute: (change, done) => void ask('setAttribute', change).then(done),
    noteSuccessors: (tickets) => tell('takeSuccessors', tickets),
    onGivingUp: (giveUp) => line.serve<Pick<EmbeddedNews, 'giveUp'>>({ giveUp }),
    onStops: (noteStops) => {
      line.serve<Omit<EmbeddedNews, 'giveUp'>>({
        noteStops,
        noteGuard: guard.close,
        flushRenewals: renewals.flush,
      });
      tell('sendNews');
    },
  };
  return {
    port,
    close: () => {
      renewals.flush();
      guard.close();
    },
  };
}
