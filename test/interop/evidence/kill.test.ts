/** A service that may be killed at the deadline, and one that keeps crashing. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { MAX_DRIFT } from '../../../core/ring/ticket/clock-drift.ts';
import type { Lab } from '../../lab/lab.ts';
import { untilReported, untilSaid } from '../../lab/until.ts';
import { testWith } from '../../support/requirements.ts';
import { arbitrator, labNeeds, one, two } from '../chapter/hosts.ts';
import { DAEMON_PID, hostsOfTest, setUpRing, untilUpAt } from '../chapter/service-ring.ts';
import { history, runRecordedService, sitesOfRuns, untilRecorded } from './records.ts';

/** The holder counts a lease of 30 s as this much, because its clock may be slow. */
const LEASE_MS = 30_000 * (1 - MAX_DRIFT);

/** The outage begins shortly before a renewal, when the least of the lease is left. */
async function outage(hosts: Lab, cut: readonly string[]): Promise<void> {
  const isRenewed = ({ tickets }) => tickets[0].leaseLeftMs > LEASE_MS - 3000;
  const { tickets } = await untilReported(hosts, one, isRenewed);
  await sleep(tickets[0].leaseLeftMs - (LEASE_MS - 4500));
  await Promise.all([...cut.map(hosts.network.cutOff), sleep(15_000)]);
  await hosts.network.heal();
}

testWith(
  [...labNeeds, 'nft'],
  'a service that may be killed survives an outage of 15 s, and its stop timeout delays no failover',
  async () => {
    const hosts = await hostsOfTest();
    await setUpRing(hosts, 'expire=30 renewal-freq=5 timeout=1 retries=3');
    await runRecordedService(hosts, 'op stop timeout=600s meta kill-at-deadline=true');
    for (const cut of [[one], [two, arbitrator]]) {
      await outage(hosts, cut);
      await untilUpAt(hosts, one);
    }
    expect(sitesOfRuns(hosts)).toEqual([one]);

    await hosts.network.cutOff(one);
    await untilReported(hosts, two, /^db up at cluster2-node1/);
    await hosts.network.heal();
    await untilUpAt(hosts, two);

    // Only the guard is left to kill it.
    await hosts.say(two, `kill -STOP ${DAEMON_PID}`);
    await untilReported(hosts, one, /^db up at cluster1-node1/);
    await hosts.run(two, `kill -CONT ${DAEMON_PID}`);
    await untilUpAt(hosts, one);

    // The lease ends during a planned stop.
    await hosts.say(one, 'geo booth ticket standby db');
    await hosts.network.cutOff(one);
    await untilReported(hosts, two, /^db up at cluster2-node1/);
    expect(sitesOfRuns(hosts)).toEqual([one, two, one, two]);
  },
);

testWith(
  [...labNeeds, 'nft'],
  'a service that keeps crashing moves, although the host with that setting is lost',
  async () => {
    const hosts = await hostsOfTest();
    await setUpRing(hosts, 'expire=30 renewal-freq=5 timeout=1 retries=3');
    await hosts.say(
      arbitrator,
      'echo "move-on-failure = on" >>/etc/booth/booth.local.conf; geo booth restart',
    );
    await runRecordedService(hosts, 'op stop timeout=1s monitor interval=1s');
    await untilSaid(hosts, one, 'cat /var/lib/geobooth/booth/ring-settings.json', /true/);
    await hosts.cutPower(arbitrator);
    await hosts.say(one, 'geo booth restart');
    for (const crashes of [1, 2, 3]) {
      await untilReported(hosts, one, /^db up at cluster1-node1/);
      await hosts.say(one, 'touch /run/crash');
      await untilRecorded(hosts, two, 'service-up', crashes);
    }
    await untilReported(hosts, two, /^db up at cluster2-node1/);
    expect(JSON.stringify(await history(hosts, two, 'service-down'))).toContain(
      'code 3: out of widgets',
    );
    expect((await history(hosts, two, 'service-up'))[0]?.downMs).toBeGreaterThan(0);
  },
);
