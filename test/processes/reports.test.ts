/** What real daemons say of themselves, and hear of each other, over port 9929 and HTTP. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { HeardReport, ReportsDocument } from '../../core/ring/report/heard-reports.ts';
import { requestMemberReport } from '../../core/client/request-member-report.ts';
import { tcpDial } from '../../core/client/tcp-dial.ts';
import type { RingMember } from '../../core/ring/config/model.ts';
import { assert } from '../../core/base/assert.ts';
import { parseAddress } from '../../core/base/address.ts';
import { describeWith } from '../support/requirements.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';
import { waitUntil } from '../support/wait-until.ts';
import { askHttp, localPlace } from './http-client.ts';
import { keyOf, makeRing, TICKET, type MemberProcess, type Ring } from './member-process.ts';

describeWith(['linux', 'geobooth-build'], 'reports of members', () => {
  let ring: Ring;
  let members: readonly MemberProcess[];
  let folder: TemporaryDirectory;
  let refusing = '';

  beforeAll(async () => {
    folder = await makeTemporaryDirectory('refusing-handler');
    refusing = join(folder.path, 'handler');
    writeFileSync(refusing, '#!/bin/sh\n# GEOBOOTH_DRY_RUN: it only looks\nexit 1\n', {
      mode: 0o755,
    });
    ring = await makeRing({
      name: 'reports',
      network: '127.0.143',
      key: 'a shared secret of the ring',
      ticket: [
        ...['expire = 10', 'timeout = 1', 'retries = 3'],
        ...[`before-acquire-handler = ${refusing}`, 'attr-prereq = auto role eq standby'],
      ],
    });
    members = await ring.startAll();
  }, 60_000);
  afterAll(async () => {
    await ring.close();
    await folder.remove();
  });

  const reportsAt = async (index: number): Promise<ReportsDocument> => {
    const member = members[index - 1];
    assert(member !== undefined, 'there is such a member');
    const { status, body } = await askHttp(localPlace(member.stateDir), { path: '/reports' });
    expect(status).toBe(200);
    return body as ReportsDocument;
  };
  const heardAt = async (index: number, of: number): Promise<HeardReport> => {
    const found = (await reportsAt(index)).members[of - 1];
    assert(found !== undefined, 'there is such a member');
    return found;
  };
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
    const fresh = await ask('a shared secret of the ring');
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
    appendFileSync(ring.config, '# by hand\n');
    await waitUntil('the edit to be seen', async () => {
      const config = (await heardAt(1, 2)).report?.config;
      return config !== undefined && config.file !== config.running;
    });
    await members[1]?.kill();
    const gone = await waitUntil('the end to be seen', async () => {
      const heard = await heardAt(3, 2);
      return heard.problem === null ? null : heard;
    });
    expect(gone.problem?.message).toContain(ring.addressOf(2));
    expect(gone.report).not.toBeNull();
  });
});
