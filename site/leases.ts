/** The lease thread of a site. */
import { ok } from '../core/base/problem.ts';
import { serveLeases } from '../core/daemon/leases/serve-leases.ts';
import type { LeaseRole } from '../core/daemon/settings.ts';
import { defer } from '../core/host/defer.ts';
import { withMoveStandby } from './cluster/move-standby.ts';

const openOwn: LeaseRole['openCluster'] = async (settings, world) => {
  switch (settings.local.cluster) {
    case 'none':
      return ok(null);
    case 'pacemaker':
      return (await import('./io/threads/pacemaker-leases.ts')).openPacemaker(settings, world);
    case 'embedded':
      return ok((await import('./io/threads/remote-embedded.ts')).remoteEmbedded(settings, world));
  }
};

serveLeases({
  openCluster: async (settings, world) => {
    const opened = await openOwn(settings, world);
    if (!opened.ok || opened.value === null) return opened;
    const port = withMoveStandby(opened.value.port, { log: world.log, defer });
    return ok({ ...opened.value, port });
  },
});
