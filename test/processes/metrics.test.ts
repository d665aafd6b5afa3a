/** What Prometheus gets from real daemons, and how that changes with what happens to the ring. */
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readSiteKey } from '../../core/client/here/site-key.ts';
import { families } from '../../core/ring/metrics/families.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { API_PORT, askHttp } from './http-client.ts';
import { PATIENT, TICKET } from './member-process.ts';
import { ask, finalResult, openPeer } from './raw-client.ts';
import { makeRing, type Ring } from './ring.ts';

describeWith(['linux', 'geobooth-build', 'promtool'], 'metrics of a ring', () => {
  let ring: Ring;

  beforeAll(async () => {
    const ticket = ['expire = 10', 'renewal-freq = 3', 'timeout = 700ms', 'retries = 3'];
    // Site 1 has a cluster of its own, and so a guard.
    ring = await makeRing({ ticket, embedded: [1] });
    for (const [index, location] of ['paris', 'lyon'].entries())
      ring.editConfig(
        (text) => `${text}#geobooth: location = ${location} ${ring.addresses[index]}\n`,
      );
    await ring.startAll();
  });
  afterAll(() => ring.close());

  const textAt = async (index: number): Promise<string> => {
    const { status, text } = await ring.http(index, { path: '/metrics' });
    expect(status, text).toBe(200);
    return text;
  };
  /** Waits until the member has this series; `ring` is left out. */
  const until = (index: number, series: string) =>
    waitUntil(
      `${series} at member ${String(index)}`,
      async () => withoutRing(await textAt(index)).includes(`\ngeobooth_${series}\n`),
      PATIENT,
    );
  const untilAll = (series: string) => Promise.all([1, 2, 3].map((index) => until(index, series)));

  test('a read token opens them, and promtool accepts them', async () => {
    const stdout = await ring.say(1, 'token', 'create', '--right', 'read');
    const place = { host: ring.addressOf(1), port: API_PORT };
    expect((await askHttp(place, { path: '/metrics' })).status).toBe(401);
    const headers = { authorization: `Bearer ${stdout.trim()}` };
    const reply = await askHttp(place, { path: '/metrics', headers });
    expect(reply.headers['content-type']).toMatch(/^text\/plain; version=0\.0\.4(;|$)/);
    const checked = await runCommand('promtool', ['check', 'metrics'], { input: reply.text });
    expect(checked).toMatchObject({ code: 0, stdout: '', stderr: '' });
  });

  test('geo metrics writes them for the textfile collector, and removes them when the daemon is gone', async () => {
    const file = `${ring.folder}/geobooth.prom`;
    expect(await ring.say(1, 'metrics')).toContain('\ngeobooth_members{');
    await ring.say(1, 'metrics', '--output', file);
    expect(readFileSync(file, 'utf8')).toContain('\ngeobooth_members{');
    expect(statSync(file).mode & 0o777).toBe(0o644);
    const gone = ['metrics', '--output', file, '--state-dir', ring.folder];
    const failed = await runCommand(`${distDirectory}/geo`, gone);
    expect(failed).toMatchObject({ code: 1, stdout: '' });
    expect(failed.stderr).toContain('no daemon answers');
    expect(existsSync(file)).toBe(false);
  });

  test('a granted ticket is held at one member, and renewed', async () => {
    await untilAll(`ticket_standing{ticket="${TICKET}",standing="never-granted"} 1`);
    await ring.say(1, 'booth', 'ticket', 'grant', TICKET, ring.addressOf(1));
    await untilAll(`ticket_standing{ticket="${TICKET}",standing="held"} 1`);
    await until(1, `ticket_held{ticket="${TICKET}"} 1`);
    await until(2, `ticket_held{ticket="${TICKET}"} 0`);
    await untilAll(`ticket_changes_total{ticket="${TICKET}",task="grant",by="operator"} 1`);
    await until(1, 'renewal_duration_seconds_count{} 2');
    await until(1, `ticket_survives_location{ticket="${TICKET}",location="paris"} 1`);
  });

  test('a move shows at the new site', async () => {
    const words = ['booth', 'ticket', 'move', TICKET, ring.addressOf(2)];
    await ring.say(1, ...words);
    await until(2, `ticket_held{ticket="${TICKET}"} 1`);
    await until(1, `ticket_held{ticket="${TICKET}"} 0`);
    await until(1, 'moves_total{outcome="succeeded"} 1');
  });

  test('a dead arbitrator is down for the others', async () => {
    await untilAll('spare_members{} 1');
    await ring.member(3).kill();
    const peer = ring.addressOf(3);
    for (const index of [1, 2]) {
      await until(index, `peer_up{peer="${peer}"} 0`);
      await until(index, 'spare_members{} 0');
      await until(index, 'findings{state="member-silent",weight="error"} 1');
    }
  });

  test('a member that has lost its state names the same ring again', async () => {
    const idAt = async (index: number) => /ring="(\w+)"/.exec(await textAt(index))?.[1];
    const id = await idAt(1);
    rmSync(ring.stateDirOf(3), { recursive: true });
    await ring.start(3);
    await waitUntil('the same ring', async () => (await idAt(3)) === id, PATIENT);
    expect([await idAt(1), await idAt(2)]).toEqual([id, id]);
  });

  const askAsSite = (member: number, request: Parameters<typeof ask>[2]) =>
    ask({ ...ring, key: readSiteKey(ring.stateDirOf(member)) }, member, request);

  /** The metrics of the holder while an agent there says that the other site lags. */
  async function withCopyBehind(): Promise<string> {
    const holder = (await textAt(1)).match(/^geobooth_ticket_held\{.*\} 1$/m) === null ? 2 : 1;
    const other = ring.addressOf(3 - holder);
    const set = async (attribute: string, value: string): Promise<void> => {
      const request = { command: 'attr-set', from: ring.idOf(holder), ticket: TICKET } as const;
      expect(finalResult(await askAsSite(holder, { ...request, attribute, value }))).toBe(
        'success',
      );
    };
    await set('geobooth:copy', `behind ${other}`);
    await set('geobooth:replica', `${other} catching-up 4096`);
    await until(holder, `copy_lag_bytes{ticket="t",site="${other}"} 4096`);
    await until(holder, `copy_behind{ticket="t",site="${other}"} 1`);
    const database = {
      role: 'standby',
      version: '18.0',
      timeline: 2,
      replayLagBytes: 7,
      commitWait: { ageMs: 1500, cause: 'the disk' },
      archiver: { state: 'idle', waitingFiles: 0 },
      pendingRestart: [],
      slots: [{ name: 'cdc', kind: 'logical', isActive: false, keptBytes: 9 }],
    };
    const report = {
      resource: 'database',
      summary: { database, takeoverMs: 0 },
      obstacles: [],
      warnings: [],
      replicas: [],
    };
    await askAsSite(3 - holder, {
      command: 'keeper',
      from: ring.idOf(holder),
      text: JSON.stringify({ ticket: TICKET, report }),
    });
    await until(holder, `database_slot_kept_bytes{ticket="t",site="${other}",slot="cdc"} 9`);
    await until(
      holder,
      `database_commit_wait_seconds{ticket="t",site="${other}",cause="the disk"} 1.5`,
    );
    const text = await textAt(holder);
    await set('geobooth:copy', `current ${other}`);
    return text;
  }

  test('every metric is there, no series twice, and all members name the same ring', async () => {
    const stranger = await openPeer(`${ring.addressOf(1)}9`, 0, ring.port);
    await stranger.send(ring.addressOf(1), Buffer.from('no message'));
    await stranger.close();
    await until(1, 'packets_refused_total{reason="too-short"} 1');
    const texts = await Promise.all([1, 2, 3].map(textAt));
    texts.push(await withCopyBehind());
    // With a resource at one site only, no failover is predicted any more.
    await ring.say(1, 'resource', 'create', 'web', 'ocf:geobooth:dummy', '--disabled');
    await ring.say(1, 'constraint', 'ticket', 'add', 't', 'web');
    await until(1, 'resource_failures{ticket="t",resource="web"} 0');
    texts.push(await textAt(1));
    const found = new Set<string>();
    const rings = new Set<string>();
    for (const text of texts) {
      const series = text
        .split('\n')
        .flatMap((line) => /^(geobooth_\S+\{.*\}) /.exec(line)?.[1] ?? []);
      expect(series.length).toBe(new Set(series).size);
      for (const [, name = ''] of text.matchAll(/^# TYPE geobooth_(\w+)/gm)) found.add(name);
      for (const [, id = ''] of text.matchAll(/\{ring="([^"]*)"/g)) rings.add(id);
    }
    expect([...found].sort()).toEqual(Object.keys(families).sort());
    expect(rings.size).toBe(1);
    for (const file of ['geobooth.rules.yml', 'geobooth.dashboard.json']) {
      const used = readFileSync(join(distDirectory, 'monitoring', file), 'utf8').matchAll(
        /\bgeobooth_(\w+?)(?:_bucket)?\b/g,
      );
      const names = new Set([...used].map(([, name = '']) => name));
      expect(names.size).toBeGreaterThan(10);
      expect(
        [...names].filter((name) => !found.has(name)),
        file,
      ).toEqual([]);
    }
  });
});

const withoutRing = (text: string): string => text.replaceAll(/\{ring="[^"]*",?/g, '{');
