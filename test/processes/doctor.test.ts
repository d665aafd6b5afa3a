/** `geo doctor` and `geo report` at members of a real ring. */
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { KEY, startRing, type Ring } from './ring.ts';

const PASSWORD = 'hunter2 & "more"';

describeWith(['linux', 'geobooth-build'], 'geo doctor and geo report', () => {
  let ring: Ring;

  beforeAll(async () => {
    ring = await startRing();
  });
  afterAll(() => ring.close());

  const stateDir = () => ring.stateDirOf(1);
  const geo = (...words: readonly string[]) => ring.geo(1, ...words);
  const examine = async () => {
    const { code, stdout } = await geo('doctor', '--output-format', 'json');
    return {
      code,
      ...(JSON.parse(stdout) as {
        worst: string;
        checks: readonly Record<'check' | 'weight' | 'message', string>[];
      }),
    };
  };

  test('finds nothing in a ring that is well, and says what was looked at', async () => {
    const { checks } = await waitUntil(
      'the ring to be well',
      async () => {
        const seen = await examine();
        if (seen.code === 0) return seen;
        throw new Error(JSON.stringify(seen.checks.filter(({ weight }) => weight !== 'good')));
      },
      { timeoutMs: 60_000, everyMs: 1500 },
    );
    const looked = new Set(checks.map(({ check }) => check));
    for (const check of ['configuration', 'key', 'state', 'disk', 'journal', 'daemon', 'peer']) {
      expect(looked).toContain(check);
    }
  });

  test('packs a report that tar reads, with neither key, token nor password in it', async () => {
    const { stdout: made } = await geo('token', 'create');
    const secret = made.trim().split('.').at(-1) ?? '';
    expect(secret.length).toBeGreaterThan(20);
    const value = PASSWORD.replaceAll('&', '&amp;').replaceAll('"', '&quot;');
    writeFileSync(
      join(stateDir(), 'cib.xml'),
      `<cib><configuration><resources><primitive id="db" class="ocf" type="mysql"><instance_attributes id="i">
        <nvpair id="p" name="replication_passwd" value="${value}"/><nvpair id="q" name="pin" value="42"/>
        <nvpair id="r" name="binary" value="/usr/bin/mysqld"/></instance_attributes></primitive></resources></configuration></cib>`,
    );
    writeFileSync(
      join(stateDir(), 'cluster-report.json'),
      JSON.stringify({ said: PASSWORD, key: KEY }),
    );
    const file = join(ring.folder, 'report.tar.gz');
    expect(await geo('report', file)).toMatchObject({ code: 0, stdout: `${file}\n` });
    expect((statSync(file).mode & 0o777).toString(8)).toBe('600');
    const unpacked = await runCommand('tar', ['-xzf', file, '-C', ring.folder], {});
    expect(unpacked, unpacked.stderr).toMatchObject({ code: 0, stderr: '' });
    const folder = join(ring.folder, 'geobooth-report');
    const texts = new Map(
      readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
    );
    for (const [name, text] of texts) {
      for (const hidden of [KEY, secret, PASSWORD, value, 'hunter2', 'value="42"']) {
        expect(text, name).not.toContain(hidden);
      }
    }
    expect(texts.get('booth.conf')).toBe(ring.text);
    expect(texts.get('cib.xml')).toContain('value="/usr/bin/mysqld"');
    expect(texts.get('readiness.json')).toContain('"present": 3');
  });

  test('names what is wrong, with a remedy, and ends with 1', async () => {
    await ring.member(3).kill();
    chmodSync(ring.keyPathOf(1), 0o644);
    const exposed = await examine();
    expect(exposed).toMatchObject({ code: 1, worst: 'error' });
    expect(exposed.checks.find(({ check }) => check === 'key')?.message).toContain('chmod 600');
    chmodSync(ring.keyPathOf(1), 0o600);
    const gone = (await examine()).checks.filter(({ weight }) => weight === 'error');
    expect(gone).toContainEqual(
      expect.objectContaining({
        check: 'peer',
        message: expect.stringContaining(ring.addressOf(3)),
      }),
    );
    const { stdout } = await geo('doctor');
    expect(stdout).toContain('ERROR   peer: ');
    // Behind what pcs prints, and no more than a line or two.
    // Members notice a silent one after a while.
    const status = await ring.untilSaid(1, 'booth status', / READINESS: /);
    const [, trouble = ''] = status.split('\nREADINESS:\n');
    expect(status).toMatch(/^TICKETS:\n[^]*\nPEERS:\n/);
    expect(trouble).toContain(`error: member-silent at ${ring.addressOf(3)}`);
    expect(trouble.trimEnd().split('\n')).toHaveLength(2);
  });
});
