/** What operators see of a handover on real hosts: a member that was cut off, a paused failover, and a move after a reboot. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { OperationDocument } from '../../../core/api/documents.ts';
import type { Lab } from '../../lab/lab.ts';
import { untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { arbitrator, hostNames, installedHosts, labNeeds, one, two } from './hosts.ts';
import { runService, setUpRing, TIMES } from './service-ring.ts';

/** These hosts share one kernel, so a daemon would not notice a reboot by itself. */
const NEW_BOOT_ID =
  'cat /proc/sys/kernel/random/uuid >/run/boot-id && mount --bind /run/boot-id /proc/sys/kernel/random/boot_id';

describeWith([...labNeeds, 'nft'], 'a handover as operators see it', () => {
  let hosts: Lab;
  beforeAll(async () => {
    hosts = await installedHosts();
    await setUpRing(hosts, `${TIMES} acquire-after=120`);
    await runService(hosts);
  });
  afterAll(() => hosts.dispose());

  test('a site that was cut off for longer than a lease records no failover', async () => {
    const token = await hosts.say(one, 'geo booth ticket term db');
    const repair = await hosts.network.cutOff(two);
    await untilReported(hosts, two, ({ tickets }) => tickets[0].holder === null);
    await repair();
    await untilReported(hosts, two, /^db up at cluster1-node1/);
    for (const host of hostNames) {
      const history = await hosts.say(host, 'geo history db --output-format json');
      expect(history.match(/"event": ?"(?:grant|loss)"/g), history).toHaveLength(1);
    }
    expect(await hosts.say(one, 'geo booth ticket term db')).toBe(token);
  });

  test('maintenance mode pauses failover until an operator forces a grant', async () => {
    const firstLine = 'geo status | head -n 1';
    await hosts.say(one, 'geo property set maintenance-mode=true');
    for (const host of hostNames)
      await untilSaid(hosts, host, firstLine, /automatic failover is paused/);
    await hosts.say(one, 'rm /etc/systemd/system/multi-user.target.wants/booth@booth.service');
    await hosts.cutPower(one);
    for (const host of [two, arbitrator]) {
      await untilReported(hosts, host, ({ tickets }) => tickets[0].holder === null);
      await untilSaid(hosts, host, 'geo history db', /db: lost by cluster1-node1/);
      await untilSaid(hosts, host, firstLine, /^db unknown: automatic failover is paused/);
      await untilSaid(hosts, host, 'geo status', /geo grant db cluster2-node1 --force/);
    }
    await untilSaid(hosts, two, 'geo grant db -w', /maintenance mode.*--force/);
    await hosts.say(two, 'geo grant db 192.168.22.100 --force -w');
    await untilReported(hosts, two, /^db up at cluster2-node1/);
  });

  test('a move to a site that has just booted does not wait for acquire-after', async () => {
    await hosts.restorePower(one);
    await hosts.say(one, NEW_BOOT_ID);
    await untilSaid(
      hosts,
      one,
      'geo status',
      /^db not started here.*geo booth start.* svc unknown/,
    );
    expect(await hosts.say(one, 'geo resource status')).not.toContain('Started');
    await hosts.say(one, 'geo booth start');
    await untilSaid(hosts, one, 'geo booth ticket explain db', /up at cluster2-node1/);
    await hosts.say(one, 'geo property set maintenance-mode=false');
    const move = 'geo move db 192.168.11.100';
    const plan = await untilSaid(hosts, two, `${move} --dry-run`, /nothing prevents the move/);
    expect(plan).not.toContain('acquire-after');
    const moved = await hosts.say(two, `${move} --output-format json 2>/dev/null`);
    const { steps = [] } = JSON.parse(moved) as OperationDocument;
    const grant = steps.find(({ step }) => step === 'grant');
    // Shorter than a lease, which a site that has just booted would otherwise wait for.
    expect((grant?.endedEpochMs ?? Infinity) - (grant?.startedEpochMs ?? 0), moved).toBeLessThan(
      10_000,
    );
    await untilReported(hosts, one, /^db up at cluster1-node1/);
  });
});
