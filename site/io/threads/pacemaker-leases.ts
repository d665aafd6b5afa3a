/** Opens a Pacemaker site in the lease thread, which then writes the tickets and the ends of their leases itself. */
import { err, ok } from '../../../core/base/problem.ts';
import type { LeaseRole } from '../../../core/daemon/settings.ts';
import { bootClock } from '../../../core/host/boot-clock.ts';
import { runPacemaker } from '../pacemaker/run-pacemaker.ts';
import type { PacemakerCalls, PacemakerReads } from './calls.ts';

export const openPacemaker: LeaseRole['openCluster'] = async (
  { stateDir, config, local },
  { log, line },
) => {
  const { ask } = line.remote<PacemakerReads>();
  const { port, close, takeSeat, shortcomings, changedThere } = runPacemaker({
    clock: bootClock(),
    log,
    report: (tickets) => ask('readReports', tickets),
    readLargeXml: (text) => ask('readXml', text),
    isLeaseEnforced: local.isLeaseEnforced,
  });
  line.serve<PacemakerCalls>({ shortcomings, changedThere });
  const seat = await takeSeat({ stateDir, ring: config.name });
  if (seat.ok) return ok({ port, seat: seat.value, close });
  close();
  const message = `${seat.error.message}; if this site has no Pacemaker, set cluster = embedded in NAME.local.conf`;
  return err({ ...seat.error, message });
};
