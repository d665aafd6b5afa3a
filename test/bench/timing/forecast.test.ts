/** Checks the forecast of `geo simulate ring`, and compares it and the prediction of a member with real daemons. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RingForecast } from '../../../core/api/forecast-document.ts';
import type { Explanation } from '../../../core/ring/view/explanation.ts';
import { TICKET } from '../../processes/member-process.ts';
import { play } from '../../processes/service-ring.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

describeWith(['linux', 'geobooth-build'], 'the forecast of a ring', () => {
  test('counts the vote of a witness', async () => {
    const directory = await makeTemporaryDirectory('forecast');
    const path = join(directory.path, 'booth.conf');
    const members = 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 100::1';
    await writeFile(path, `${members}\nticket = db\nexpire = 90\ntimeout = 5\nretries = 3\n`);
    const words = ['simulate', 'ring', '-c', path, '--stop', '0', '--output-format', 'json'];
    const told = await runCommand(join(distDirectory, 'geo'), words, { timeoutMs: 120_000 });
    await directory.remove();
    const { failoverMs, neededMembers } =
      (JSON.parse(told.stdout) as RingForecast).tickets[0]?.now ?? {};
    expect(neededMembers).toEqual([]);
    // The lease, the random delay of an election, and at most two `timeout`.
    expect(failoverMs?.slowestMs).toBeLessThan(90_000 + 1000 + 10_000);
  });

  test.each([null, 2000])('agrees with a real failover, with acquire-after %s', (acquireAfterMs) =>
    play(
      { expireMs: 8000, timeoutMs: 200, acquireAfterMs, stops: [{ takesMs: 0, timeoutMs: 1000 }] },
      async (ring) => {
        const told = await ring.say(1, 'simulate ring --stop 0 --output-format json');
        const { slowestMs = 0 } =
          (JSON.parse(told) as RingForecast).tickets[0]?.now.failoverMs ?? {};
        const isReady = ({ level }: Explanation) => level === 'protected';
        const { failover } = await ring.until(3, `/tickets/${TICKET}/explain`, isReady);
        // Right after a renewal the lease is longest: that is the slowest of the simulated failovers.
        await ring.untilRenewed();
        const sinceMs = Date.now();
        await ring.killDaemon();
        await ring.untilRunning(2);
        // Up to the first start: the forecast leaves out how long agents take on this machine.
        const tookMs = (ring.ledger(2)[0]?.atMs ?? NaN) - sinceMs;
        expect(tookMs / slowestMs).toBeGreaterThan(0.8);
        expect(tookMs / slowestMs).toBeLessThan(1.2);
        expect(tookMs).toBeLessThanOrEqual(failover?.withinMs);
      },
    ),
  );
});
