/** A daemon starts, and `booth status` sees it, on an interface without carrier and at an address from NAME.local.conf. */
import { writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { PATIENT } from './member-process.ts';
import { makeRing, type Ring } from './ring.ts';

const filesOf = (ring: Ring): string[] => [
  '-c',
  ring.configOf(1),
  '-l',
  ring.pathOf(1, 'lock.pid'),
];
const statusOf = (ring: Ring) => ring.run(1, ['booth status -S', ...filesOf(ring)]);

describeWith(['linux', 'root', 'namespaces', 'geobooth-build'], 'without carrier', () => {
  test('the daemon starts, is seen, and is found by its own clients', async () => {
    const ring = await makeRing({ hasHosts: true, arbitrators: 0 });
    onTestFinished(ring.close);
    const host = ring.lab.host('site1');
    await host.say(`ip link delete eth0 && ip link add eth0 type veth peer name cable &&
      ip addr add ${host.address}/24 dev eth0 && ip link set eth0 up`);
    // Without `self`, the programs must find the address.
    writeFileSync(
      ring.pathOf(1, 'ring.local.conf'),
      `cluster = none\nstate-dir = ${ring.stateDirOf(1)}\n`,
    );
    const daemon = await host.spawn(`${distDirectory}/boothd`, ['daemon', '-S', ...filesOf(ring)]);
    await daemon.waitForOutput(/abstaining/, PATIENT);
    const status = await statusOf(ring);
    expect(status, status.stderr).toMatchObject({ code: 0 });
    expect(status.stdout).toContain('booth_addr_string=');
    const list = await ring.run(1, ['booth list -c', ring.configOf(1)]);
    expect(list, list.stderr).toMatchObject({ code: 0, stdout: 'ticket: t, leader: NONE\n' });
  });
});

describeWith(['linux', 'geobooth-build'], 'listen in NAME.local.conf', () => {
  test('is where the daemon listens and where status looks for it', async () => {
    const ring = await makeRing();
    onTestFinished(ring.close);
    const listen = `${ring.addressOf(1)}9`;
    ring.addLocal(1, `listen = ${listen}`);
    const daemon = await ring.start(1);
    const status = await statusOf(ring);
    expect(status).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`${listen} port ${ring.port}`),
    });
    await daemon.stop();
    expect((await statusOf(ring)).code).toBe(7);
  });
});
