/**
 * A host that shuts down, under a real systemd: the site stops its resources in order and gives its ticket away, however
 * long that takes. The other members run beside systemd, and go on.
 */
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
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
const members = ['127.0.0.1', '127.0.0.2', '127.0.0.3'] as const;
const [here, there, arbitrator] = members;

describeWith(needs, 'a host that shuts down', () => {
  let folder: TemporaryDirectory;
  let lab: Lab;
  let host: Host;
  const place = (name: string): string => join(folder.path, name);
  const configOf = (member: string): string => `-c ${place(`${member}/ring.conf`)}`;
  const daemonOf = (member: string): string =>
    `${join(distDirectory, 'boothd')} daemon ${configOf(member)} -l ${place(`${member}/pid`)}`;
  const geo = async (member: string, line: string): Promise<string> => {
    const words = `${line} ${configOf(member)}`.split(' ');
    const { code, stdout, stderr } = await host.exec(join(distDirectory, 'geo'), words);
    if (code !== 0) throw new Error(`${line}: ${stdout}${stderr}`);
    return stdout;
  };
  const holder = async (): Promise<unknown> => {
    const { tickets } = JSON.parse(await geo(there, 'status --output-format json')) as {
      readonly tickets: readonly { readonly leader: unknown }[];
    };
    return tickets[0]?.leader;
  };
  const stateOf = (): Promise<string> => unitProperty(host, 'geobooth', 'ActiveState');
  const calls = (): readonly string[] =>
    existsSync(place('calls')) ? readFileSync(place('calls'), 'utf8').trimEnd().split('\n') : [];

  beforeAll(async () => {
    folder = await makeTemporaryDirectory('shutdown');
    for (const member of members) {
      mkdirSync(place(member), { mode: 0o700 });
      writeFileSync(
        place(`${member}/ring.conf`),
        `site = ${here}\nsite = ${there}\narbitrator = ${arbitrator}\nticket = "t"\nexpire = 120\ntimeout = 3\n`,
      );
      writeFileSync(
        place(`${member}/ring.local.conf`),
        `self = ${member}\nstate-dir = ${place(member)}\napi-listen = off\n`,
      );
    }
    mkdirSync(place('ocf/resource.d/test'), { recursive: true });
    const agent = place('ocf/resource.d/test/slow');
    writeFileSync(
      agent,
      `#!/bin/sh
       state=${place('running')}-$OCF_RESOURCE_INSTANCE
       case $1 in
         start) : >$state ;;
         stop) [ -e $state ] || exit 0; sleep 7; rm $state; echo "stop $OCF_RESOURCE_INSTANCE" >>${place('calls')} ;;
         monitor) [ -e $state ] || exit 7 ;;
       esac\n`,
    );
    chmodSync(agent, 0o755);
    const boot = withUnits({
      'geobooth.service': `[Unit]
After=network-online.target
[Service]
Type=notify
Environment=OCF_ROOT=${place('ocf')}
ExecStart=${daemonOf(here)} -S
KillMode=process
TimeoutStopSec=5
`,
      'page.service': `[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sh -c 'echo stop unit >>${place('calls')}'\n`,
    });
    lab = await createLab({ hosts: [{ name: 'alpha', address: '10.77.0.1', boot }] });
    host = lab.host('alpha');
    for (const member of [there, arbitrator]) await host.run(daemonOf(member));
  });
  afterAll(async () => {
    await lab.dispose();
    await folder.remove();
  });

  it('stops its resources in order, then another site has the ticket', async () => {
    const { code, stderr } = await host.run('systemctl start geobooth');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    // With the ticket here first, tying the resources to it stops none of those that already run.
    await geo(there, `booth ticket grant t ${here} -w`);
    const agents = { first: 'ocf:test:slow', unit: 'systemd:page', second: 'ocf:test:slow' };
    for (const [name, agent] of Object.entries(agents))
      await geo(here, `resource create ${name} ${agent} --force --group g`);
    await geo(here, 'constraint ticket add t g');
    await waitUntil('the resources', () => existsSync(place('running-second')), WAIT);
    await host.run('systemctl start --no-block shutdown.target');
    // Long before the lease of two minutes would end.
    await waitUntil('the other site', async () => (await holder()) === there, WAIT);
    expect(calls()).toEqual(['stop second', 'stop unit', 'stop first']);
    await waitUntil('the daemon to end', async () => (await stateOf()) === 'inactive', WAIT);
    expect(await unitProperty(host, 'geobooth', 'Result')).toBe('success');
    // Nothing is left that would have to be killed.
    const { stdout } = await host.run('ps -eo args');
    expect(stdout.split('\n').filter((line) => line.includes(place(here)))).toEqual([]);
  });
});
