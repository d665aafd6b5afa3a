/** What a release has left, after the host was booted: no lease can be vouched for any more. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { apiOf } from './http.ts';
import { eventsOf, placeRing } from './opened-ring.ts';
import { filesOf, readOf, releasesWith } from './releases.ts';
import { addressOf } from './ring.ts';

/** The machine may have a lot to do. */
const patience = { timeoutMs: 120_000 };

describeWith(['linux', 'geobooth-build'], 'state of releases after a boot', () => {
  describe.each(releasesWith('state'))('%s', (release) => {
    test('the former holder gives its tickets up before anything runs under them', async () => {
      const ring = await placeRing(distDirectory, filesOf(release, 'state'), 'other');
      try {
        const cib = join(ring.folder, '1', 'state', 'cib.xml');
        const isGranted = /<ticket_state id="ticket-a"[^>]* granted="true"/;
        expect(readFileSync(cib, 'utf8')).toMatch(isGranted);
        await ring.start(1);
        await waitUntil('the revoke', () => !isGranted.test(readFileSync(cib, 'utf8')), patience);
        expect(eventsOf(ring, 1, 'state').filter(({ isHeldHere }) => isHeldHere === true)).toEqual(
          [],
        );
        expect(eventsOf(ring, 1, 'resource-starting')).toEqual([]);
      } finally {
        ring.remove();
      }
    });

    test('"geo host serve" answers with its certificate and tokens', async () => {
      const ring = await placeRing(distDirectory, filesOf(release, 'state'), 'other');
      const args = ['host', 'serve', '-c', './ring.conf'];
      const service = spawn(join(distDirectory, 'geo'), args, {
        cwd: join(ring.folder, '2'),
        stdio: 'ignore',
      });
      const ended = new Promise((resolve) => service.once('exit', resolve));
      const api = apiOf(addressOf(2), ring.ports.api);
      try {
        const token = readOf(release, 'state/1/token').trim().split('.').slice(-2).join('.');
        const reply = await waitUntil('an answer', () => api.ask('GET /caller', token), patience);
        expect(reply).toMatchObject({ status: 200 });
        service.kill('SIGTERM');
        expect(await ended).toBe(0);
      } finally {
        api.close();
        service.kill('SIGKILL');
        ring.remove();
      }
    });
  });
});
