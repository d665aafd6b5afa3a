/** The lease thread of an arbitrator. */
import { ok } from '../core/base/problem.ts';
import { serveLeases } from '../core/daemon/leases/serve-leases.ts';

serveLeases({ openCluster: () => Promise.resolve(ok(null)) });
