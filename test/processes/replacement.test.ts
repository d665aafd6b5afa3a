/** The arbitrator is replaced while the only members that know of a mark are dead (R26). */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { distDirectory, testWith } from '../support/requirements.ts';
import { runOrThrow } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { hasMemory, makeRing, newestRecord, TICKET } from './member-process.ts';

const LONG = { timeoutMs: 120_000 };

testWith(
  ['linux', 'geobooth-build'],
  'R26: a site that has missed its mark waits, and the last holder returns with the ticket',
  async () => {
    const ring = await makeRing({
      name: 'replacement',
      network: '127.0.226',
      key: null,
      arbitrators: 2,
    });
    const config = join(ring.folder, 'changing.conf');
    const writeConfig = (arbitrator: number): void =>
      writeFileSync(
        config,
        `port = ${String(ring.port)}\nsite = ${ring.addressOf(1)}\nsite = ${ring.addressOf(2)}\narbitrator = ${ring.addressOf(arbitrator)}\n` +
          `ticket = "${TICKET}"\n  expire = 12\n  timeout = 1\n  retries = 4\n`,
      );
    const start = (index: number) => ring.start(index, { arguments: ['-c', config] });
    const geoAt = (index: number, ...words: readonly string[]) => {
      const { stateDir, address } = ring.member(index);
      return runOrThrow(
        join(distDirectory, 'geo'),
        [
          'booth',
          ...words,
          '-c',
          config,
          ...(words[0] === 'member' ? [] : ['--state-dir', stateDir]),
          '--self',
          address,
        ],
        LONG,
      );
    };
    const recordAt = (index: number) => newestRecord(ring.member(index).stateDir, TICKET);
    try {
      writeConfig(3);
      await Promise.all([1, 2, 3].map(start));
      await Promise.all([1, 2, 3].map((index) => hasMemory(ring.member(index))));
      await geoAt(1, 'ticket', 'grant', TICKET, ring.addressOf(1), '-w');
      await waitUntil(
        'the standby to know the holder',
        () => recordAt(2)['promise'] !== null && recordAt(2)['isUnconfirmed'] !== true,
        LONG,
      );
      // Until then, the grant would wait for the standby.
      const isStarted = () => (recordAt(1)['gate'] as { clearedTerm: number }).clearedTerm > 0;
      await waitUntil('the holder to start the service', isStarted, LONG);
      await ring.member(2).kill();
      await geoAt(1, 'ticket', 'copy', TICKET, ring.addressOf(2), 'behind');
      await Promise.all([1, 3].map((index) => ring.member(index).kill()));

      writeConfig(4);
      await Promise.all([2, 4].map(start));
      await geoAt(2, 'member', 'confirm', ring.addressOf(3), 'its host is gone');
      const refusal = await ring.member(2).waitForEvent('takeover-refused', LONG);
      expect(JSON.stringify(refusal)).toContain('the members have changed');
      expect(recordAt(2)).toMatchObject({ lease: null, unheard: {} });

      await start(1);
      await waitUntil(
        'the last holder to be followed again',
        () =>
          recordAt(2)['unheard'] === undefined &&
          recordAt(1)['lease'] !== null &&
          recordAt(4)['promise'] !== null,
        LONG,
      );
      expect(recordAt(2)).toMatchObject({ lease: null, copies: { behind: [expect.any(Number)] } });
    } finally {
      await ring.close();
    }
  },
  400_000,
);
