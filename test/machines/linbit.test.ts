/** LINBIT's agent with geobooth's handler, at an embedded site and at a Pacemaker site. */
import { expect, test } from 'vitest';
import { expectNoHarm, suffer } from '../lab/ordeal.ts';
import { prepareDisks, put, restoreRing, type } from './page.ts';
import { withoutDrbd } from './rings.ts';
import { describeMachines, serverAt, until, untilStatus, useScene } from './scene.ts';
import { cutOffHolder } from './steps.ts';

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

/**
 * Pacemaker plans again after each renewal, and the agent is a large shell script, so renewals and monitors are rare. MariaDB has the stop
 * timeout of the example, because a busy machine's systemd can need over 10 s to answer, and Pacemaker does nothing after a failed stop.
 */
const ringFile = withoutDrbd
  .replace('timeout: 10s', 'timeout: 25s')
  .replace(
    /expire: [^]*retries: 3/,
    ['expire: 100', 'renewal-freq: 20', 'timeout: 4', 'retries: 3', 'start-at: paris'].join(
      '\n    ',
    ),
  )
  .replace(
    '    resources:\n',
    `    resources:
      - name: disk
        agent: ocf:linbit:drbd
        parameters: { drbd_resource: r0 }
        clone: { promotable: true, notify: true }
        operations:
          demote: { timeout: 10s }
          stop: { timeout: 10s }
          notify: { timeout: 10s }
          monitor: [{ interval: 30s, timeout: 90s, role: Promoted }, { interval: 31s, timeout: 90s, role: Unpromoted }]
`,
  );

describeMachines("LINBIT's agent", () => {
  const scene = useScene();

  test('is not called ready without the handler', async () => {
    const { paris, lyon } = scene;
    await put(lyon, '/etc/corosync/corosync.conf', COROSYNC);
    await lyon.say('systemctl start pacemaker');
    await until('Pacemaker', () => lyon.say('crm_attribute --name stonith-enabled --update false'));
    await prepareDisks(scene);
    await restoreRing(scene, 'bareTicket', { lyon: 'cluster = pacemaker' });
    await paris.say('drbdadm secondary r0');
    await put(paris, 'ring.yaml', ringFile);
    await paris.say('geo apply ring.yaml');
    await scene.ledger.nextCommit([paris.address]);
    await untilStatus(scene.lab, /^shop up at paris[^]*UNPROTECTED[^]*geo drbd protect shop r0/);
  });

  test('gets the handler while the service runs', async () => {
    const server = await serverAt(scene.paris);
    await type(scene, 'Protect an existing resource');
    await expectNoHarm(scene);
    expect(await serverAt(scene.paris)).toBe(server);
  });

  test.each(['paris', 'lyon'])('stops at %s when that holder is cut off', async (name) => {
    const stage = await scene.settle();
    expect(stage.holder).toBe(name);
    await suffer(scene, cutOffHolder, stage);
  });
});
