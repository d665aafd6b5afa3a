/** A ring over IPv6, on one host whose loopback has three addresses: UDP and TCP, authentication, grant, list and failover. */
import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { createLab } from '../lab/lab.ts';
import { describeWith } from '../support/requirements.ts';
import { hasMemory } from './member-process.ts';
import { makeRing } from './ring.ts';

const addresses = ['fd00:77::1', 'fd00:77:0:0::2', 'FD00:77::3'];

describeWith(['linux', 'root', 'namespaces', 'geobooth-build'], 'a ring over IPv6', () => {
  test('elects, lists and fails over', async () => {
    const lab = await createLab({ hosts: [{ name: 'alpha', address: '10.77.0.1' }] });
    onTestFinished(lab.dispose);
    const host = lab.host('alpha');
    const ring = await makeRing();
    onTestFinished(ring.close);
    for (const [index, address] of addresses.entries()) {
      await host.say(`ip -6 addr add ${address}/128 dev lo nodad`);
      ring.editConfig((text) => text.replace(ring.addresses[index], address));
      rmSync(ring.pathOf(index + 1, 'ring.local.conf'));
    }
    const command = host.running().enter(['boothd']);
    const start = (self: string, index: number) =>
      ring.start(index + 1, { command, arguments: ['--self', self] }).then(hasMemory);
    await Promise.all(addresses.map(start));
    const booth = (line: string) => host.say(`booth ${line} -c ${ring.configOf(1)} 2>/dev/null`);

    expect(await booth('grant -w -s fd00:77::1 t')).toBe('');
    // Another spelling of the same address finds its member.
    const list = () => booth('list -s fd00:77::3');
    expect(await list()).toMatch(/^ticket: t, leader: fd00:77::1, expires: \d{4}-/);
    await ring.member(1).kill();
    await ring.until<{ leader: string }>(3, '/tickets/t', ({ leader }) => leader === addresses[1]);
    expect(await list()).toContain('leader: fd00:77:0:0::2');
  });
});
