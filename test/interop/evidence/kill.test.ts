/** A service that may be killed at the deadline, and one that keeps crashing. */
import { expect } from 'vitest';
import { testWith } from '../../support/requirements.ts';
import { untilSaid } from '../chapter/say.ts';
import { untilStatus } from '../postgres/database-hosts.ts';
import {
  arbitrator,
  CUT,
  HEAL,
  history,
  needs,
  newRing,
  one,
  runService,
  sitesOfRuns,
  two,
  untilProtected,
} from './ring.ts';

const SIGNAL_DAEMON = (signal: string) =>
  `kill -${signal} $(sed -n 's/.*booth_pid=\\([0-9]*\\).*/\\1/p' /run/booth/booth.pid)`;
/** The outage begins shortly before a renewal, when the least of the lease is left. */
const BEFORE_RENEWAL =
  'first=$(booth list); for _ in $(seq 100); do [ "$(booth list)" = "$first" ] || break; done; sleep 4.5';

testWith(
  needs,
  'a service that may be killed survives an outage of 15 s, and its stop timeout delays no failover',
  async () => {
    const hosts = await newRing();
    await runService(hosts, 'op stop timeout=600s meta kill-at-deadline=true');
    for (const cut of [[one], [two, arbitrator]]) {
      await hosts.say(one, BEFORE_RENEWAL);
      await Promise.all(cut.map((host) => hosts.say(host, `${CUT}; sleep 15; ${HEAL}`)));
      await untilProtected(hosts, one);
    }
    expect(sitesOfRuns(hosts)).toEqual([one]);

    await hosts.say(one, CUT);
    await untilStatus(hosts, two, /^db up at cluster2-node1/);
    await hosts.say(one, HEAL);
    await untilProtected(hosts, two);

    // Only the guard is left to kill it.
    await hosts.say(two, SIGNAL_DAEMON('STOP'));
    await untilStatus(hosts, one, /^db up at cluster1-node1/);
    await hosts.run(two, SIGNAL_DAEMON('CONT'));
    await untilProtected(hosts, one);

    // The lease ends during a planned stop.
    await hosts.say(one, `geo booth ticket standby db; ${CUT}`);
    await untilStatus(hosts, two, /^db up at cluster2-node1/);
    expect(sitesOfRuns(hosts)).toEqual([one, two, one, two]);
  },
);

testWith(
  needs,
  'a service that keeps crashing moves, although the host with that setting is lost',
  async () => {
    const hosts = await newRing();
    await hosts.say(
      arbitrator,
      'echo "move-on-failure = on" >>/etc/booth/booth.local.conf; geo booth restart',
    );
    await runService(hosts, 'op stop timeout=1s monitor interval=1s');
    await untilSaid(hosts, one, 'cat /var/lib/geobooth/booth/ring-settings.json', /true/);
    await hosts.cutPower(arbitrator);
    await hosts.say(one, 'geo booth restart');
    for (const crashes of [1, 2, 3]) {
      await untilStatus(hosts, one, /^db up at cluster1-node1/);
      await hosts.say(one, 'touch /run/crash');
      await expect
        .poll(async () => (await history(hosts, two, 'service-up')).length)
        .toBeGreaterThanOrEqual(crashes);
    }
    await untilStatus(hosts, two, /^db up at cluster2-node1/);
    expect(JSON.stringify(await history(hosts, two, 'service-down'))).toContain(
      'code 3: out of widgets',
    );
    expect((await history(hosts, two, 'service-up'))[0]?.downMs).toBeGreaterThan(0);
  },
);
