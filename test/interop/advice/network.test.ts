/** The advice for faults of the network. */
import { untilReported } from '../../lab/until.ts';
import { addresses, arbitrator, third } from '../chapter/hosts.ts';
import { TIMES } from '../chapter/service-ring.ts';
import { declareTable, type Situation } from './advice-table.ts';
import { serviceLab } from './service-lab.ts';

/** The network returns when a renewal has used most of its time. */
async function delayRenewal(ring: Situation): Promise<void> {
  const { hosts, say, holder, members } = ring;
  await say(
    holder,
    'geo booth ticket update db expire=60 short-lease=40 && geo booth sync --activate',
  );
  const untilLease = (isWanted: (leftMs: number) => boolean) =>
    untilReported(hosts, holder, ({ tickets }) => isWanted(tickets[0].leaseLeftMs));
  await untilLease((leftMs) => leftMs > 30_000 && leftMs <= 40_000);
  const repair = await hosts.network.cutOneWay(holder, members, 'udp dport 9929');
  // A renewal has about 30 s, because it begins after 5 s and the stop needs 4 s.
  await untilLease((leftMs) => leftMs < 18_000);
  await repair();
}

/** A clone of the arbitrator's machine is started in another network. It sends with the same address, and receives nothing. */
async function startCopy({ hosts, say }: Situation): Promise<void> {
  const original = hosts.folderOf(arbitrator);
  await say(
    third,
    `set -e; cp -a ${original}/etc-booth/. /etc/booth; cp -a ${original}/var-lib-geobooth/. /var/lib/geobooth
    ip address add ${addresses[arbitrator]}/32 dev eth0; geo booth start`,
  );
}

declareTable(['nft'], 'the advice for the network', serviceLab(TIMES, third), {
  'the network drops large packets': ({ hosts, say, holder, standby, members }) => ({
    problem: 'report-missing',
    runs: 'ping',
    at: holder,
    provoke: async () => {
      await hosts.network.cutOneWay(standby, members, 'ip length gt 700');
      await say(standby, 'geo resource meta svc priority=1');
    },
    shows: /100% packet loss/,
    restore: hosts.network.heal,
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
    described: third,
    provoke: () => startCopy(ring),
    endsWithinMs: 240_000,
  }),
});
