/** Checks the forecast of `geo simulate ring`, and compares it with a ring of real daemons. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RingForecast } from '../../../core/api/forecast-document.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { startDeadManRing } from '../../processes/dead-man-ring.ts';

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

  test('agrees within 20 % with a failover of real daemons', async () => {
    const network = '127.0.237';
    const times = { expireMs: 10_000, acquireAfterMs: 0 };
    const ring = await startDeadManRing({ name: 'forecast', network, ...times });
    try {
      const words = ['simulate', 'ring', '-c', ring.ring.config, '--stop', '0'];
      const told = await runCommand(
        join(distDirectory, 'geo'),
        [...words, '--output-format', 'json'],
        { timeoutMs: 120_000 },
      );
      expect(told, told.stderr).toMatchObject({ code: 0 });
      const { tickets } = JSON.parse(told.stdout) as RingForecast;
      const { slowestMs = 0 } = tickets[0]?.now.failoverMs ?? {};
      // Right after a renewal the lease is longest: that is the slowest of the simulated failovers.
      await ring.untilRenewed();
      const sinceMs = Date.now();
      await ring.killDaemon();
      await ring.untilRunning(2);
      // Up to the first start: the forecast leaves out how long agents take on this machine.
      const tookMs = (ring.ledger(2)[0]?.atMs ?? NaN) - sinceMs;
      expect(tookMs / slowestMs).toBeGreaterThan(0.8);
      expect(tookMs / slowestMs).toBeLessThan(1.2);
    } finally {
      await ring.close();
    }
  });
});
