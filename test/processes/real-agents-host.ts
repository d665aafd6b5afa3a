// A ring of one site on a host of its own, whose embedded cluster runs agents of Debian under a manual ticket.
import { mkdirSync, writeFileSync } from 'node:fs';
import type { LogLine } from '../support/ring-daemon.ts';
import { waitUntil } from '../support/wait-until.ts';
import { PATIENT } from './member-process.ts';
import { makeRing, type Ring } from './ring.ts';

export const needsOfAgents = [
  'linux',
  'root',
  'namespaces',
  'ocf-agents',
  'geobooth-build',
] as const;
/** A free address in the network of the host. */
export const ADDRESS = '10.79.1.50';

export type AgentsHost = Awaited<ReturnType<typeof startAgentsHost>>;

/** `content` returns the resources and the constraints of the CIB. */
export async function startAgentsHost(content: (ring: Ring) => string) {
  const plan = {
    hasHosts: true,
    sites: 1,
    arbitrators: 0,
    embedded: [1],
    ticket: ['mode = MANUAL'],
  };
  const ring = await makeRing(plan);
  const cib = `<cib admin_epoch="0" epoch="5" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config/>
    <nodes><node id="1" uname="site1"/></nodes>${content(ring)}</configuration><status/></cib>`;
  mkdirSync(ring.stateDirOf(1), { mode: 0o700 });
  writeFileSync(ring.pathOf(1, 'state/cib.xml'), cib, { mode: 0o600 });
  await ring.start(1);
  const host = ring.lab.host('site1');
  const log = () => ring.member(1).log();
  /** `web started` and so on, from that line of the newest daemon's log. */
  const changes = (from: number) => log().slice(from).flatMap(changeOf);
  return {
    ...ring,
    host,
    log,
    changes,
    /** What the daemon has started keeps running. */
    killDaemon: () => {
      ring.member(1).signal('SIGKILL');
      return ring.member(1).ended;
    },
    hasAddress: async () => (await host.say('ip -o addr show dev eth0')).includes(ADDRESS),
    untilLogged: (from: number, ...wanted: readonly string[]) =>
      waitUntil(
        wanted.join(', '),
        () => {
          if (wanted.every((one) => changes(from).includes(one))) return true;
          throw new Error(ring.member(1).output().slice(-4000));
        },
        PATIENT,
      ),
  };
}

const changeOf = ({ event = '', resource }: LogLine): readonly string[] =>
  event.startsWith('resource-') && typeof resource === 'string'
    ? [`${resource} ${event.slice('resource-'.length)}`]
    : [];
