/** Nights in which somebody types a command: what it answers, how long that takes, and with which exit code. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { TICKET } from '../member-process.ts';
import { startServiceRing, type ServiceRing } from '../service-ring.ts';
import { askSurfaces, expectTold, untilVerdict } from './surfaces.ts';

describeWith(['linux', 'geobooth-build'], 'nights of commands', () => {
  let ring: ServiceRing;

  beforeAll(async () => {
    const stops = [{ takesMs: 500, timeoutMs: 20_000 }];
    ring = await startServiceRing({
      network: '127.0.241',
      expireMs: 24_000,
      acquireAfterMs: 1000,
      stops,
    });
  });
  afterAll(() => ring.close());

  test('scripts learn from the exit code whether the ticket is held here', async () => {
    expect(await ring.geo(1, `booth ticket held ${TICKET}`)).toMatchObject({ code: 0 });
    expect(await ring.geo(2, `booth ticket held ${TICKET}`)).toMatchObject({ code: 1 });
    expect(await ring.geo(2, 'booth ticket held other')).toMatchObject({ code: 3 });
  });

  test('a move goes home at once when its target cannot start the service', async () => {
    const agent = ring.pathOf(2, 'ocf/resource.d/test/ledger');
    const works = readFileSync(agent, 'utf8');
    writeFileSync(agent, works.replace('note start begin', 'apache2ctl-2 start || exit 6'));
    const moved = await ring.geo(3, `booth ticket move ${TICKET} ${ring.addressOf(2)}`);
    expect(moved).toMatchObject({ code: 1 });
    expect(moved.stderr).toMatch(/cannot run first \(its start on \S+ failed: apache2ctl-2: /);
    await ring.untilRunning(1);
    await untilVerdict(ring, 3, /^up at .*; UNPROTECTED: no other site is ready$/);
    expectTold(await askSurfaces(ring, 3), /apache2ctl-2: /, {
      list: 'it answers in the words of booth',
    });
    ring.expectApart();
    writeFileSync(agent, works);
  });

  test('a grant of a ticket that another site holds names the holder, and the move', async () => {
    const [one, two] = [ring.addressOf(1), ring.addressOf(2)];
    const refused = await ring.geo(1, `booth ticket grant ${TICKET} ${two}`);
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain(`already granted to ${one}; to move it: `);
    expect(refused.stderr).toContain(`geo move ${TICKET} ${two}`);
  });

  test('who stops something is told what stops, and how long that may take', async () => {
    const standby = await ring.geo(1, 'node standby');
    expect(standby.stderr).toContain('info: first, second stop now, within 40 s; to run them at');
    await ring.untilStopped(1);
    expect(await ring.geo(1, 'node unstandby')).toMatchObject({ code: 0 });
    await ring.untilRunning(1);
  });

  test('who stops the daemon is told until when the service goes on', async () => {
    await ring.untilRunning(1);
    // The guard begins to stop everything when the next renewal is overdue.
    await ring.untilRenewed();
    await ring.endDaemon(1);
    const { stderr } = await ring.geo(1, 'booth stop');
    expect(stderr).toMatch(
      /the resources of t stop at \d\d:\d\d:\d\d, unless the daemon runs again by then: geo booth start/,
    );
    expect(ring.member(2).output()).not.toContain('SIGTERM');
    await ring.startDaemon(1);
    await ring.untilRenewed();
  });

  test('a silent arbitrator is told by every check before the night', async () => {
    await ring.killDaemon(3);
    for (const line of ['check', 'doctor', `booth ticket move ${TICKET} --dry-run`])
      await ring.untilSaid(1, line, /no daemon answers at 127\.0\.241\.3/);
    await ring.startDaemon(3);
  });

  test('a revoke tells what still stops, and not to grant it yet', async () => {
    const revoked = await ring.geo(1, `booth ticket revoke ${TICKET}`);
    expect(revoked, revoked.stderr).toMatchObject({ code: 0, stdout: '' });
    // Who revoked comes from the history, of which the daemon's reading may be a second old.
    expect(revoked.stderr).toMatch(
      /^info: t: (?:stopping at 127\.0\.241\.1: .*first.* run for up to (?:3\d|40) s|nobody holds it: .*revoked)/,
    );
  });

  test('a grant tells when the service starts, if another site may still run it', async () => {
    await ring.untilStopped(1);
    await ring.killDaemon(2);
    const granted = await ring.geo(1, `booth ticket grant ${TICKET} ${ring.addressOf(1)}`);
    expect(granted, granted.stderr).toMatchObject({ code: 0 });
    expect(granted.stderr).toMatch(/^info: t: starts at 127\.0\.241\.1 in \d+ s at the latest; /m);
  });
});
