/** Site 1 of a ring that geo has set up goes through a year's maintenance, and the service must never start at site 2. */
import { expect, test } from 'vitest';
import { countActions, countLogged } from './clusters.ts';
import { until } from './packages.ts';
import {
  a1,
  a2,
  askPassiveNode,
  b1,
  b2,
  daemonLog,
  expectHome,
  exportAndAdopt,
  nodes,
  SITE_1,
  stops,
  typeChapter,
  upgrade,
} from './two-node-sites.ts';

const OLD = '/root/old.xml';

test('the commands of the Red Hat chapter start the service at site 1', () => typeChapter('geo'));
test('commands on the passive node report the state of its site', () => askPassiveNode('geo'));

test('certificate, token and a planned drill survive a standby and a reboot', async () => {
  const { active, passive } = await nodes();
  await a1.say(`pcs cluster cib >${OLD}`);
  await b2.say(`geo host auth ${SITE_1}`, `${await passive.say('geo token create 2>/dev/null')}\n`);
  await passive.say('geo drill apacheticket --at "$(date -d tomorrow +%FT%R)"');
  const expectSameSite = async (): Promise<void> => {
    await expectHome();
    await b2.say(`geo status --node ${SITE_1}`);
    expect(await a1.say('geo drill')).toContain('apacheticket');
  };
  await passive.say(
    `pcs node standby ${active.name} --wait=120 && pcs node unstandby ${active.name}`,
  );
  await expectSameSite();
  expect(await active.say('geo history')).toContain(`the daemon ran on ${active.name}`);

  const { active: rebooted } = await nodes();
  await rebooted.say('systemctl stop pacemaker corosync');
  await rebooted.cutPower();
  await rebooted.restorePower();
  await rebooted.say('pcs cluster start --wait=120');
  await expectSameSite();
});

test('pushing an old configuration does not stop the service with geo, and is logged with pcs', async () => {
  const leaseEnd = `$(grep -o -m1 'start="20[^"]*' ${OLD} | cut -c8-)`;
  await until(a1, `test $(date +%s) -gt $(date +%s -d ${leaseEnd})`);
  const daemon = async (): Promise<string> => (await nodes()).active.say('pidof boothd');
  const [before, pid] = [await stops(), await daemon()];
  await a1.say(`geo cluster cib-push ${OLD} scope=configuration`);
  await expectHome();
  expect(await stops()).toBe(before);

  await a1.say(`pcs cluster cib-push ${OLD} --config`);
  await expectHome();
  expect(await daemonLog()).toContain('an older configuration was pushed');
  expect(await daemon()).toBe(pid);
  await b2.say(`geo status --node ${SITE_1}`);
});

test('with a transition-delay, pcs can push an old configuration too', async () => {
  await a1.say(`pcs -f ${OLD} property set transition-delay=3s`);
  await a1.say('pcs property set transition-delay=3s');
  await expectHome();
  const before = await stops();
  await a1.say(`pcs cluster cib-push ${OLD} --config`);
  await expectHome();
  expect(await stops()).toBe(before);
  await a1.say('pcs property set transition-delay=');
});

test('the package is upgraded on all hosts', () => upgrade('geo'));

test('a move causes no DC election, and completes within 30 s', async () => {
  const elections = () =>
    countLogged([a1, a2, b1, b2], 'Populating nodes and starting an election');
  const before = await elections();
  expect(before, 'the standby of a node has caused one').toBeGreaterThan(0);
  const { passive } = await nodes();
  await passive.say('geo drill apacheticket --cancel');
  await passive.say('geo move apacheticket cluster2 --timeout 30');
  expect(await countActions([b1, b2], 'start')).toBe(1);
  await passive.say('geo move apacheticket cluster1 --timeout 30');
  expect(await elections()).toBe(before);
});

test('the running ring is exported and adopted without a stop', exportAndAdopt);

test('geo recognizes settings that Pacemaker 3 has added or removed', async () => {
  await a1.say('geo property set no-quorum-policy=fence');
  const { stderr } = await a1.run('geo property set stonith-action=poweroff');
  expect(stderr).toContain('Pacemaker 3 has removed stonith-action=poweroff');
});
