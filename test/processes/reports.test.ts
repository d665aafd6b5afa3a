/** What real daemons say of themselves, and hear of each other, over port 9929 and HTTP. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAddress } from '../../core/base/address.ts';
import { assert } from '../../core/base/assert.ts';
import { requestMemberReport } from '../../core/client/request-member-report.ts';
import { tcpDial } from '../../core/client/tcp-dial.ts';
import type { RingMember } from '../../core/ring/config/model.ts';
import type { HeardReport, ReportsDocument } from '../../core/ring/report/heard-reports.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { keyOf, TICKET } from './member-process.ts';
import { KEY, makeRing, type Ring } from './ring.ts';

describeWith(['linux', 'geobooth-build'], 'reports of members', () => {
  let ring: Ring;
  let refusing = '';

  beforeAll(async () => {
    ring = await makeRing();
    refusing = join(ring.folder, 'handler');
    writeFileSync(refusing, '#!/bin/sh\n# GEOBOOTH_DRY_RUN: it only looks\nexit 1\n', {
      mode: 0o755,
    });
    const lines = `before-acquire-handler = ${refusing}\nattr-prereq = auto role eq standby\n`;
    ring.editConfig((text) => text + lines);
    await ring.startAll();
  });
  afterAll(() => ring.close());

  const reportsAt = (index: number) => ring.get<ReportsDocument>(index, '/reports');
  const heardAt = async (index: number, of: number): Promise<HeardReport> =>
    (await reportsAt(index)).members[of - 1];
  const place = (index: number): RingMember => {
    const address = parseAddress(ring.addressOf(index));
    assert(address !== null, 'an address');
    return { id: ring.idOf(index), role: 'site', address, port: ring.port };
  };

  test('every member has those of all others, with the clock and the key compared', async () => {
    for (const index of [1, 2, 3]) {
      const { members: all } = await waitUntil(`member ${String(index)} to hear all`, async () => {
        const seen = await reportsAt(index);
        return seen.members.every(({ report }) => report !== null) ? seen : null;
      });
      expect(all.map(({ address }) => address)).toEqual(ring.addresses);
      expect(new Set(all.map(({ report }) => report?.keyFingerprint)).size).toBe(1);
      expect(all[0]?.report?.tickets).toMatchObject([{ ticket: TICKET, isHeldHere: false }]);
      expect(all[2]?.report).toMatchObject({ role: 'arbitrator', tickets: [], cluster: null });
      for (const { clock } of all) {
        // All of them run on this host.
        if (clock !== null) expect(Math.abs(clock.aheadMs)).toBeLessThanOrEqual(clock.withinMs + 2);
      }
      expect(JSON.stringify(all)).not.toContain('a shared secret');
    }
  });

  test('a site says what speaks against taking a ticket before it has to', async () => {
    const obstacles = await waitUntil('the handler to have been asked', async () => {
      const found = (await heardAt(3, 2)).report?.tickets[0]?.obstacles ?? [];
      return found.some(({ code }) => code === 'handler-failed') ? found : null;
    });
    expect(obstacles).toContainEqual({
      code: 'handler-failed',
      message: `${refusing} failed with exit code 1`,
    });
    expect(obstacles).toContainEqual({
      code: 'prerequisite-auto',
      message: 'attr-prereq auto role eq standby is not met: role is not set',
    });
  });

  test('a report is asked for with the key only, and is newer than the question', async () => {
    const ask = (key: string) =>
      requestMemberReport(place(2), {
        dial: tcpDial(keyOf(key)),
        from: ring.idOf(1),
        timeoutMs: 10_000,
      });
    const fresh = await ask(KEY);
    assert(fresh.ok, 'it answers');
    const { report, askedEpochMs, answeredEpochMs } = fresh.value;
    expect(report.address).toBe(ring.addressOf(2));
    expect(report.takenEpochMs).toBeGreaterThanOrEqual(Math.floor(askedEpochMs));
    expect(report.takenEpochMs).toBeLessThanOrEqual(answeredEpochMs + 1);
    expect(await ask('another secret of a ring')).toMatchObject({ ok: false });
  });

  test('a file edited by hand is seen everywhere, and a member that is gone is named', async () => {
    const before = (await heardAt(1, 2)).report?.config;
    expect(before?.file).toBe(before?.running);
    ring.editConfig((text) => `${text}# by hand\n`, [2]);
    await waitUntil('the edit to be seen', async () => {
      const config = (await heardAt(1, 2)).report?.config;
      return config !== undefined && config.file !== config.running;
    });
    await ring.member(2).kill();
    const gone = await waitUntil('the end to be seen', async () => {
      const heard = await heardAt(3, 2);
      return heard.problem === null ? null : heard;
    });
    expect(gone.problem?.message).toContain(ring.addressOf(2));
    expect(gone.report).not.toBeNull();
  });
});
