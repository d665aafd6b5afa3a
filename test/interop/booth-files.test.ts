/**
 * booth.conf by geo and by Debian's pcs from the same lines: the same bytes where pcs keeps what is
 * in a file, the same tickets where it does not, and the same refusals.
 */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startPcs, type PcsProcess } from '../core/cli/geo/pcs/pcs-process.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { noHurry, runOrThrow } from '../support/run-command.ts';
import { folderForAllTests, folderForThisTest } from '../support/test-folder.ts';
import { geoText } from '../core/cli/geo/run-geo.ts';

const SETUP = 'setup sites 192.0.2.1 192.0.2.2 arbitrators 192.0.2.3';

/** `!` both refuse; `pcs:` pcs accepts what booth's own rules refuse, and so geo wants --force. */
const lines = `
${SETUP}
setup arbitrators 192.0.2.3 sites 192.0.2.1 192.0.2.2
setup sites 2001:db8::1 192.0.2.1 192.0.2.2
! setup
! setup sites
! setup sites 192.0.2.1
! setup sites 192.0.2.1 192.0.2.2 192.0.2.3 192.0.2.4
! setup sites 192.0.2.1 192.0.2.2 192.0.2.3 192.0.2.4 --force
! setup sites 192.0.2.1 192.0.2.2 arbitrators 192.0.2.2
! setup sites 192.0.2.1 sites 192.0.2.2 192.0.2.3
! setup site 192.0.2.1 192.0.2.2 192.0.2.3
! setup sites 192.0.2.1 192.0.2.2 192.0.2.3 --wait
pcs: setup sites 999.1.1.1 192.0.2.1 192.0.2.2
ticket add A
ticket add B timeout=7 expire=700 retries=5
ticket add C acquire-after=60 renewal-freq=400 expire=1200 weights=1,2,3
ticket add D mode=MANUAL
ticket add E mode=auto attr-prereq=auto|a|eq|b before-acquire-handler=/bin/true
! ticket add
! ticket add A
! ticket add A --force
! ticket add a_b
! ticket add a/b --force
! ticket add a.b
! ticket add ${'x'.repeat(64)}
ticket add ${'x'.repeat(63)}
! ticket add F site=1
! ticket add F site=1 --force
! ticket add F ticket=1 --force
! ticket add F expire
! ticket add F =5
! ticket add F expire= --force
! ticket add F expire=700 expire=800
ticket add G expire=700 expire=700
! ticket add F mode=odd
ticket add F mode=odd --force
! ticket add H frob=1
pcs: ticket add H expire=60
pcs: ticket add I expire=abc
ticket add J expire=60 --force
ticket add K expire=abc timeout=-7 --force
ticket add L frob=1 --force
ticket remove B
! ticket remove B
! ticket remove
! ticket remove A C
ticket delete A
ticket add A
ticket remove ${'x'.repeat(63)}
ticket remove L
! ticket grant
`
  .trim()
  .split('\n');

const foreign: readonly (readonly [string, string])[] = [
  [
    'comments',
    '# a ring\n\nsite = 192.0.2.1 \n# two\nsite = 192.0.2.2\nticket = "old"\n  # why\n  expire = 700\n\n# end',
  ],
  ['quotes', `authfile='/k'\nsite="192.0.2.1" # one\nticket=old\nexpire="700"\n`],
  [
    'a ring below its tickets',
    'ticket = "old"\n expire = 700\nsite = 192.0.2.1\ntimeout = 3\nport = 5\nticket = "b"\nsite = 192.0.2.2\n',
  ],
  ['CRLF and tabs', 'site\t=\t192.0.2.1\r\nticket = "old"\r\n\texpire = 700\r\n'],
  [
    'what nobody knows',
    'site = 192.0.2.1\nfrob = 1\nticket = "old"\n  frob = 2\n  expire = 700 # s\n',
  ],
  [
    'one ticket twice',
    'ticket = "old"\n  expire = 700\nticket = "b"\nticket = "old"\n  timeout = 3\n',
  ],
];

describeWith(['linux', 'pcs'], 'booth.conf by geo and by pcs', () => {
  const folder = folderForAllTests('booth-pcs');
  let pcs: PcsProcess;
  beforeAll(async () => {
    pcs = startPcs(folder.path);
  });
  afterAll(() => pcs.close());

  const at = (who: 'geo' | 'pcs', name: string): string => join(folder.path, who, name);
  const files = (who: 'geo' | 'pcs'): readonly string[] => [
    ...['--booth-conf', at(who, 'c')],
    ...['--booth-key', at(who, 'k')],
  ];
  const text = (who: 'geo' | 'pcs'): string =>
    readFileSync(at(who, 'c'), 'latin1').replaceAll(at('geo', ''), at('pcs', ''));
  const wordsOf = (line: string): readonly string[] =>
    line.split(' ').map((word) => word.replaceAll('|', ' '));

  async function byPcs(words: readonly string[], who: 'geo' | 'pcs' = 'pcs') {
    return pcs.run(['booth', ...words, ...files(who)]);
  }
  const byGeo = (words: readonly string[]) => geoText(['booth', ...words, ...files('geo')]);
  async function begin(content: string | null): Promise<void> {
    for (const who of ['geo', 'pcs'] as const) {
      await mkdir(at(who, ''), { recursive: true });
      if (content !== null) writeFileSync(at(who, 'c'), content, 'latin1');
    }
  }

  test('the same lines make the same file, and the same are refused', async () => {
    await begin('');
    const wrong: string[] = [];
    for (const line of lines) {
      const [, mark = '', words = ''] = /^(! |pcs: )?(.*)$/.exec(line) ?? [];
      const before = text('geo');
      const [ours, theirs] = [await byGeo(wordsOf(words)), await byPcs(wordsOf(words))];
      const expected = mark === '! ' ? [1, 1] : mark === 'pcs: ' ? [1, 0] : [0, 0];
      if (ours.code !== expected[0]) wrong.push(`geo ${words}: ${ours.code} ${ours.text}`);
      if (theirs.code !== expected[1]) wrong.push(`pcs ${words}: ${theirs.code} ${theirs.text}`);
      if (ours.code !== 0 && text('geo') !== before)
        wrong.push(`geo ${words}: refused, and changed`);
      if (mark === 'pcs: ') {
        const forced = await byGeo([...wordsOf(words), '--force']);
        if (forced.code !== 0) wrong.push(`geo ${words} --force: ${forced.text}`);
      }
      if (text('geo') !== text('pcs')) wrong.push(`${words}:\n${text('geo')}---\n${text('pcs')}`);
    }
    expect(wrong).toEqual([]);
    expect(text('geo')).toContain('ticket = "D"\n  mode = manual\n');
    for (const who of ['geo', 'pcs'] as const) {
      const { mode, size } = statSync(at(who, 'k'));
      expect({ mode: (mode & 0o777).toString(8), size }).toEqual({ mode: '600', size: 64 });
    }
  });

  test('changes drawn at random make the same file', async () => {
    await begin('');
    const name = fc.constantFrom('a', 'b', 'c', 'd', 'e-1');
    const option = fc.constantFrom(
      ...['expire=700', 'timeout=4', 'retries=4', 'mode=manual', 'frob=x', 'acquire-after=9'],
      ...['weights=1', 'expire=1500ms', 'attr-prereq=manual|x|ne|y', 'renewal-freq=200'],
    );
    const change = fc.oneof(
      {
        weight: 3,
        arbitrary: fc
          .tuple(
            name,
            fc.uniqueArray(option, { maxLength: 4, selector: (one) => one.split('=')[0] }),
          )
          .map(([ticket, options]) => ['ticket add', ticket, ...options, '--force'].join(' ')),
      },
      { weight: 2, arbitrary: name.map((ticket) => `ticket remove ${ticket}`) },
    );
    const seed = Number(process.env['GEOBOOTH_SEED'] ?? 20_261_127);
    const drawn = fc.sample(change, { numRuns: 120, seed });
    let accepted = 0;
    for (const line of [SETUP, ...drawn]) {
      const [ours, theirs] = [await byGeo(wordsOf(line)), await byPcs(wordsOf(line))];
      expect(ours.code, `${line}\n${ours.text}${theirs.text}`).toBe(theirs.code);
      expect(text('geo'), line).toBe(text('pcs'));
      accepted += ours.code === 0 ? 1 : 0;
    }
    expect(accepted).toBeGreaterThan(40);
  });

  test.each(foreign)(
    'a file with %s says the same after a change, and keeps the rest',
    async (_, content) => {
      for (const line of ['ticket add new expire=800', 'ticket remove old']) {
        await begin(content);
        const [ours, theirs] = [await byGeo(wordsOf(line)), await byPcs(wordsOf(line))];
        expect([ours.code, theirs.code], ours.text + theirs.text).toEqual([0, 0]);
        if (line.startsWith('ticket add')) expect(text('geo').startsWith(content)).toBe(true);
        // pcs writes both anew.
        for (const who of ['geo', 'pcs'] as const) {
          expect((await byPcs(['ticket', 'add', 'z'], who)).code).toBe(0);
        }
        expect(text('geo'), line).toBe(text('pcs'));
      }
    },
  );

  test.each(['oops\n', '= 5\n', 'a =\n', 'a = "b\n', 'a = "b" c\n', '% = 1\n'])(
    'neither changes a file with the line %j',
    async (bad) => {
      await begin(`site = 192.0.2.1\n${bad}`);
      expect((await byPcs(['ticket', 'add', 'T'])).code).toBe(1);
      expect((await byGeo(['ticket', 'add', 'T'])).code).toBe(1);
      expect(text('geo')).toBe(`site = 192.0.2.1\n${bad}`);
    },
  );
});

/** In a mount namespace with an /etc/booth of its own, and our agent at the place of Pacemaker's. */
const script = `
set -e
mount -t tmpfs tmpfs /etc/booth
mkdir "$1/agents"
cp -a /usr/lib/ocf/resource.d/pacemaker/. "$1/agents/"
cp "$2/agents/booth-site" "$1/agents/booth-site"
mount --bind "$1/agents" /usr/lib/ocf/resource.d/pacemaker
pcs booth setup sites 192.0.2.1 192.0.2.2 arbitrators 192.0.2.3 --name one
mkdir "$1/pcs"; cp -a /etc/booth/. "$1/pcs/"; rm /etc/booth/*
"$2/geo" booth setup sites 192.0.2.1 192.0.2.2 arbitrators 192.0.2.3 --name one
mkdir "$1/geo"; cp -a /etc/booth/. "$1/geo/"
pcs booth create ip 192.0.2.9 --name one -f "$1/pcs.xml"
pcs resource meta booth-one-group resource-stickiness=100 -f "$1/pcs.xml"
"$2/geo" booth create ip 192.0.2.9 --name one -f "$1/geo.xml"
cp "$1/pcs.xml" "$1/pcs-full.xml"; cp "$1/geo.xml" "$1/geo-full.xml"
! pcs booth create ip 192.0.2.9 --name one -f "$1/pcs.xml"
! "$2/geo" booth create ip 192.0.2.9 --name one -f "$1/geo.xml"
pcs booth remove --name one -f "$1/geo.xml"
"$2/geo" booth remove --name one -f "$1/pcs.xml"
"$2/geo" booth destroy --name one
ls -A /etc/booth >"$1/left"
`;

describeWith(
  ['linux', 'root', 'namespaces', 'pcs', 'ocf-agents', 'geobooth-build'],
  'what geo and pcs leave in /etc/booth and in a CIB',
  () => {
    const cib = readFileSync(join(import.meta.dirname, '../core/cli/geo/pcs/base.xml'), 'utf8');
    const configuration = (path: string): readonly string[] =>
      (/<configuration>[^]*<\/configuration>/.exec(readFileSync(path, 'utf8'))?.[0] ?? '')
        .split('\n')
        .map((line) => line.trim());

    test('is the same', async () => {
      const folder = await folderForThisTest('booth-etc');
      const at = (name: string): string => join(folder.path, name);
      for (const who of ['pcs', 'geo']) writeFileSync(at(`${who}.xml`), cib);
      const args = ['--mount', '--propagation', 'private', 'sh', '-c', script, 'sh'];
      await runOrThrow('unshare', [...args, folder.path, distDirectory], noHurry);
      expect(readFileSync(at('geo/one.conf'))).toEqual(readFileSync(at('pcs/one.conf')));
      for (const name of ['one.conf', 'one.key']) {
        const [ours, theirs] = [statSync(at(`geo/${name}`)), statSync(at(`pcs/${name}`))];
        const facts = ({ mode, uid, gid, size }: typeof ours) => ({ mode, uid, gid, size });
        expect(facts(ours), name).toEqual(facts(theirs));
      }
      const made = configuration(at('geo-full.xml'));
      expect(made).toContain('<group id="booth-one-group">');
      expect(made).toEqual(configuration(at('pcs-full.xml')));
      // Each has removed what the other one made.
      for (const who of ['pcs', 'geo']) {
        expect(configuration(at(`${who}.xml`)).join('\n')).not.toContain('booth-one');
      }
      expect(readFileSync(at('left'), 'utf8')).toBe('');
    });
  },
);
