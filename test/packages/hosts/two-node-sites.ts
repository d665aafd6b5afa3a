// Two sites of two nodes each on Debian 13 (Pacemaker 3, pcs 0.12), with the package that uses the distribution's Node.
// The ring is set up with the commands of Red Hat's chapter on booth, either with `geo` or with `pcs`.
import { beforeAll, expect } from 'vitest';
import { clusterHosts, countActions, LOGIN, rolesOf, setUpCluster } from './clusters.ts';
import { install, until, untilRenewed } from './packages.ts';

export const [SITE_1, SITE_2] = ['192.168.11.100', '192.168.22.100'];
const ARBITRATOR = '192.168.99.100';
type Tool = 'geo' | 'pcs';

export const lab = await clusterHosts(['older-without-node.deb', 'without-node.deb'], {
  'cluster1-node1': '192.168.11.1',
  'cluster1-node2': '192.168.11.2',
  'cluster2-node1': '192.168.22.1',
  'cluster2-node2': '192.168.22.2',
  'arbitrator-node': ARBITRATOR,
});
export const [a1, a2, b1, b2, arbitrator] = lab.hosts;

beforeAll(async () => {
  for (const host of lab.hosts) await host.say(install('older-without-node.deb'));
  await Promise.all([setUpCluster('cluster1', a1, a2), setUpCluster('cluster2', b1, b2)]);
});

/** These three are about site 1. */
export const nodes = () => rolesOf([a1, a2]);
export const stops = () => countActions([a1, a2], 'stop');
export const daemonLog = async (): Promise<string> =>
  (await nodes()).active.say('cat /var/lib/geobooth/booth/daemon.log');

/** Site 1 runs the service, renews the ticket and could fail over, and site 2 has never run it. */
export async function expectHome(): Promise<void> {
  await until(arbitrator, 'geo status --check | grep "^OK.* up at cluster1"');
  await untilRenewed(arbitrator, SITE_1);
  expect(await countActions([b1, b2], 'start')).toBe(0);
}

export async function typeChapter(tool: Tool): Promise<void> {
  await a1.say(`${tool} booth setup sites ${SITE_1} ${SITE_2} arbitrators ${ARBITRATOR}`);
  // Shorter times than the defaults, so that a saved configuration is soon out of date.
  await a1.say(
    `${tool} booth ticket add apacheticket expire=60 renewal-freq=5 timeout=1 retries=3`,
  );
  await a1.say(`${tool} booth sync`);
  if (tool === 'geo') for (const node of [a1, a2]) await node.say('systemctl start geobooth-host');
  for (const host of [arbitrator, b1]) {
    const trust =
      tool === 'pcs'
        ? `pcs host auth ${a1.name} ${LOGIN}`
        : `echo ${await a1.say('geo token create --right read --right key 2>/dev/null')} | geo host auth ${a1.name}`;
    await host.say(`${trust} && ${tool} booth pull ${a1.name}`);
  }
  await b1.say(`${tool} booth sync`);
  await arbitrator.say(`${tool} booth start && ${tool} booth enable`);
  const setUps = [SITE_1, SITE_2].map(async (address) => {
    await (address === SITE_1 ? a1 : b1).say(`set -e; ${tool} booth create ip ${address}
pcs resource create website ocf:heartbeat:Dummy op stop timeout=10 --disabled
pcs resource group add apachegroup website
${tool} constraint ticket add apacheticket apachegroup
pcs resource enable website`);
    await until(arbitrator, `booth list -s ${address}`);
  });
  await Promise.all(setUps);
  await (await nodes()).passive.say(`${tool} booth ticket grant apacheticket`);
  await expectHome();
}

export async function askPassiveNode(tool: Tool): Promise<void> {
  const { active, passive } = await nodes();
  const doctor = await passive.say('geo doctor || test $? = 5');
  expect(doctor).not.toMatch(/^ERROR/m);
  expect(doctor).toContain(`the daemon of cluster1 is running on ${active.name}`);
  expect(doctor).toContain('checkpoints');
  expect(doctor.includes('no stickiness')).toBe(tool === 'pcs');
  expect(await passive.say('geo status')).toContain('next: cluster2 (ready)');
  expect(await passive.say('geo history')).toContain('grant');
  await passive.say('geo booth ticket held apacheticket && geo booth ticket explain apacheticket');
  expect((await passive.run('geo booth health')).code).toBe(7);
  expect(await daemonLog()).toContain('checkpoints');
}

export async function upgrade(tool: Tool): Promise<void> {
  const before = await stops();
  for (const host of lab.hosts) await host.say(install('without-node.deb'));
  for (const node of [a2, b2]) await node.say(`${tool} booth restart`);
  await expectHome();
  expect(await stops(), await daemonLog()).toBe(before);
}

export async function exportAndAdopt(): Promise<void> {
  const before = await stops();
  for (const node of [a1, a2, b1, b2]) await node.say('systemctl enable --now geobooth-host');
  const { active, passive } = await nodes();
  const invite = async (words: string) =>
    (await active.say(`geo invite ${words} 2>/dev/null`)).replace('sudo ', '');
  await b1.say(await invite(SITE_2));
  await arbitrator.say(await invite(`--vote-only ${ARBITRATOR}`));
  await passive.say('geo export /root/ring.yaml');
  expect(await passive.say('geo diff /root/ring.yaml')).toBe('');
  const edit = 's/expire: 60/expire: 70/; s/timeout: 10s/timeout: 12s/';
  await passive.say(`sed -i '${edit}' /root/ring.yaml && geo apply /root/ring.yaml`);
  for (const host of lab.hosts) await host.say('grep "expire = 70" /etc/booth/booth.conf');
  await b2.say('pcs resource config website | grep timeout=12s && geo diff');
  expect(await stops()).toBe(before);
}
