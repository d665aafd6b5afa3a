/** The manual's page on fast failovers, with a busy database. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { blockable, blockFor, BUSY_MODULE } from '../../support/busy-main-thread.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import { tuning } from '../chapter/typed-pages.ts';
import {
  addresses,
  makeDatabaseHostsWithDisks,
  needsWithDisks,
  sites,
  type DatabaseHosts,
} from '../postgres/database-hosts.ts';
import { typeLines } from '../postgres/stage.ts';
import { TUNE, setUpForPoolers, startLoad, untilProtected } from '../postgres/under-load.ts';

const [one, two] = sites;

let hosts: DatabaseHosts;

async function noticed(event: () => Promise<unknown>) {
  const load = await startLoad(hosts);
  return load.watch(event).finally(load.stop);
}

describeWith(needsWithDisks, 'fast failovers and moves', () => {
  beforeAll(async () => {
    hosts = await makeDatabaseHostsWithDisks();
    await setUpForPoolers(hosts);
    await untilProtected(hosts, one);
  });
  afterAll(() => hosts.dispose());

  test('tuning changes all members without a stop, and only when it may', async () => {
    const files = () =>
      Promise.all(hostNames.map((host) => hosts.say(host, 'cat /etc/booth/booth.conf')));
    const before = await files();
    await hosts.say(two, `${TUNE} --dry-run && geo booth ticket tune db`);
    expect(await hosts.run(one, 'geo booth ticket tune db --failover 1s')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('[failover-time-impossible]'),
    });
    expect(await files()).toEqual(before);
    expect(await noticed(() => typeLines(hosts, tuning))).toMatchObject({
      errors: [],
      promotions: 0,
    });
    expect([...new Set(await files())]).toEqual([expect.stringContaining('short-lease')]);
    const { stdout } = await hosts.run('arbitrator-node', `${TUNE} --output-format json`);
    expect(JSON.parse(stdout)).toMatchObject({ isChanged: false });
    await untilProtected(hosts, one, 5);
    expect(await hosts.say(one, 'geo metrics')).toMatch(
      /^geobooth_ticket_lease_headroom_seconds.* \d/m,
    );
    // Debian's booth hangs where IPv6 is on.
    const list = 'sysctl -qw net.ipv6.conf.all.disable_ipv6=1; timeout 20 /usr/sbin/booth list';
    expect(await hosts.say('arbitrator-node', list)).toContain(`leader: ${addresses[one]}`);
  });

  test('tuning removes a line that is ignored, although no time changes', async () => {
    const slower = 'geo booth ticket tune db --failover 30s';
    await hosts.say(one, slower);
    await hosts.say(
      one,
      "sed -i '/short-lease/a #geobooth: short-renewal = 10ms' /etc/booth/booth.conf && geo booth sync --activate",
    );
    await hosts.say(one, slower);
    expect(await hosts.say(two, 'cat /etc/booth/booth.conf')).not.toContain('= 10ms');
    await hosts.say(one, TUNE);
    await untilProtected(hosts, one, 5);
  });

  test('all daemons stay away for longer than the short lease, and no connection ends', async () => {
    const restart = () =>
      Promise.all(
        hostNames.map((host) => hosts.say(host, 'geo booth stop && sleep 5 && geo booth start')),
      );
    expect(await noticed(restart)).toMatchObject({ errors: [], promotions: 0 });
    expect(await hosts.say(one, 'cat /var/lib/geobooth/booth/daemon.log')).not.toContain(
      '"level":"error"',
    );
  });

  test('the disks of all journals stall while the daemons log and a resource restarts, and no connection ends', async () => {
    await untilProtected(hosts, one, 5);
    await hosts.say(
      one,
      'geo resource create side ocf:geobooth:dummy state=/run/side op monitor interval=1s --wait',
    );
    const stall = async () => {
      const thaws = await Promise.all(hostNames.map((host) => hosts.freeze(host, 'system')));
      await Promise.all(
        hostNames.map((host) => hosts.say(host, 'rm -f /run/side; pkill -USR1 -x boothd; sleep 8')),
      );
      await Promise.all(thaws.map((thaw) => thaw()));
    };
    expect(await noticed(stall)).toMatchObject({ errors: [], promotions: 0 });
    await hosts.say(one, 'geo resource delete side');
  });

  test('at a failover time of 2 s, the main threads are blocked for 5 s, and no connection ends', async () => {
    await hosts.say(one, 'geo booth ticket tune db --failover 2s');
    for (const host of hostNames)
      await hosts.say(host, blockable('geo booth restart'), BUSY_MODULE);
    for (const blocked of [[one], hostNames]) {
      await untilProtected(hosts, one, 2);
      const block = () => Promise.all(blocked.map((host) => hosts.say(host, blockFor(5))));
      const seen = await noticed(block);
      expect(seen).toMatchObject({ errors: [], promotions: 0, hasRestarted: false });
      expect(seen.pauseMs).toBeLessThan(1000);
    }
    await hosts.say(one, TUNE);
  });

  test('a move loses nothing, and the database does not inherit the priority of the daemon', async () => {
    await untilProtected(hosts, one, 5);
    const seen = await noticed(() => hosts.say(one, `geo move db ${two}`));
    expect(seen).toMatchObject({ lost: 0, overlapMs: 0, primary: two });
    expect(
      new Set((await hosts.say(one, 'ps -o ni= -C postgres,geobooth-keeper')).split(/\s+/)),
    ).toEqual(new Set(['0']));
    const ofThreads = (await hosts.say(one, 'ps -L -o ni= -C boothd')).split(/\s+/).map(Number);
    expect(Math.max(...ofThreads)).toBeLessThan(0);
  });

  test('a holder that only sends is replaced without a loss', async () => {
    await untilProtected(hosts, two, 5);
    const seen = await noticed(() => hosts.network.cutOneWay(hostNames, two));
    await hosts.network.heal();
    expect(seen).toMatchObject({ lost: 0, overlapMs: 0, primary: one });
    await untilProtected(hosts, one);
  });

  test('after the arbitrator has gone back to booth, tuning offers no short time', async () => {
    await hosts.say(
      'arbitrator-node',
      'geo booth stop; sysctl -qw net.ipv6.conf.all.disable_ipv6=1; /usr/sbin/boothd daemon -S -l /run/booth.pid >/dev/null 2>&1 </dev/null &',
    );
    await waitUntil(
      'the refusal',
      async () => /runs booth.*failover-time-impossible/s.test((await hosts.run(one, TUNE)).stderr),
      PATIENCE,
    );
  });
});
