/** The advice for faults of the network. */
import { waitUntil } from '../../support/wait-until.ts';
import { unitFile } from '../chapter/typed-pages.ts';
import { HEAL } from '../evidence/ring.ts';
import { addresses } from '../postgres/database-hosts.ts';
import { declareTable, type Situation } from './advice-table.ts';
import { PATIENCE, readinessAt } from './follow-advice.ts';
import { arbitrator, serviceLab } from './service-lab.ts';

const drop = (chain: 'input' | 'output', rule: string) =>
  `nft 'add table ip f; add chain ip f c { type filter hook ${chain} priority 0; }; add rule ip f c ${rule} drop'`;

/** The network returns when a renewal has used most of its time. */
async function delayRenewal(ring: Situation): Promise<void> {
  const { say, holder } = ring;
  const ticket = async () => (await readinessAt(ring, holder)).tickets[0];
  await say(
    holder,
    'geo booth ticket update db expire=60 short-lease=40 && geo booth sync --activate',
  );
  const untilLease = (what: string, isWanted: (leftMs: number) => boolean) =>
    waitUntil(what, async () => isWanted((await ticket()).leaseLeftMs), PATIENCE);
  await untilLease('a short lease', (leftMs) => leftMs > 30_000 && leftMs <= 40_000);
  await say(holder, drop('output', 'udp dport 9929'));
  // A renewal has about 30 s, because it begins after 5 s and the stop needs 4 s.
  await untilLease('a late renewal', (leftMs) => leftMs < 18_000);
  await say(holder, HEAL);
}

/** A clone of the arbitrator's machine is started in another network. It sends with the same address, and receives nothing. */
async function startCopy({ hosts, say }: Situation): Promise<void> {
  hosts.write('client', 'etc-systemd-system/booth@.service', unitFile('booth@.service'));
  const original = hosts.folderOf(arbitrator);
  await say(
    'client',
    `set -e; cp -a ${original}/etc-booth/. /etc/booth; cp -a ${original}/var-lib-geobooth/. /var/lib/geobooth
    ip address add ${addresses[arbitrator]}/32 dev eth0; geo booth start`,
  );
}

declareTable(['nft'], 'the advice for the network', serviceLab(), {
  'the network drops large packets': ({ say, holder, standby }) => ({
    problem: 'report-missing',
    runs: 'ping',
    at: holder,
    provoke: () =>
      say(
        standby,
        `${drop('output', 'oif eth0 ip length gt 700')} && geo resource meta svc priority=1`,
      ),
    shows: /100% packet loss/,
    restore: () => say(standby, HEAL),
  }),
  'a renewal of a short lease was late': (ring) => ({
    problem: 'lease-tight',
    runs: 'geo booth ticket tune',
    provoke: () => delayRenewal(ring),
    shows: /round trip/,
    changesRing: true,
  }),
  'two hosts run as the arbitrator': (ring) => ({
    problem: 'runs-twice',
    runs: 'geo booth stop',
    at: ring.holder,
    described: 'client',
    provoke: () => startCopy(ring),
    endsWithinMs: 240_000,
  }),
});
