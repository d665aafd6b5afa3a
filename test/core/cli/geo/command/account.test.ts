// Commands that change the CIB say in JSON what they have done, or why nothing was.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { changesCib } from '../../../../../core/cli/terminal/command.ts';
import { geo as geoTable } from '../../../../../site/geo-with-kinds.ts';
import { accountLines } from './account-lines.ts';
import { testWith } from '../../../../support/requirements.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const base = readFileSync(join(import.meta.dirname, '../pcs/base.xml'), 'utf8');
const folder = folderForEachTest('account');
const cib = (): string => join(folder.path, 'cib.xml');
beforeEach(() => {
  writeFileSync(cib(), base);
});

const geo = (line: string) => run(`-f ${cib()} ${line}`);

const run = (line: string) => runGeo(line.split(' '));

interface Told {
  readonly changes: readonly {
    readonly kind: string;
    readonly name: string;
    readonly state: string;
  }[];
  readonly findings: readonly { readonly severity: string; readonly code: string }[];
  readonly diff?: string;
}

/** One document is all there is on stdout. */
async function accountOf(line: string): Promise<Told & { readonly code: number }> {
  const { code, out } = await geo(`${line} --output-format json`);
  return { code, ...(JSON.parse(out) as Told) };
}

const changing = geoTable.commands.filter(changesCib).map(({ name }) => name.split('|'));
/** They ask a running cluster, or need the files of a ring. */
const elsewhere = ['resource restart', 'resource move', 'booth create ip', 'booth remove'];

test('every command that changes the CIB is among the lines', () => {
  const tried = accountLines.map(
    ([line]) =>
      changing
        .flat()
        .filter((name) => `${line} `.startsWith(`${name} `))
        .toSorted((a, b) => b.length - a.length)[0],
  );
  const missing = changing.filter((names) => !names.some((name) => tried.includes(name)));
  expect(missing.map(([name]) => name).toSorted()).toEqual(
    ['cluster cib-push', ...elsewhere].toSorted(),
  );
});

testWith(
  ['ocf-agents'],
  'commands report what they created, changed and removed, and a dry run shows the diff',
  async () => {
    for (const [line, ...changes] of accountLines) {
      const trial = await accountOf(`${line} --dry-run`);
      expect(trial, line).toMatchObject({ code: 0, changes: [] });
      expect(trial.diff, line).toBe((await geo(`${line} --dry-run`)).out);
      const told = await accountOf(line);
      const found = told.changes.map(({ kind, name, state }) => `${kind} ${name} ${state}`);
      expect({ code: told.code, found }, line).toEqual({ code: 0, found: changes });
    }
  },
);

test('a pushed configuration is told by what is different in it', async () => {
  writeFileSync(join(folder.path, 'new.xml'), base.replace('id="a"', 'id="d"'));
  expect(await accountOf(`cluster cib-push ${join(folder.path, 'new.xml')}`)).toEqual({
    code: 0,
    changes: [
      { kind: 'resource', name: 'd', state: 'created' },
      { kind: 'resource', name: 'a', state: 'removed' },
    ],
    findings: [],
  });
});

describe('each of them that fails says why', () => {
  test.each(changing.flat())('%s', async (name) => {
    for (const option of ['--limit 3', '--nosuch']) {
      const unknown = await accountOf(`${name} ${option}`);
      expect(unknown).toMatchObject({ code: 1, changes: [], findings: [{ code: 'usage' }] });
    }
    const alone = await geo(`${name} --output-format json`);
    expect(JSON.parse(alone.out)).toBeTypeOf('object');
    writeFileSync(cib(), '<cib');
    const { example = '' } =
      geoTable.commands.find((one) => one.name.split('|').includes(name)) ?? {};
    const broken = await accountOf(example);
    expect(broken).toMatchObject({ code: 1, changes: [] });
    expect(broken.findings.some(({ severity }) => severity === 'error')).toBe(true);
  });
});

test('where nothing is to be changed it is the list, in all its forms', async () => {
  await geo('constraint order a then b');
  const { out } = await geo('constraint order --output-format json');
  expect(JSON.parse(out)).toEqual(
    JSON.parse((await geo('constraint order config --output-format json')).out),
  );
  expect((await geo('constraint order --output-format cmd')).out).toContain('order');
  const wrong = await geo('constraint order b then c --output-format cmd');
  expect(wrong).toMatchObject({ code: 1, out: '' });
  expect(wrong.err).toContain('--output-format must be text or json');
});

test('a simulation is a document too', async () => {
  const whole = await geo('resource disable a --simulate --output-format json');
  expect(JSON.parse(whole.out)).toHaveProperty('actions');
  const brief = await geo('resource disable a --simulate --brief --output-format json');
  expect(JSON.parse(brief.out)).toEqual([]);
});

describe('commands of the ring that have a document of their own', () => {
  const json = (): string => `-c ${folder.path}/ring.conf --output-format json`;

  test.each([
    ...['ticket explain t', 'ticket move t', 'ticket cleanup t', 'ticket rehearse t web'],
    ...['site drain 192.0.2.1', 'pull 192.0.2.2', 'sync', 'reload'],
  ])('%s tells in JSON why it fails', async (words) => {
    const { code, out } = await run(`booth ${words} ${json()}`);
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ changes: [], findings: [{ severity: 'error' }] });
  });

  test.each([
    ...['status -f %/none', 'token delete x -c %/ring.conf'],
    ...['host deauth a --known-hosts %/none', 'host deauth --nosuch'],
    ...['resource config -f %/none', 'resource config --nosuch'],
  ])('so does geo %s', async (words) => {
    const { code, out } = await run(`${words.replaceAll('%', folder.path)} --output-format json`);
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ changes: [], findings: [{ severity: 'error' }] });
  });

  test('sync names who gets nothing', async () => {
    writeFileSync(join(folder.path, 'ring.conf'), 'site = 192.0.2.1\nsite = 192.0.2.2\n');
    const place = `--self 192.0.2.1 --known-hosts ${folder.path}/none`;
    const { code, out } = await run(`booth sync ${place} ${json()}`);
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      members: [{ member: '192.0.2.2', isDone: false, problems: [{ code: 'host-unknown' }] }],
    });
  });
});
