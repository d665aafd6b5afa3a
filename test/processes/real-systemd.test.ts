/**
 * A site on a host that a real systemd has booted: the daemon as the unit of the README, and under its ticket a unit
 * that is started, killed behind our back, recovered, adopted by the next daemon, and stopped with the ticket.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { createLab, type Lab } from '../lab/lab.ts';
import { withUnits, unitProperty } from '../lab/systemd-host.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';
import { waitUntil } from '../support/wait-until.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'systemd',
  'control-groups',
  'geobooth-build',
] as const;
const WAIT = { timeoutMs: 60_000, everyMs: 200 };

describeWith(needs, 'under a real systemd', () => {
  let folder: TemporaryDirectory;
  let lab: Lab;
  let host: Host;
  const place = (name: string): string => join(folder.path, name);
  const geo = (line: string) =>
    host.exec(join(distDirectory, 'geo'), [...line.split(' '), '-c', place('ring.conf')]);
  const until = (unit: string, state: string): Promise<unknown> =>
    waitUntil(
      `${unit} to be ${state}`,
      async () => {
        const seen = await unitProperty(host, unit, 'ActiveState');
        if (seen === state) return true;
        throw new Error(`${seen}; ${(await geo('status')).stdout}`);
      },
      WAIT,
    );
  const pidOf = (unit: string): Promise<string> => unitProperty(host, unit, 'MainPID');

  beforeAll(async () => {
    folder = await makeTemporaryDirectory('systemd');
    mkdirSync(place('state'), { mode: 0o700 });
    writeFileSync(
      place('ring.conf'),
      'site = 127.0.0.1\nticket = "t"\nmode = MANUAL\nticket = "k"\nexpire = 15\ntimeout = 1\nretries = 3\n',
    );
    writeFileSync(place('ring.local.conf'), `state-dir = ${place('state')}\napi-listen = off\n`);
    const daemon = `${join(distDirectory, 'boothd')} daemon -S -c ${place('ring.conf')}`;
    const boot = withUnits({
      'geobooth.service': `[Unit]
Wants=network-online.target
After=network-online.target
[Service]
Type=notify
ExecStart=${daemon} -l ${place('lock')}
Restart=on-failure
RestartSec=1
KillMode=process
`,
      'stubborn.service': `[Service]\nRestart=always\nTimeoutStopSec=600\nExecStart=/bin/sh -c "trap '' TERM; setsid sleep 901 & sleep 902"\n`,
      'page.service': `[Service]\nExecStartPre=/usr/bin/test ! -e ${place('broken')}\nExecStart=/bin/sleep infinity\n`,
    });
    lab = await createLab({ hosts: [{ name: 'alpha', address: '10.77.0.1', boot }] });
    host = lab.host('alpha');
  });
  afterAll(async () => {
    await lab.dispose();
    await folder.remove();
  });

  it('the daemon tells when it serves', async () => {
    const { code, stderr } = await host.run('systemctl start geobooth');
    expect(stderr).toBe('');
    expect(code).toBe(0);
    expect(existsSync(place('lock'))).toBe(true);
    expect((await geo('status')).code).toBe(0);
  });

  it('a unit runs when its ticket is granted', async () => {
    const made = await geo('resource create page systemd:page op monitor interval=1s --wait');
    expect(made).toMatchObject({ code: 0, stderr: '' });
    expect(await unitProperty(host, 'page', 'ActiveState')).toBe('active');
    expect(await geo('constraint ticket add t page --wait')).toMatchObject({ code: 0 });
    expect(await unitProperty(host, 'page', 'ActiveState')).toBe('inactive');
    expect(await geo('booth ticket grant t')).toMatchObject({ code: 0 });
    await until('page', 'active');
  });

  it('a unit that is killed is started again', async () => {
    const before = await pidOf('page');
    await host.run('systemctl kill -s KILL page');
    await waitUntil(
      'another process',
      async () => !['0', before].includes(await pidOf('page')),
      WAIT,
    );
    await until('page', 'active');
  });

  it('a unit goes on while the daemon is killed and started again, and is looked after', async () => {
    const [daemon, page] = [await pidOf('geobooth'), await pidOf('page')];
    await host.run('systemctl kill --kill-who=main -s KILL geobooth');
    await waitUntil(
      'another daemon',
      async () => !['0', daemon].includes(await pidOf('geobooth')),
      WAIT,
    );
    await until('geobooth', 'active');
    expect(await host.run('systemctl restart geobooth')).toMatchObject({ code: 0 });
    expect(await pidOf('page')).toBe(page);
    await host.run('systemctl kill -s KILL page');
    await waitUntil(
      'another process',
      async () => !['0', page].includes(await pidOf('page')),
      WAIT,
    );
  });

  it('a unit that does not start is a failure with its reason', async () => {
    writeFileSync(place('broken'), '');
    const { code, stderr } = await geo('resource restart page');
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^Error: page is not running: its start on \S+ failed: Job for page\.service failed/,
    );
    rmSync(place('broken'));
    await host.run('systemctl reset-failed page');
    expect(await geo('resource cleanup page')).toMatchObject({ code: 0 });
    await until('page', 'active');
  });

  it('a unit that ignores its stop is killed at the deadline, and systemd does not restart it', async () => {
    expect(
      await geo(
        'resource create stubborn systemd:stubborn op stop timeout=600s meta kill-at-deadline=true --ticket k --wait',
      ),
    ).toMatchObject({ code: 0 });
    expect(await geo('booth ticket grant k -w')).toMatchObject({ code: 0 });
    await until('stubborn', 'active');
    expect(await unitProperty(host, 'stubborn', 'Restart')).toBe('no');
    await host.run('systemctl stop geobooth');
    await waitUntil(
      'its processes to end',
      async () => (await host.exec('pgrep', ['-f', '^sleep 90[12]'])).code === 1,
      WAIT,
    );
    expect(await unitProperty(host, 'stubborn', 'NRestarts')).toBe('0');
    await host.run('systemctl start geobooth');
    await until('stubborn', 'active');
    await geo('booth ticket revoke k');
    await waitUntil('the kill after a revoke', async () => (await pidOf('stubborn')) === '0', WAIT);
  });

  it('a unit stops with its ticket', async () => {
    expect(await geo('booth ticket revoke t')).toMatchObject({ code: 0 });
    await until('page', 'inactive');
    expect(await host.run('systemctl stop geobooth')).toMatchObject({ code: 0 });
    expect(await unitProperty(host, 'geobooth', 'Result')).toBe('success');
  });
});
