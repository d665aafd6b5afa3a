/**
 * Two sites of two nodes each on Debian 13 (Pacemaker 3, pcs 0.12), with the package that uses the distribution's Node.
 * The ring is set up with the commands of Red Hat's chapter on booth. Then site 1 goes through a year's maintenance, and
 * the service must never start at site 2.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import {
  makeTemporaryDirectory,
  type TemporaryDirectory,
} from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { freshHosts, install, makePackage, systemOf } from '../hosts.ts';

const cluster = ['pacemaker-cli-utils', 'pacemaker-resource-agents', 'corosync', 'pcs'];
const system = () => systemOf('trixie', 'pacemaker', ...cluster, 'nodejs', 'booth-pacemaker');
const plans = {
  'cluster1-node1': { address: '192.168.11.1', system },
  'cluster1-node2': { address: '192.168.11.2', system },
  'cluster2-node1': { address: '192.168.22.1', system },
  'cluster2-node2': { address: '192.168.22.2', system },
  'arbitrator-node': { address: '192.168.99.100', system },
};
type Name = keyof typeof plans;
const [a1, a2, b1, b2] = [
  'cluster1-node1',
  'cluster1-node2',
  'cluster2-node1',
  'cluster2-node2',
] as const;
const arbitrator = 'arbitrator-node';
const all = [a1, a2, b1, b2, arbitrator] as const;
const [SITE_1, SITE_2] = ['192.168.11.100', '192.168.22.100'];
const PASSWORD = 'a-password';
const LOG = '/var/log/pacemaker/pacemaker.log';
const STORY_MS = 1_200_000;
const patience = { timeoutMs: 180_000, everyMs: 1000 };

let folder: TemporaryDirectory;
let [first, upgrade] = ['', ''];
beforeAll(async () => {
  folder = await makeTemporaryDirectory('two-nodes');
  const given = join(folder.path, 'given');
  mkdirSync(given);
  const make = (epoch: string): Promise<string> =>
    makePackage({ work: join(folder.path, epoch), given }, ['deb', 'all', '--quick'], {
      SOURCE_DATE_EPOCH: epoch,
    });
  [first, upgrade] = [await make('1700000000'), await make('1800000000')];
}, STORY_MS);
afterAll(() => folder.remove(), STORY_MS);

describe.each(['geo', 'pcs'])('a ring that is set up with %s', (tool) => {
  let hosts: Lab<Name>;
  const on = (name: Name, line: string): Promise<string> => hosts.host(name).say(line);
  const until = (name: Name, line: string): Promise<unknown> =>
    waitUntil(`${line} on ${name}`, () => on(name, line).then(() => true), patience);
  const count = async (names: readonly Name[], pattern: string): Promise<number> => {
    const counts = await Promise.all(
      names.map((name) => on(name, `grep -c '${pattern}' ${LOG} || :`)),
    );
    return counts.reduce((sum, one) => sum + Number(one), 0);
  };
  const starts = (...names: readonly Name[]) =>
    count(names, 'Result of start operation for website');
  const stops = () => count([a1, a2], 'Result of stop operation for website');
  const daemonLog = async (): Promise<string> =>
    on((await nodes()).active, 'cat /var/lib/geobooth/booth/daemon.log');
  const nodes = async (): Promise<{ active: Name; passive: Name }> =>
    (await hosts.host(a1).run('booth status')).code === 0
      ? { active: a1, passive: a2 }
      : { active: a2, passive: a1 };
  /** Site 1 runs the service, renews the ticket and could fail over, and site 2 has never run it. */
  const expectHome = async (): Promise<void> => {
    await until(arbitrator, 'geo status --check | grep "^OK.* up at cluster1"');
    const lease = await on(arbitrator, 'booth list');
    await until(arbitrator, `booth list | grep 'leader: ${SITE_1}' | grep -vF '${lease.trim()}'`);
    expect(await starts(b1, b2)).toBe(0);
  };

  beforeAll(async () => {
    const given = join(folder.path, 'given');
    hosts = await freshHosts(plans, given);
    const prepare = `pcs cluster destroy && echo hacluster:${PASSWORD} | chpasswd && ${install(first)}`;
    await Promise.all(all.map((name) => on(name, prepare)));
    const setUp = async (name: string, node: Name, other: Name): Promise<void> => {
      await on(node, `pcs host auth ${node} ${other} -u hacluster -p ${PASSWORD}`);
      await on(node, `pcs cluster setup ${name} ${node} ${other} --start --wait=120`);
      await on(node, 'pcs property set stonith-enabled=false');
    };
    await Promise.all([setUp('cluster1', a1, a2), setUp('cluster2', b1, b2)]);
  }, STORY_MS);
  afterAll(() => hosts.dispose(), STORY_MS);

  test(
    'the commands of the Red Hat chapter start the service at site 1',
    async () => {
      await on(a1, `${tool} booth setup sites ${SITE_1} ${SITE_2} arbitrators 192.168.99.100`);
      // Shorter times than the defaults, so that a saved configuration is soon out of date.
      await on(
        a1,
        `${tool} booth ticket add apacheticket expire=60 renewal-freq=5 timeout=1 retries=3`,
      );
      await on(a1, `${tool} booth sync`);
      if (tool === 'geo')
        await Promise.all([a1, a2].map((name) => on(name, 'systemctl start geobooth-host')));
      for (const name of [arbitrator, b1] as const) {
        const trust =
          tool === 'pcs'
            ? `pcs host auth ${a1} -u hacluster -p ${PASSWORD}`
            : `echo ${(await on(a1, 'geo token create --right read --right key')).trim()} | geo host auth ${a1}`;
        await on(name, `${trust} && ${tool} booth pull ${a1}`);
      }
      await on(b1, `${tool} booth sync`);
      await on(arbitrator, `${tool} booth start && ${tool} booth enable`);
      for (const [node, address] of [
        [a1, SITE_1],
        [b1, SITE_2],
      ] as const) {
        await on(node, `${tool} booth create ip ${address}`);
        await on(
          node,
          'pcs resource create website ocf:heartbeat:Dummy op stop timeout=10 --disabled',
        );
        await on(node, 'pcs resource group add apachegroup website');
        await on(node, `${tool} constraint ticket add apacheticket apachegroup`);
        await on(node, 'pcs resource enable website');
        await until(arbitrator, `booth list -s ${address}`);
      }
      await on((await nodes()).passive, `${tool} booth ticket grant apacheticket`);
      await expectHome();
    },
    STORY_MS,
  );

  test(
    'commands on the passive node report the state of its site',
    async () => {
      const { active, passive } = await nodes();
      const doctor = await on(passive, 'geo doctor || test $? = 5');
      expect(doctor).not.toMatch(/^ERROR/m);
      expect(doctor).toContain(`the daemon of cluster1 is running on ${active}`);
      expect(doctor).toContain('checkpoints');
      expect(doctor.includes('no stickiness')).toBe(tool === 'pcs');
      expect(await on(passive, 'geo status')).toContain('next: cluster2 (ready)');
      expect(await on(passive, 'geo history')).toContain('grant');
      await on(
        passive,
        'geo booth ticket held apacheticket && geo booth ticket explain apacheticket',
      );
      expect((await hosts.host(passive).run('geo booth health')).code).toBe(7);
      expect(await daemonLog()).toContain('checkpoints');
    },
    STORY_MS,
  );

  test(
    'certificate, token and a planned drill survive a standby and a reboot',
    async () => {
      const { active, passive } = await nodes();
      await on(a1, 'pcs cluster cib >/srv/old.xml');
      const token = (await on(passive, 'geo token create')).trim();
      await on(b2, `echo ${token} | geo host auth ${SITE_1}`);
      await on(passive, 'geo drill apacheticket --at "$(date -d tomorrow +%FT%R)"');
      const expectSameSite = async (): Promise<void> => {
        await expectHome();
        await on(b2, `geo status --node ${SITE_1}`);
        expect(await on(a1, 'geo drill')).toContain('apacheticket');
      };
      await on(passive, `pcs node standby ${active} --wait=120 && pcs node unstandby ${active}`);
      await expectSameSite();
      expect(await on(active, 'geo history 2>&1')).toContain(`the daemon ran on ${active}`);

      const { active: rebooted } = await nodes();
      await on(rebooted, 'systemctl stop pacemaker corosync && sync');
      await hosts.cutPower(rebooted);
      await hosts.restorePower(rebooted);
      await on(rebooted, 'pcs cluster start --wait=120');
      await expectSameSite();
    },
    STORY_MS,
  );

  test(
    'pushing an old configuration does not stop the service with geo, and is logged with pcs',
    async () => {
      const expired = `test $(date +%s) -gt $(date +%s -d $(grep -o -m1 'start="20[^"]*' /srv/old.xml | cut -c8-))`;
      await until(a1, expired);
      const daemon = async (): Promise<string> => on((await nodes()).active, 'pidof boothd');
      const [before, pid] = [await stops(), await daemon()];
      await on(a1, 'geo cluster cib-push /srv/old.xml scope=configuration');
      await expectHome();
      expect(await stops()).toBe(before);

      await on(a1, 'pcs cluster cib-push /srv/old.xml --config');
      await expectHome();
      expect(await daemonLog()).toContain('an older configuration was pushed');
      expect(await daemon()).toBe(pid);
      await on(b2, `geo status --node ${SITE_1}`);
    },
    STORY_MS,
  );

  test(
    'with a transition-delay, pcs can push an old configuration too',
    async () => {
      await on(a1, 'pcs -f /srv/old.xml property set transition-delay=3s');
      await on(a1, 'pcs property set transition-delay=3s');
      await expectHome();
      const before = await stops();
      await on(a1, 'pcs cluster cib-push /srv/old.xml --config');
      await expectHome();
      expect(await stops()).toBe(before);
      await on(a1, 'pcs property set transition-delay=');
    },
    STORY_MS,
  );

  test(
    'the package is upgraded on all hosts',
    async () => {
      const before = await stops();
      for (const name of all) await on(name, install(upgrade));
      for (const name of [a2, b2] as const) await on(name, `${tool} booth restart`);
      await expectHome();
      expect(await stops(), await daemonLog()).toBe(before);
    },
    STORY_MS,
  );

  test(
    'a move causes no DC election, and completes within 30 s',
    async () => {
      const elections = () => count([a1, a2, b1, b2], 'Populating nodes and starting an election');
      const before = await elections();
      expect(before, 'the standby of a node has caused one').toBeGreaterThan(0);
      const { passive } = await nodes();
      await on(passive, 'geo drill apacheticket --cancel');
      await on(passive, 'geo move apacheticket cluster2 --timeout 30');
      expect(await starts(b1, b2)).toBe(1);
      await on(passive, 'geo move apacheticket cluster1 --timeout 30');
      expect(await elections()).toBe(before);
    },
    STORY_MS,
  );

  test(
    'the running ring is exported and adopted without a stop',
    async () => {
      const before = await stops();
      for (const name of [a1, a2, b1, b2] as const)
        await on(name, 'systemctl enable --now geobooth-host');
      const { active, passive } = await nodes();
      await on(b1, (await on(active, `geo invite ${SITE_2} 2>/dev/null`)).replace('sudo ', ''));
      await on(
        arbitrator,
        (await on(active, 'geo invite --vote-only 192.168.99.100 2>/dev/null')).replace(
          'sudo ',
          '',
        ),
      );
      await on(passive, 'geo export /root/ring.yaml');
      expect(await on(passive, 'geo diff /root/ring.yaml 2>&1')).toBe('');
      await on(
        passive,
        "sed -i 's/expire: 60/expire: 70/; s/timeout: 10s/timeout: 12s/' /root/ring.yaml && geo apply /root/ring.yaml",
      );
      for (const name of all) await on(name, 'grep "expire = 70" /etc/booth/booth.conf');
      await on(b2, 'pcs resource config website | grep timeout=12s && geo diff');
      expect(await stops()).toBe(before);
    },
    STORY_MS,
  );

  test('geo recognizes settings that Pacemaker 3 has added or removed', async () => {
    await on(a1, 'geo property set no-quorum-policy=fence');
    const { stderr } = await hosts.host(a1).run('geo property set stonith-action=poweroff');
    expect(stderr).toContain('Pacemaker 3 has removed stonith-action=poweroff');
  });
});
