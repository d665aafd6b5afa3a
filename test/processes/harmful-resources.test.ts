/** A host with a management address, a default route and a service address that was added by hand, in a network namespace. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';

const NETWORK = `ip link set lo up; ip link add eth0 type veth peer name eth1; ip link set eth0 up; ip link set eth1 up
for one in 192.0.2.1/24 192.0.2.10/24 198.51.100.1/24; do ip address add $one dev eth0; done
ip route add default dev eth0; exec "$@"`;

/** It has the parameters of the real agents, and finds nothing running. */
const AGENT = `#!/bin/sh
[ "$1" = meta-data ] || exit 7
echo '<resource-agent name="x"><parameters><parameter name="ip"/><parameter name="destination"/></parameters>
<actions><action name="monitor" depth="0"/><action name="monitor" depth="10"/></actions></resource-agent>'`;

async function host() {
  const { path, remove } = await makeTemporaryDirectory('harmful');
  onTestFinished(remove);
  mkdirSync(join(path, 'resource.d/test'), { recursive: true });
  for (const type of ['IPaddr2', 'Route']) {
    writeFileSync(join(path, 'resource.d/test', type), AGENT);
    chmodSync(join(path, 'resource.d/test', type), 0o755);
  }
  writeFileSync(join(path, 'booth.local.conf'), `state-dir = ${path}/state\ncluster = embedded\n`);
  const geo = async (words) => {
    const program = ['env', `OCF_ROOT=${path}`, join(distDirectory, 'geo'), ...words.split(' ')];
    const { code, stdout } = await runCommand(
      'unshare',
      ['--net', 'sh', '-ec', NETWORK, 'sh', ...program, '-c', join(path, 'booth.conf'), '--json'],
      { timeoutMs: 120_000 },
    );
    return { code, findings: JSON.parse(stdout).findings };
  };
  return { path, geo };
}

const harms = ({ findings }) => findings.filter(({ code }) => code === 'harmful-resource');

describeWith(['linux', 'root', 'namespaces', 'geobooth-build'], 'the parts of a host', () => {
  test('geo apply refuses them even with --force', { timeout: 120_000 }, async () => {
    const { path, geo } = await host();
    writeFileSync(
      join(path, 'ring.yaml'),
      `sites: { a: 192.0.2.1, b: 192.0.2.2 }
tickets:
  web:
    resources:
      - { name: service, agent: "ocf:test:IPaddr2", parameters: { ip: 192.0.2.10 } }
      - { name: management, agent: "ocf:test:IPaddr2", parameters: { ip: 198.51.100.1 } }
      - { name: route, agent: "ocf:test:Route", parameters: { destination: 0.0.0.0/0 } }`,
    );
    const result = await geo(`apply ${path}/ring.yaml --force --dry-run`);
    expect(result.code).toBe(1);
    expect(harms(result)).toMatchObject([6, 7].map((line) => ({ where: { line } })));
  });

  test('geo resource create ties one only with --force', { timeout: 120_000 }, async () => {
    const { geo } = await host();
    const line = 'resource create m ocf:test:IPaddr2 ip=198.51.100.1 --ticket web --dry-run';
    const [plain, forced] = [await geo(line), await geo(`${line} --force`)];
    expect([plain.code, harms(plain).length]).toEqual([1, 1]);
    expect([forced.code, harms(forced)[0].severity]).toEqual([0, 'warning']);
    expect(forced.findings.map(({ message }) => message).join()).toContain('depth 10');
  });
});
