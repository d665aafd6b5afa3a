// The unit that Debian's booth comes with, as it is, under a real systemd: it runs our daemon in place of booth's.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { createLab, type Lab } from '../lab/lab.ts';
import { installGeobooth } from '../lab/members.ts';
import { withUnits, unitProperty } from '../lab/systemd-host.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';

const needs = [
  ...(['linux', 'root', 'namespaces', 'systemd', 'control-groups'] as const),
  ...(['geobooth-build', 'debian-booth'] as const),
] as const;
const unitOf = (name: string): string => readFileSync(join('/lib/systemd/system', name), 'utf8');

describeWith(needs, 'booth@.service of Debian', () => {
  let lab: Lab;
  let host: Host;
  /** Of "geo booth enable" while the unit still runs booth's own daemon. */
  let refused: Awaited<ReturnType<Host['exec']>>;
  const run = (line: string) => host.run(line);

  beforeAll(async () => {
    const names = ['booth@.service', 'booth.service'];
    const units = Object.fromEntries(names.map((name) => [name, unitOf(name)]));
    const page = '[Service]\nExecStart=/bin/sleep infinity\n';
    const boot = withUnits({ ...units, 'page.service': page });
    lab = await createLab({ hosts: [{ name: 'alpha', address: '10.77.0.1', boot }] });
    host = lab.host('alpha');
    await host.say('mount -t tmpfs -o mode=755 tmpfs /etc/booth');
    const files = {
      'ring.conf': 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 127.0.0.1\nticket = "T"\n',
      'ring.local.conf': `state-dir = ${host.folder}/ring\n`,
      'site.conf': 'site = 127.0.0.1\nticket = "T"\nmode = MANUAL\n',
      'site.local.conf': `state-dir = ${host.folder}/site\ncluster = embedded\n`,
    };
    for (const [name, text] of Object.entries(files)) await host.writeConfiguration(name, text);
    refused = await host.exec(join(distDirectory, 'geo'), ['booth', 'enable', '--name', 'ring']);
    // This kind of host shares /usr with the machine.
    const layers = 'lowerdir=/usr/sbin,upperdir=/run/sbin,workdir=/run/sbin-work';
    await host.say(`mkdir /run/sbin{,-work} && mount -t overlay overlay -o ${layers} /usr/sbin`);
    await installGeobooth(host, '/usr/sbin');
  });
  afterAll(() => lab.dispose());

  test('is not enabled by geo while it runs the daemon of booth', async () => {
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain(
      'not enabled, because booth@ring.service belongs to booth, not to geobooth: it runs /usr/sbin/boothd',
    );
    expect((await run('systemctl is-enabled booth@ring')).stdout).toBe('disabled\n');
  });

  test('starts, restarts and stops the arbitrator', async () => {
    const status = async (): Promise<string> => {
      const { code, stdout, stderr } = await run('booth status -c ring -S');
      if (code === 0 && stdout.includes('booth_state=started')) return stdout;
      throw new Error(stdout + stderr);
    };
    expect(await run('systemctl start booth@ring')).toMatchObject({ code: 0, stderr: '' });
    const pid = await unitProperty(host, 'booth@ring', 'MainPID');
    const line = await waitUntil('the daemon to serve', status);
    expect(line).toContain(`booth_pid=${pid} booth_state=started booth_type=arbitrator `);
    const health = await waitUntil('both silent sites to be noticed', async () => {
      const checked = await run('geo booth health --name ring');
      return checked.stdout.split('does not answer').length === 3 && checked;
    });
    expect(health.code).toBe(5);
    expect(await run('systemctl restart booth@ring')).toMatchObject({ code: 0, stderr: '' });
    expect(await waitUntil('the next one to serve', status)).not.toContain(`booth_pid=${pid} `);
    expect(await run('systemctl stop booth@ring')).toMatchObject({ code: 0, stderr: '' });
    expect(await unitProperty(host, 'booth@ring', 'Result')).toBe('success');
    expect((await run('booth status -c ring')).code).toBe(7);
  });

  test('restarts a site with its ticket held and its service running', async () => {
    const { say } = host;
    // What is enabled is written down in the machine's own folder.
    const enabled = '/etc/systemd/system';
    await say(`mount -t tmpfs tmpfs ${enabled} && geo booth enable --name site`);
    await say(`test -L ${enabled}/multi-user.target.wants/booth@site.service`);
    await say('geo booth start --name site');
    await waitUntil('the daemon to serve', () => say('booth status -c site'));
    await say('geo resource create page systemd:page --name site');
    await say('geo constraint ticket add T page --name site');
    await say('geo grant T --name site');
    await waitUntil(
      'the service to run',
      async () => (await unitProperty(host, 'page', 'ActiveState')) === 'active',
    );
    const page = await unitProperty(host, 'page', 'MainPID');
    await say('systemctl restart booth@site');
    await waitUntil('the next one to serve', () => say('booth status -c site'));
    expect(await say('booth list -c site')).toContain('leader: 127.0.0.1');
    await waitUntil('the service to be looked at', async () =>
      (await say('geo resource status page --name site')).includes('Started'),
    );
    expect(await unitProperty(host, 'page', 'MainPID')).toBe(page);
    await say('systemctl stop booth@site');
    expect(await unitProperty(host, 'booth@site', 'Result')).toBe('success');
    expect((await run('booth status -c site')).code).toBe(7);
  });
});
