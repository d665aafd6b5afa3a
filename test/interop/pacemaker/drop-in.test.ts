// A site whose cluster was made for booth, with our programs in place of booth's and nothing else changed: what
// starts, watches and asks booth there is Debian's own. One cluster, and a second site without one.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createBoothRing, timingLines } from '../../lab/booth-ring.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { installGeobooth, programPath } from '../../lab/members.ts';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { withBooth } from '../../lab/plain-host.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';

const needs = [
  ...(['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build', 'debian-booth'] as const),
  ...(['pcs', 'booth-agents', 'crmsh'] as const),
] as const;
/** The address that moves with the daemon, and that of the other site. */
const [SITE, OTHER] = ['10.77.3.11', '10.77.3.2'];
const lines = [
  'ticket = "T"',
  ...timingLines({ expireSeconds: 60, renewalSeconds: 10, timeoutSeconds: 2, retries: 3 }),
  'attr-prereq = auto database eq ready',
];
const WAIT = { timeoutMs: 90_000, everyMs: 500 };
const agents = '/usr/lib/ocf/resource.d';

describeWith(needs, 'in place of booth', () => {
  let lab: Lab;
  let node: Host;
  let other: Host;

  /** An action of an agent, as the cluster would run it. */
  const perform = (agent: string, action: string, parameters = '') => {
    const contract = 'OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=tried';
    return node.run(`${contract} ${parameters} ${agents}/${agent} ${action}`);
  };
  /** Resolves with its exit code. */
  const act = async (...of: Parameters<typeof perform>): Promise<number | null> =>
    (await perform(...of)).code;
  const untilServing = (): Promise<unknown> =>
    waitUntil(
      'the cluster to have started the daemon',
      async () => {
        const { code, stderr } = await node.run('booth status -S');
        if (code === 0) return true;
        throw new Error(`${stderr}${(await node.run('crm_mon -1')).stdout}`);
      },
      WAIT,
    );
  /** pcs waits for the ring's answer, and not for the cluster to have stored it. */
  const untilStored = (granted: string): Promise<unknown> =>
    waitUntil(
      `the ticket to be stored as granted=${granted}`,
      async () => (await node.run('crm_ticket -t T -G granted')).stdout === `${granted}\n`,
      WAIT,
    );

  const untilRunning = (): Promise<unknown> =>
    waitUntil(
      'the group to run',
      async () => (await node.run('crm_resource -r shop -W')).stdout.includes('alpha'),
      WAIT,
    );
  /** When what runs under the ticket was started last: the agent writes its file then, and removes it at a stop. */
  const started = (): Promise<string> => node.say('stat -c %y /run/Dummy-db.state');
  const expires = (): Promise<string> => node.say('crm_ticket -t T -G expires');

  beforeAll(async () => {
    const hosts = [
      { name: 'alpha', address: '10.77.3.1', boot: withBooth },
      { name: 'beta', address: OTHER },
    ];
    const key = 'a key of thirty-two characters..';
    ({ lab } = await createBoothRing({ hosts, sites: [SITE, OTHER], arbitrators: [], key, lines }));
    [node, other] = lab.hosts;
    for (const host of lab.hosts) {
      // Only the second site, which has no cluster of its own but the stand-in for one, has to be told.
      const told = host === other ? 'cluster = pacemaker\n' : '';
      await host.writeConfiguration(
        'booth.local.conf',
        `state-dir = ${host.folder}/state\n${told}`,
      );
    }
    await startPacemakerSite('site1', [node]);
    await installGeobooth(node, '/usr/sbin');
  });
  afterAll(() => lab.dispose());

  test('it is seen among the processes, and says of itself, what booth does', async () => {
    const start = `boothd daemon && timeout 60 sh -c 'until booth list; do sleep 0.1; done' >/dev/null 2>&1`;
    const look = 'ps -C boothd -o comm=,args=; booth status | sed "s/pid=[0-9]*//g; s,//,/,"';
    const end = 'pkill -x boothd; while pgrep -x boothd; do sleep 0.1; done >/dev/null';
    const seen: string[] = [];
    for (const kind of ['c', 'geobooth'] as const) {
      const place = `export PATH=${join(programPath(kind, 'boothd'), '..')}:$PATH`;
      seen.push(await other.say(`${place}; { ${start}; ${look}; ${end}; } 2>/dev/null`));
    }
    expect(seen[0]).toContain(`boothd /etc/booth/booth.conf site for [${OTHER}]:9929`);
    expect(seen[1]).toBe(seen[0]);
  });

  test('pcs makes the service, sees it, and starts it anew', async () => {
    await other.say(`${distDirectory}/boothd daemon`);
    await node.say(`pcs booth create ip ${SITE}`);
    await untilServing();
    const votes = (host: Host) => host.run(`grep abstention-ended ${host.folder}/state/daemon.log`);
    await waitUntil(
      'both members to vote',
      async () => (await Promise.all([votes(node), votes(other)])).every(({ code }) => code === 0),
      WAIT,
    );
    const status = await node.say('pcs booth status 2>/dev/null');
    expect(status).toMatch(/^TICKETS:\nticket: T, leader: NONE\n\nPEERS:\nsite +10\.77\.3\.2, /);
    expect(status).toMatch(/\nDAEMON STATUS:\nbooth_lockpid=\d+ .*booth_state=started /);
    const before = await node.say('pgrep -x boothd');
    await node.say('pcs booth restart');
    expect(await node.say('pgrep -x boothd')).not.toBe(before);
  });

  test('pcs grants and revokes, and hears why not', async () => {
    await node.say('pcs booth ticket grant T');
    await untilStored('true');
    expect(await node.say('booth list')).toContain(`leader: ${SITE}, expires: `);
    await node.say('pcs booth ticket revoke T');
    await untilStored('false');
    const refused = await node.run('pcs booth ticket grant nothing');
    expect(refused.code).toBe(1);
    expect(refused.stderr).toContain('"nothing" does not exist');
  });

  test('Pacemaker itself is restarted, and the ticket stays with its site', async () => {
    const group =
      '<group id="shop"><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></group>';
    await node.say(`cibadmin -C -o resources -X '${group}'`);
    await node.say('pcs constraint ticket add T shop');
    await node.say('pcs booth ticket grant T');
    await untilRunning();
    const end = 'pkill -x pacemakerd; while pgrep -x pacemakerd; do sleep 0.1; done >/dev/null';
    await node.say(`${end}; ! pgrep -x boothd`);
    expect(await other.say('booth list')).toContain(`leader: ${SITE}, expires: `);
    await node.say('setsid pacemakerd -f >/dev/null 2>&1 </dev/null &');
    await untilServing();
    await untilStored('true');
    await untilRunning();
    expect(await other.say('booth list')).toContain(`leader: ${SITE}, expires: `);
  });

  test('renewals go on, and nothing stops, while the cluster loses its controller again and again', async () => {
    const before = await started();
    const stored = await expires();
    await waitUntil(
      'a renewal meanwhile',
      async () => {
        await node.say('pkill -KILL -x pacemaker-contr || true');
        return (await expires()) !== stored;
      },
      { ...WAIT, everyMs: 500 },
    );
    await waitUntil(
      'an election',
      // One that has asked before the controller was there never ends.
      async () => (await node.run('timeout 5 crmadmin --dc_lookup')).code === 0,
      WAIT,
    );
    expect(await other.say('booth list')).toContain(`leader: ${SITE}, expires: `);
    expect(await started()).toBe(before);
  });

  test('pcs pushes an old copy of the configuration, with a lease that is over, and nothing stops', async () => {
    const before = await started();
    const copy = `${node.folder}/copy.xml`;
    await node.say(`pcs cluster cib ${copy}`);
    const copied = await expires();
    const epoch = () => node.say(`cibadmin -Q | grep -o ' epoch="[0-9]*"'`);
    const epochBefore = await epoch();
    await waitUntil('a renewal', async () => (await expires()) !== copied, WAIT);
    expect(await epoch()).toBe(epochBefore);
    // As if it were older still.
    const over = '/geobooth-lease-T-until-end/s/ end="[^"]*"/ end="2026-01-01T00:00:00Z"/';
    await node.say(`sed -i '${over}; s/ expires="[0-9]*"/ expires="1767225600"/' ${copy}`);
    const more = 'more';
    await node.say(`pcs -f ${copy} resource create ${more} ocf:pacemaker:Dummy`);
    await node.say(`pcs cluster cib-push ${copy}`);
    await waitUntil(
      'what is new to run',
      async () => (await node.run(`crm_resource -r ${more} -W`)).stdout.includes('alpha'),
      WAIT,
    );
    expect(await started()).toBe(before);
    await node.say('pcs booth ticket revoke T');
    await untilStored('false');
  });

  test("booth's own agents find what they ask for", async () => {
    const geostore = 'OCF_RESKEY_booth_ticket=T';
    const owned = `OCF_RESKEY_dir=${node.folder}/owned`;
    for (const [agent, parameters] of [
      ['booth/geostore', geostore],
      ['booth/sharedrsc', owned],
    ] as const) {
      expect(await act(agent, 'validate-all', parameters)).toBe(0);
      expect(await act(agent, 'monitor', parameters)).toBe(7);
      expect(await act(agent, 'start', parameters)).toBe(0);
      expect(await act(agent, 'monitor', parameters)).toBe(0);
      const stored = await node.run('geostore get -s other database');
      expect(stored.stdout).toBe(agent === 'booth/geostore' ? 'ready\n' : '');
      expect(await act(agent, 'stop', parameters)).toBe(0);
      expect(await act(agent, 'monitor', parameters)).toBe(7);
    }
  });

  test('service-runnable says whether a service would run with the ticket', async () => {
    const add = (scope: string, xml: string) => node.say(`cibadmin -C -o ${scope} -X '${xml}'`);
    await add('resources', '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>');
    await add('constraints', '<rsc_ticket id="tied" ticket="T" rsc="web"/>');
    const contract = 'BOOTH_TICKET=T BOOTH_CONF_PATH=/etc/booth/booth.conf';
    const ask = (resource: string) =>
      node.run(`${contract} ${distDirectory}/handlers/service-runnable ${resource}`);
    expect(await ask('web')).toMatchObject({ code: 0, stdout: '', stderr: '' });
    expect((await ask('missing')).stderr).toMatch(/unknown resource in .*: missing/);
    await add('constraints', '<rsc_location id="not" rsc="web" node="alpha" score="-INFINITY"/>');
    const refused = await ask('web');
    expect(refused.code).toBe(1);
    expect(refused.stderr).toMatch(/web would not run: \w/);
    // What an administrator has stopped keeps no ticket from moving.
    await node.say('crm_resource -r web --meta -p target-role -v Stopped');
    expect((await ask('web')).code).toBe(0);
  });

  test('our own agent does what an agent must, and sees more than a process', async () => {
    const own = 'geobooth/booth-site';
    await node.say('pcs booth remove');
    await node.say(`ln -s ${distDirectory}/agents ${agents}/geobooth`);
    await node.say(`ip addr add ${SITE}/24 dev eth0`);
    expect(await node.say(`ocf-tester -n tried ${agents}/${own}`)).toContain('passed all tests');
    expect(await act(own, 'validate-all', 'OCF_RESKEY_config=missing')).toBe(5);
    expect(await act(own, 'start')).toBe(0);
    expect(await act(own, 'reload')).toBe(0);

    await node.say('pkill -STOP -x boothd');
    expect(await act(own, 'monitor')).toBe(1);
    await node.say('pkill -CONT -x boothd');
    await waitUntil('it to answer again', async () => (await act(own, 'monitor')) === 0, WAIT);
    await node.say('pkill -STOP -x pacemakerd; pkill -KILL -x pacemaker-based');
    const blind = await waitUntil(
      'the cluster to be missed',
      async () => {
        const seen = await perform(own, 'monitor');
        return seen.code === 0 ? null : seen;
      },
      WAIT,
    );
    expect(blind.code).toBe(1);
    expect(blind.stderr).toMatch(/state of the cluster is unknown: .*Could not connect to the CIB/);
    await node.say('pkill -CONT -x pacemakerd');
    await waitUntil('it to be seen again', async () => (await act(own, 'monitor')) === 0, WAIT);
    await other.say('pkill -x boothd');
    await waitUntil('the ring to be missed', async () => (await act(own, 'monitor')) === 190, WAIT);
    expect(await act(own, 'stop')).toBe(0);
    expect(await act(own, 'monitor')).toBe(7);
    await node.say(`ip addr del ${SITE}/24 dev eth0`);
  });

  test('crmsh sets up a ring and its service', async () => {
    await node.say('rm /etc/booth/booth.conf');
    const clusters = `--clusters "site1=${SITE} site2=${OTHER}" --tickets T`;
    await node.say(`crm cluster geo_init -y ${clusters}`);
    await node.say('crm resource start g-booth');
    await untilServing();
    expect(await node.say('booth list')).toMatch(/^ticket: T, leader: \S+$/i);
    await node.say('crm resource stop g-booth');
    await waitUntil('its end', async () => (await node.run('booth status')).code === 7, WAIT);
  });
});
