/** LINBIT's agent with geobooth's handler, at an embedded site and at a Pacemaker site. */
import { expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import {
  expectProtected,
  expectSafe,
  expectStopped,
  bareTicket,
  prepareDisks,
  put,
  serverAt,
  STEP_MS,
  type,
  until,
  untilCommits,
  untilStatus,
  useScene,
  withoutDrbd,
} from './scene.ts';

const COROSYNC = `totem {
  version: 2
  cluster_name: lyon
  token: 60000
  crypto_cipher: none
  crypto_hash: none
}
quorum {
  provider: corosync_votequorum
}
nodelist {
  node {
    name: lyon
    nodeid: 1
    ring0_addr: 127.0.0.1
  }
}`;

/** The agent is a large shell script, and so is slow under emulation. */
const ringFile = withoutDrbd.replace('expire: 250', 'expire: 300\n    start-at: paris').replace(
  '    resources:\n',
  `    resources:
      - name: disk
        agent: ocf:linbit:drbd
        parameters: { drbd_resource: r0 }
        clone: { promotable: true, notify: true }
        operations:
          demote: { timeout: 15s }
          stop: { timeout: 15s }
          notify: { timeout: 10s }
          monitor: [{ interval: 30s, timeout: 90s, role: Promoted }, { interval: 31s, timeout: 90s, role: Unpromoted }]
`,
);

describeWith(['root', 'qemu'], "LINBIT's agent", () => {
  const scene = useScene(bareTicket, (site) => (site === 'lyon' ? 'cluster = pacemaker\n' : ''));

  test('is not called ready without the handler', { timeout: STEP_MS }, async () => {
    const { paris, lyon } = scene.lab;
    await put(lyon, '/etc/corosync/corosync.conf', COROSYNC);
    await lyon.say('systemctl start pacemaker');
    await until('Pacemaker', () => lyon.say('crm_attribute --name stonith-enabled --update false'));
    await lyon.say('systemctl reset-failed; systemctl restart booth@booth');
    await prepareDisks(scene);
    await paris.say('drbdadm secondary r0');
    await put(paris, 'ring.yaml', ringFile);
    await paris.say('geo apply ring.yaml', STEP_MS);
    await untilCommits(scene, paris);
    await untilStatus(scene, /^shop up at paris[^]*UNPROTECTED[^]*geo drbd protect shop r0/);
  });

  test('gets the handler while the service runs', { timeout: STEP_MS }, async () => {
    const server = await serverAt(scene.lab.paris);
    await type(scene, 'Protect an existing resource');
    await expectProtected(scene);
    expect(await serverAt(scene.lab.paris)).toBe(server);
  });

  test.each(['paris', 'lyon'] as const)(
    'stops at %s when that holder is cut off',
    { timeout: STEP_MS },
    async (name) => {
      const { lab } = scene;
      const holder = lab[name];
      await lab.cut(holder, 'ring', 'data');
      await expectSafe(scene, await untilCommits(scene, lab.otherThan(holder)));
      await expectStopped(holder);
      await lab.heal(holder, 'ring', 'data');
      await expectProtected(scene);
    },
  );
});
