// A host dies between the hand-over of a move and its grant (R25). The resources' ledgers show any overlap.
import { expect, test, vi } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { LAST_RELEASE } from '../released/releases.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { TICKET, type ChaosMember } from './chaos/chaos-ring.ts';
import {
  evidenceOf,
  geoAt,
  LIMIT_MS,
  needs,
  PATIENT,
  play,
  untilRenewed,
  untilRunning,
  type Cast,
} from './chaos/scene.ts';
import { switchTo } from './switch-release.ts';

vi.setConfig({ testTimeout: LIMIT_MS });

const times = { expireMs: 12_000, renewalMs: 4100, timeoutMs: 1000 };

/** The first run of the handler at the target hangs, which keeps the grant of the move from its election. */
const HANGS_ONCE = `#!/bin/sh
[ -e /etc/booth/armed ] || exit 0
rm /etc/booth/armed
exec sleep 60
`;

/** Returns when the holder has handed the ticket over, and the grant waits for the handler of the target. */
async function handOver({ holder, other }: Cast, driver: ChaosMember): Promise<void> {
  await other.host.writeConfiguration('armed', '', 0o644);
  void driver.geo('booth', 'ticket', 'move', TICKET, other.host.address).catch(() => undefined);
  await waitUntil('the grant to begin', () => other.log().includes('"grant-requested"'), PATIENT);
  expect(holder.log()).toContain('handed it over to');
}

/** The grant is lost with the daemon of the target, and no driver is left to repeat it. */
async function loseHolder(cast: Cast): Promise<void> {
  const { ring, holder, other } = cast;
  await handOver(cast, holder);
  await holder.killDaemon();
  await other.killDaemon();
  await other.start();
  await untilRunning(ring, other);
}

describeWith(needs, 'a move that is interrupted after its hand-over', () => {
  const plan = { ...times, handler: HANGS_ONCE };

  test('R25: ends at the target if the holder that drives it dies', () => play(loseHolder, plan));

  test('R25: does so with an arbitrator of the last release, too', async () => {
    const released = await buildRelease(LAST_RELEASE);
    await play(async (cast) => {
      await switchTo(released, cast.arbitrator);
      await untilRenewed(cast.ring, cast.holder);
      await loseHolder(cast);
    }, plan);
  });

  test('R25: ends at the last holder if the target that drives it dies', () =>
    play(async (cast) => {
      await handOver(cast, cast.other);
      await cast.other.killDaemon();
      await untilRunning(cast.ring, cast.holder);
    }, plan));

  test("R25: ends without a holder after an operator's revoke", () =>
    play(async (cast) => {
      const { ring, holder, other, arbitrator } = cast;
      await handOver(cast, arbitrator);
      await geoAt(holder, 'booth', 'ticket', 'revoke', TICKET, holder.host.address, '-w');
      await waitUntil('the move to end', () => arbitrator.log().includes('"move-ended"'), PATIENT);
      expect(arbitrator.log()).toContain('somebody else revoked it during the move');
      for (const member of ring.members) expect(await ring.leaderAt(member)).toBe('none');
      expect((await evidenceOf(ring, other.name)).ledger).toEqual([]);
    }, plan));
});
