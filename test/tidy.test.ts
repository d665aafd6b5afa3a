/**
 * House rules that a linter cannot see: who may import whom, no cycles, the shape of the tree,
 * and that every rule of the protocol has a place in the code and in the tests.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { parts } from '../.ci/release/parts.mjs';
import { tiers } from './tiers.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const tracked = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: root,
  encoding: 'utf8',
})
  .split('\n')
  .filter((path) => path !== '');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const sources = tracked.filter((path) => /^(core|site|arbitrator)\/.*\.tsx?$/.test(path));
const code = tracked.filter((path) => /\.m?tsx?$/.test(path));

/**
 * `imports`: room → folders it may import, besides itself; the longest name that a path begins with
 * is its room. `pure`: folders and files without clock, files, network or randomness of their own.
 */
interface ImportBorders {
  readonly pure: readonly string[];
  readonly imports: Readonly<Record<string, readonly string[]>>;
  /** The entries of `core/cli/geo`, lowest first. */
  readonly geoLayers: readonly string[];
}
const { pure, imports, geoLayers } = JSON.parse(read('test/import-borders.json')) as ImportBorders;

const isIn = (path: string, place: string): boolean =>
  path === place || path.startsWith(`${place}/`);

/** `core/ring/wire/codes.ts` → `core/ring/wire`; `site/main.ts` → `site`; '' where nobody has drawn a border. */
const roomOf = (path: string): string =>
  Object.keys(imports)
    .filter((room) => isIn(path, room))
    .sort((a, b) => b.length - a.length)[0] ?? '';

function importsOf(path: string): { own: string[]; outside: string[] } {
  const text = read(path);
  const statements = text.matchAll(/^(?:import|export)\b(?:[^;'`]*?\bfrom)? '([^']+)';/gm);
  const dynamic = text.matchAll(/\bimport\('([^']+)'\)/g);
  const found = [...statements, ...dynamic].map(([, target = '']) => target);
  const own = found.filter((target) => target.startsWith('.'));
  return {
    own: own.map((target) => normalize(join(dirname(path), target))),
    outside: found.filter((target) => !target.startsWith('.')),
  };
}

/** `typebox/schema` is of the package `typebox`. */
const packageOf = (name: string): string =>
  name
    .split('/')
    .slice(0, name.startsWith('@') ? 2 : 1)
    .join('/');

const graph = new Map(sources.map((path) => [path, importsOf(path).own]));

describe('imports', () => {
  test('every room imports only rooms below it', () => {
    const wrong = sources.flatMap((path) => {
      const room = roomOf(path);
      const allowed = imports[room] ?? [];
      return (graph.get(path) ?? [])
        .filter((target) => ![room, ...allowed].some((folder) => isIn(target, folder)))
        .map((target) => `${path} imports ${target}`);
    });
    expect(wrong).toEqual([]);
  });

  test('core names PostgreSQL only in released codes, routes and fields, and in its list of agents', () => {
    const released = [
      'core/api/postgres-offer.ts',
      'core/api/routes.ts',
      'core/base/codes.ts',
      'core/base/data-kind-name.ts',
      'core/base/kill-target.ts',
      'core/cluster/scheduler/ticket-loss/replication.ts',
      'core/daemon/http/routes/services.ts',
      'core/host/state-files.ts',
      'core/ring/member/keeper-report.ts',
      'core/ring/metrics/database-metrics.ts',
      'core/ring/metrics/families.ts',
      'core/ring/move/preparation.ts',
      'core/ring/report/database-troubles.ts',
    ];
    const words = /[Pp]ostgre|pg_|pgdata|[Pp]g[Bb]ouncer|[Pp]ooler|[Aa]rchiver|\bWAL\b|[Tt]imeline/;
    // The type of an offer is imported by its file name.
    const textOf = (path: string): string => read(path).replaceAll(/^import type .*$/gm, '');
    const naming = sources.filter((path) => isIn(path, 'core') && words.test(textOf(path)));
    // The timeline of these is the history of a ticket on the web page.
    const unrelated = ['core/api/page-routes.ts', 'core/page/time-line.tsx'];
    expect(naming.sort()).toEqual([...released, ...unrelated].sort());
  });

  test('the code for PostgreSQL opens files and runs programs only as the owner of the server', () => {
    // These use only paths and programs that no other user than root can change.
    const ofRoot = [
      'agent/actions.ts',
      'agent/keeper-process.ts',
      'agent/resource.ts',
      'keeper/fetch-secrets.ts',
      'keeper/log.ts',
      'keeper/oom-policy.ts',
      'keeper/retirement.ts',
      'server/programs.ts',
      'server/record.ts',
    ];
    const harmless =
      /^(?:type \w+|constants|create(?:Read|Write)Stream|(?:access|close|exists|f[a-z]+|l?stat|statfs|read|readdir|readlink|realpath|write)Sync)$/;
    const needsOwner = /^(?:chmod|mkdtemp|rename|rm|symlink|unlink)Sync$/;
    const reviewed = [
      'server/folders.ts chownSync',
      'server/folders.ts mkdirSync',
      // Both read only in /proc and /sys.
      'server/server.ts readFileSync',
      'server/start-check.ts readFileSync',
    ];
    const folder = 'site/data/postgres';
    const wrong = sources
      .filter((path) => isIn(path, folder))
      .map((path) => [path.slice(folder.length + 1), read(path)] as const)
      .filter(([path]) => !ofRoot.includes(path))
      .flatMap(([path, text]) =>
        [
          ...text.matchAll(
            /^import (?!type)([^;]*) from 'node:(?:fs|fs\/promises|child_process)';/gm,
          ),
        ]
          .flatMap(([, names = '']) => names.match(/\w[\w ]*\w/g) ?? [])
          .filter(
            (name) => !harmless.test(name) && !(needsOwner.test(name) && /\basOwner\(/.test(text)),
          )
          .map((name) => `${path} ${name}`),
      );
    expect(wrong.filter((one) => !reviewed.includes(one))).toEqual([]);
  });

  test('nothing outside the simulator imports it', () => {
    const isSimulator = (path: string): boolean => isIn(path, 'site/simulation');
    const users = sources.filter((path) => graph.get(path)?.some(isSimulator));
    expect(users.filter((path) => !isSimulator(path))).toEqual([]);
  });

  test('the folders of geo import only folders below them', () => {
    const layerOf = (path: string): number => geoLayers.indexOf(path.split('/')[3] ?? '');
    const isOfGeo = (path: string): boolean => isIn(path, 'core/cli/geo');
    const wrong = sources
      .filter(isOfGeo)
      .flatMap((path) =>
        (graph.get(path) ?? [])
          .filter(
            (target) =>
              isOfGeo(target) && !(layerOf(target) >= 0 && layerOf(target) <= layerOf(path)),
          )
          .map((target) => `${path} imports ${target}`),
      );
    expect(wrong).toEqual([]);
  });

  test('pure code imports nothing of Node but node:crypto', () => {
    const wrong = sources
      .filter((path) => pure.some((folder) => isIn(path, folder)))
      .flatMap((path) => importsOf(path).outside.map((name) => `${path} imports ${name}`))
      .filter((line) => / node:(?!crypto$)/.test(line));
    expect(wrong).toEqual([]);
  });

  test("nothing uses Node's MD5, which FIPS mode disables", () => {
    expect(sources.filter((path) => /['"]md5['"]/i.test(read(path)))).toEqual([]);
  });

  test('there are no cycles', () => {
    const done = new Set<string>();
    const visit = (path: string, trail: readonly string[]): string[] => {
      if (trail.includes(path)) return [[...trail.slice(trail.indexOf(path)), path].join(' → ')];
      if (done.has(path)) return [];
      const cycles = (graph.get(path) ?? []).flatMap((next) => visit(next, [...trail, path]));
      done.add(path);
      return cycles;
    };
    expect(sources.flatMap((path) => visit(path, []))).toEqual([]);
  });

  test('what is imported exists, and what is a package is declared', () => {
    const manifest = JSON.parse(read('package.json')) as {
      dependencies: Record<string, string>;
    };
    const missing = sources.flatMap((path) => [
      ...(graph.get(path) ?? []).filter((target) => !tracked.includes(target)),
      ...importsOf(path)
        .outside.filter((name) => !name.startsWith('node:'))
        .map(packageOf)
        .filter((name) => !(name in manifest.dependencies))
        .map((name) => `${path} imports ${name}`),
    ]);
    expect(missing).toEqual([]);
    const used = new Set(sources.flatMap((path) => importsOf(path).outside.map(packageOf)));
    expect(Object.keys(manifest.dependencies).filter((name) => !used.has(name))).toEqual([]);
  });

  test('nothing that ships is built from test/', () => {
    const { files } = JSON.parse(read('package.json')) as { files: string[] };
    const fromTests = [...read('esbuild.config.mjs').matchAll(/^ {2}'?([\w-]+)'?: 'test\//gm)];
    expect(fromTests.map(([, name]) => `!dist/${name}`).sort()).toEqual(
      files.filter((one) => one.startsWith('!')).sort(),
    );
  });
});

describe('the tree', () => {
  test('the top level holds what it should and no more', () => {
    const top = new Set(tracked.map((path) => path.split('/')[0] ?? ''));
    const allowed = new Set(
      (
        'package.json package-lock.json tsconfig.json oxlint.config.mjs esbuild.config.mjs ' +
        'vitest.config.mts README.md CHANGELOG.md LICENSE core site arbitrator docs test'
      ).split(' '),
    );
    expect([...top].filter((name) => !name.startsWith('.') && !allowed.has(name))).toEqual([]);
  });

  test('core has the rooms of its README, and nothing beside them', () => {
    const rooms = new Set(
      tracked.filter((path) => path.startsWith('core/')).map((path) => path.split('/')[1]),
    );
    const named = [
      ...read('core/README.md').matchAll(/^\| `(\w+)` \| (?:pure|shell|text) \|/gm),
    ].map(([, room]) => room);
    expect([...rooms].filter((room) => room !== 'README.md').sort()).toEqual(named.sort());
  });

  test('files are named after one concept', () => {
    const vague = /(^|[/-])(utils?|helpers?|manager|misc|common)([-./]|$)/;
    expect(code.filter((path) => vague.test(path))).toEqual([]);
    const unkebab = sources.filter((path) => !/^[a-z0-9/-]+\.tsx?$/.test(path));
    expect(unkebab).toEqual([]);
    expect(sources.filter((path) => path.endsWith('/index.ts'))).toEqual([]);
  });

  test('no object is spread only to pack its properties into one line', () => {
    const packed = /(?<!\{)\.\.\.\{/;
    expect(code.filter((path) => packed.test(read(path)))).toEqual([]);
  });

  test('nothing is left unfinished or switched off', () => {
    const smells = /\bTODO\b|\bFIXME\b|@ts-ignore|@ts-expect-error/;
    expect(code.filter((path) => path !== 'test/tidy.test.ts' && smells.test(read(path)))).toEqual(
      [],
    );
    const switched = /\b(it|test|describe)\.(only|todo)\b/;
    expect(
      code.filter((path) => path !== 'test/tidy.test.ts' && switched.test(read(path))),
    ).toEqual([]);
  });
});

/** Headings as GitHub names them in links. */
const anchorsOf = (path: string): readonly string[] =>
  [...read(path).matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-'),
  );

describe('tests', () => {
  test('.ci/run runs every suite of its tier', () => {
    const run = [...read('.ci/run').matchAll(/--project (\S+)/g)].map(([, name]) => name);
    expect(run).toEqual(Object.keys(tiers.ci));
  });

  test('the test guide describes every part of the gate', () => {
    const guide = read('test/README.md');
    expect(parts.filter(({ name }) => !guide.includes(`| \`${name}\` |`))).toEqual([]);
  });

  test('the gate runs every suite', () => {
    const names = parts.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(Object.keys({ ...tiers.ci, ...tiers.release })));
  });

  test('no test is retried, and none is skipped without a reported reason', () => {
    const forbidden = /\bretry: |\.(?:skipIf|runIf)\(/;
    const tests = code.filter((path) => path.endsWith('.test.ts') && path !== 'test/tidy.test.ts');
    expect([...tests, 'vitest.config.mts'].filter((path) => forbidden.test(read(path)))).toEqual(
      [],
    );
  });

  test('no two files use one network: they may run at the same time', () => {
    const users = new Map<string, string[]>();
    for (const path of tracked.filter((name) => /^test\/.*\.test\.ts$/.test(name)))
      for (const network of new Set(read(path).match(/\b127\.0\.[1-9]\d*\b/g)))
        users.set(network, [...(users.get(network) ?? []), path]);
    expect([...users].filter(([, paths]) => paths.length > 1)).toEqual([]);
  });
});

describe('pages', () => {
  const linksOf = (page: string): readonly { readonly path: string; readonly anchor: string }[] =>
    [...read(page).matchAll(/\]\((?!https?:)([^)#\s]*)#?([^)\s]*)\)/g)].map(
      ([, path = '', anchor = '']) => ({
        path: path === '' ? page : normalize(join(dirname(page), path)),
        anchor,
      }),
    );
  const pages = tracked.filter((path) => path.endsWith('.md'));

  test('every link leads to a file, and to a heading of it', () => {
    const dead = pages.flatMap((page) =>
      linksOf(page)
        .filter(
          ({ path, anchor }) =>
            !tracked.includes(path) || (anchor !== '' && !anchorsOf(path).includes(anchor)),
        )
        .map(({ path, anchor }) => `${page}: ${path}#${anchor}`),
    );
    expect(dead).toEqual([]);
  });

  test('every source file that a page names exists', () => {
    const gone = pages.flatMap((page) =>
      [...read(page).matchAll(/`([\w/.-]+\.tsx?)`/g)]
        .filter(([, name = '']) => !tracked.some((path) => `/${path}`.endsWith(`/${name}`)))
        .map(([name]) => `${page}: ${name}`),
    );
    expect(gone).toEqual([]);
  });

  test('the README links to every page of the manual', () => {
    const linked = linksOf('README.md').map(({ path }) => path);
    const manual = pages.filter((page) => page.startsWith('docs/'));
    expect(manual.length).toBeGreaterThan(5);
    expect(manual.filter((page) => !linked.includes(page))).toEqual([]);
  });
});

describe('the protocol', () => {
  test.each(Array.from({ length: 21 }, (_, index) => `R${String(index + 1)}`))(
    '%s has its place in the code and a test by its name',
    (rule) => {
      const named = new RegExp(`\\b${rule}\\b`);
      expect(sources.filter((path) => named.test(read(path)))).not.toEqual([]);
      const tests = tracked.filter((path) => /^test\/.*\.(test\.ts|txt)$/.test(path));
      expect(
        tests.filter((path) => path !== 'test/tidy.test.ts' && named.test(read(path))),
      ).not.toEqual([]);
    },
  );
});
