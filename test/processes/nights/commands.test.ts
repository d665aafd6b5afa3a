/** Nights in which somebody types a command: what it answers, how long that takes, and with which exit code. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { startDeadManRing, type DeadManRing } from '../dead-man-ring.ts';
import { TICKET } from '../member-process.ts';
import { askSurfaces, expectTold, untilVerdict } from './surfaces.ts';

describeWith(['linux', 'geobooth-build'], 'nights of commands', () => {
  let dead: DeadManRing;
  const geo = (member: number, line: string) => {
    const place = ['--state-dir', dead.daemonOf(member).stateDir];
    return runCommand(join(distDirectory, 'geo'), [...line.split(' '), ...place], {
      timeoutMs: 60_000,
    });
  };
  /** Commands that ask a member need the ring as well. */
  const ask = (member: number, line: string) => {
    const { config } = dead.ring;
    return geo(member, `${line} -c ${config} --self ${dead.ring.addressOf(member)}`);
  };

  beforeAll(async () => {
    dead = await startDeadManRing({
      name: 'commands',
      network: '127.0.241',
      expireMs: 12_000,
      acquireAfterMs: 1000,
      stopMs: 500,
    });
  }, 60_000);
  afterAll(() => dead.close());

  test('scripts learn from the exit code whether the ticket is held here', async () => {
    expect(await geo(1, `booth ticket held ${TICKET}`)).toMatchObject({ code: 0 });
    expect(await geo(2, `booth ticket held ${TICKET}`)).toMatchObject({ code: 1 });
    expect(await geo(2, 'booth ticket held other')).toMatchObject({ code: 3 });
  });

  test('a move goes home at once when its target cannot start the service', async () => {
    const agent = join(dead.ring.folder, 'site-2/ocf/resource.d/test/ledger');
    const works = readFileSync(agent, 'utf8');
    writeFileSync(agent, works.replace('note start begin', 'apache2ctl-2 start || exit 6'));
    const moved = await geo(3, `booth ticket move ${TICKET} ${dead.ring.addressOf(2)}`);
    expect(moved).toMatchObject({ code: 1 });
    expect(moved.stderr).toMatch(/cannot run first \(its start on \S+ failed: apache2ctl-2: /);
    await dead.untilRunning(1);
    await untilVerdict(dead.ring, 3, /^up at .*; UNPROTECTED: no other site is ready$/);
    expectTold(await askSurfaces(dead.ring, 3), /apache2ctl-2: /, {
      list: 'it answers in the words of booth',
    });
    dead.expectApart();
    writeFileSync(agent, works);
  }, 60_000);

  test('a grant of a ticket that another site holds names the holder, and the move', async () => {
    const [one, two] = [dead.ring.addressOf(1), dead.ring.addressOf(2)];
    const refused = await ask(1, `booth ticket grant ${TICKET} ${two}`);
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain(`already granted to ${one}; to move it: `);
    expect(refused.stderr).toContain(`geo move ${TICKET} ${two}`);
  });

  test('who stops something is told what stops, and how long that may take', async () => {
    const standby = await geo(1, 'node standby');
    expect(standby.stderr).toContain('info: first, second stop now, within 40 s; to run them at');
    await dead.untilStopped(1);
    expect(await geo(1, 'node unstandby')).toMatchObject({ code: 0 });
    await dead.untilRunning(1);
  }, 60_000);

  test('who stops the daemon is told until when the service goes on', async () => {
    await dead.untilRunning(1);
    const local = dead.ring.config.replace('.conf', '.local.conf');
    const { stateDir, address } = dead.daemonOf(1);
    writeFileSync(local, `self = ${address}\nstate-dir = ${stateDir}\n`);
    // The guard begins to stop everything when the next renewal is overdue.
    await dead.untilRenewed();
    dead.daemonOf(1).signal('SIGTERM');
    await dead.daemonOf(1).ended;
    const words = ['booth', 'stop', '-c', dead.ring.config];
    const { stderr } = await runCommand(join(distDirectory, 'geo'), words);
    expect(stderr).toMatch(
      /the resources of t stop at \d\d:\d\d:\d\d, unless the daemon runs again by then: geo booth start/,
    );
    expect(dead.daemonOf(2).output()).not.toContain('SIGTERM');
    await dead.startDaemon(1);
    await dead.untilRenewed();
  }, 60_000);

  test('a silent arbitrator is told by every check before the night', async () => {
    await dead.killDaemon(3);
    const lines = ['check', 'doctor', `booth ticket move ${TICKET} --dry-run`];
    for (const line of lines) {
      await waitUntil(
        `${line} to name the arbitrator`,
        async () => {
          const words = [...line.split(' '), '-c', dead.ring.config];
          const { stdout, stderr } = await runCommand(join(distDirectory, 'geo'), words);
          expect(`${stdout}${stderr}`).toMatch(/no daemon answers at 127\.0\.241\.3/);
          return true;
        },
        { timeoutMs: 30_000, everyMs: 200 },
      );
    }
    await dead.startDaemon(3);
  }, 60_000);

  test('a revoke tells what still stops, and not to grant it yet', async () => {
    const revoked = await ask(1, `booth ticket revoke ${TICKET}`);
    expect(revoked, revoked.stderr).toMatchObject({ code: 0, stdout: '' });
    // Who revoked comes from the history, of which the daemon's reading may be a second old.
    expect(revoked.stderr).toMatch(
      /^info: t: (?:stopping at 127\.0\.241\.1: .*first.* run for up to (?:3\d|40) s|nobody holds it: .*revoked)/,
    );
  }, 60_000);

  test('a grant tells when the service starts, if another site may still run it', async () => {
    await dead.untilStopped(1);
    await dead.killDaemon(2);
    const granted = await ask(1, `booth ticket grant ${TICKET} ${dead.ring.addressOf(1)}`);
    expect(granted, granted.stderr).toMatchObject({ code: 0 });
    expect(granted.stderr).toMatch(/^info: t: starts at 127\.0\.241\.1 in \d+ s at the latest; /m);
  }, 60_000);
});
