// The commands of the cluster: their grammar, their help, what they say when they are misused.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { readPairs } from '../../../../../core/cli/terminal/options.ts';
import { readLine } from '../../../../../core/cli/terminal/read-line.ts';
import { hereOf } from '../../../../../core/cli/terminal/run-program.ts';
import { moveAmongNodes } from '../../../../../core/cli/geo/resource/node-move.ts';
import { geo as geoTable } from '../../../../../site/geo-with-kinds.ts';
import { readRule } from '../../../../../core/cli/geo/rule/rule-words.ts';
import { readXml } from '../../../../../core/cluster/xml/read.ts';
import { withoutFormatting } from '../../../../../core/cluster/xml/element.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';
import { recordingTerminal } from '../../terminal/recording-terminal.ts';

const base = readFileSync(join(import.meta.dirname, '../pcs/base.xml'), 'utf8');
const folder = folderForEachTest('cluster-program');
beforeEach(() => {
  writeFileSync(join(folder.path, 'cib.xml'), base, { mode: 0o640 });
});
const path = (): string => join(folder.path, 'cib.xml');

const onFile = (line: string) => runGeo(['-f', path(), ...line.split(' ')]);

describe('the table of commands', () => {
  test('names are unique, and what the example says is the command', () => {
    const names = geoTable.commands.flatMap(({ name }) => name.split('|'));
    expect(new Set(names).size).toBe(names.length);
    for (const { name, example } of geoTable.commands) {
      expect(
        name.split('|').some((one) => `${example} `.startsWith(`${one} `)),
        example,
      ).toBe(true);
      expect(readLine(example.split(' '), geoTable.options).ok, example).toBe(true);
    }
  });

  test('every command explains itself, on no more than 80 columns', async () => {
    for (const { name } of geoTable.commands) {
      const words = (name.split('|')[0] ?? '').split(' ');
      const help = await runGeo(['help', ...words]);
      expect(help, name).toMatchObject({ code: 0, err: '' });
      expect(help.out, name).toMatch(/^Usage: geo [^]*\nOptions:\n[^]*\nExamples:\n {2}geo /);
      expect(await runGeo([...words, '--help'])).toEqual(help);
      const text = help.out.slice(0, help.out.indexOf('\nExamples:'));
      expect(
        text.split('\n').filter((line) => line.length > 80),
        name,
      ).toEqual([]);
    }
  });

  test.each([
    [['help', 'resource'], /^Usage: geo resource <command>[^]*resource create/],
    [['help', 'resource', 'group'], /^Usage: geo resource group/],
    [['constraint', '--help'], /Usage: geo constraint/],
    [['booth', 'help'], /^Usage: geo booth <command>/],
  ])('%j lists what there is', async (argv, says) => {
    const { code, out } = await runGeo(argv);
    expect(code).toBe(0);
    expect(out).toMatch(says);
  });

  test.each([
    ['resource make x', /unknown command 'make': "geo help resource" lists the commands/],
    ['node', /missing command/],
    ['tag forget x', /unknown command 'forget'/],
    ['simulate x.xml', /; to name a file: --cib x\.xml/],
    ['resource group foo', /"foo" is not expected after "geo resource group"/],
    ['resource create', /expected a new id and an agent[^]*Usage: geo resource create/],
    ['resource create a ocf:x:y --full', /unknown option '--full' of "geo resource create"/],
    ['resource create a ocf:x:y --grouped', /unknown option '--grouped'/],
    ['constraint order a b', /expected: \[ACTION\] RESOURCE then/],
    ['constraint colocation add a b 5', /write: geo constraint colocation add a with b score=5/],
    ['constraint ticket set a', /missing ticket name/],
    ['resource config --output-format yaml', /must be text or json or cmd/],
    ['constraint --full --output-format cmd', /--full works only with text output/],
    ['property set a', /"a" has no value; write a=VALUE/],
    ['resource move a', /move-with-constraint/],
    ['stonith create f', /expected a new id and an agent/],
    ['cluster cib-push', /expected one file/],
    ['cluster cib scope=foo', /unknown scope "foo"; expected acls/],
  ])('%s is refused on stderr with exit code 1', async (line, says) => {
    const { code, out, err } = await onFile(line);
    expect(err).toMatch(says);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(readFileSync(path(), 'utf8')).toBe(base);
  });
});

describe('words', () => {
  test('options stand anywhere, scores are words, -- ends options', () => {
    const taken = readLine('a -f x b -INFINITY --force -5 --group=g -- --x'.split(' '));
    expect(taken).toMatchObject({
      ok: true,
      value: {
        words: ['a', 'b', '-INFINITY', '-5', '--x'],
        flags: new Map([
          ['-f', 'x'],
          ['--force', ''],
          ['--group', 'g'],
        ]),
      },
    });
    expect(readLine(['-f'])).toMatchObject({ ok: false });
  });

  test('pairs: all that are none are told at once', () => {
    expect(readPairs(['a=1', 'b=', 'c=d=e', 'a=1'])).toEqual({
      ok: true,
      value: new Map([
        ['a', '1'],
        ['b', ''],
        ['c', 'd=e'],
      ]),
    });
    const wrong = readPairs(['a', '=b', 'c=1', 'c=2']);
    expect(wrong.ok ? 0 : wrong.error.length).toBe(3);
  });

  test.each([
    ['', /an expression is missing at the end/],
    ['a', /a comparison is missing at the end/],
    ['a is b', /"is" is not a comparison/],
    ['( a eq b', /"\)" is missing at the end/],
    ['a eq b )', /unexpected "\)"/],
    ['date-spec', /at least one part/],
    ['date-spec centuries=1', /unknown part of a date "centuries"/],
    ['date in_range 2026 until 2027', /"to" is missing/],
  ])('rule "%s" cannot be read', (text, says) => {
    const read = readRule(text.split(' '), 'location');
    expect(read.ok ? '' : read.error[0]?.message).toMatch(says);
  });
});

/** As on a cluster that has this CIB; what it says when it refuses. */
async function moveOnFile(words: string): Promise<string> {
  const root = readXml(readFileSync(path(), 'utf8'), path());
  const command = geoTable.commands.find(({ name }) => name === 'resource move');
  if (!root.ok || command === undefined) throw new Error('no document or no command');
  const argv = ['-f', path(), '--dry-run'];
  const line = readLine(argv);
  if (!line.ok) throw new Error(line.error.message);
  const call = {
    ...line.value,
    ...hereOf(line.value.flags),
    program: geoTable,
    command,
    verb: ['resource', 'move'],
    words: words.split(' '),
    argv,
    format: 'text',
    requestTimeoutMs: null,
  };
  const { terminal, printed } = recordingTerminal();
  expect(await moveAmongNodes(call, terminal, withoutFormatting(root.value))).toBe(1);
  return printed.err;
}

describe('resource move', () => {
  test.each([
    ['g1', /"geo move T SITE"/],
    ['s2-clone', /"geo move T2 SITE"/],
    ['s2 beta', /"geo move T2 SITE"/],
    ['a', /tied to no ticket, .*"geo constraint ticket add TICKET a"/],
    ['nosuch', /resource "nosuch" does not exist/],
    ['', /expected a resource, and at most one node/],
  ])('%s: what moves it to another site, and no success', async (words, says) => {
    for (const line of ['T g', 'T2 Promoted s2-clone']) {
      await onFile(`constraint ticket add ${line}`);
    }
    const args = [
      'resource',
      'move',
      ...words.split(' ').filter(Boolean),
      '--state-dir',
      folder.path,
    ];
    const said = await runGeo(args);
    expect(said).toMatchObject({ code: 1, out: '' });
    expect(said.err).toMatch(says);
  });

  test.each([
    ['resource ban a beta', 'a beta', 'cli-ban-a-on-beta'],
    ['resource move-with-constraint a beta', 'a alpha', 'cli-prefer-a'],
  ])('among nodes it replaces nothing that "%s" has left', async (line, words, id) => {
    expect(await onFile(line)).toMatchObject({ code: 0 });
    expect(await moveOnFile(words)).toContain(
      `"${id}" of an earlier move or ban still decides where "a" runs`,
    );
  });

  test('among nodes it stops nothing that has nowhere to go', async () => {
    const key = '1:2:0:8b1e8a4e-2ad6-4b0b-a8a7-0c3f7f2a7c0a';
    const status = `<status><node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
<lrm id="1"><lrm_resources><lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="a_last_0"
operation_key="a_start_0" operation="start" transition-key="${key}" transition-magic="0:0;${key}" call-id="9" rc-code="0"
op-status="0" interval="0"/></lrm_resource></lrm_resources></lrm></node_state></status>`;
    writeFileSync(path(), base.replace('<status/>', status));
    expect(await moveOnFile('a')).toContain('no other node can run "a", which stays on alpha');
  });

  test('in a file it names the constraint that does it there', async () => {
    const said = await onFile('resource move a beta');
    expect(said).toMatchObject({ code: 1, out: '' });
    expect(said.err).toMatch(/"geo -f FILE resource move-with-constraint a beta"/);
  });
});

test('what is tied to a ticket stays so when it becomes a clone, and when it is none any more', async () => {
  const tied = async (): Promise<string> => (await onFile('constraint ticket config')).out;
  await onFile('constraint ticket add T a');
  await onFile('constraint ticket set a b setoptions ticket=U');
  const before = await tied();
  expect(await onFile('resource clone a')).toMatchObject({ code: 0 });
  expect(await tied()).toBe(before.replaceAll("'a'", "'a-clone'"));
  expect(await onFile('resource unclone a')).toMatchObject({ code: 0 });
  expect(await tied()).toBe(before);
});

test('what is not offered is told with the options that were typed', async () => {
  const { code, err } = await runGeo(['cluster', 'unstandby', '--all']);
  expect(code).toBe(1);
  expect(err).toContain('instead: "geo node unstandby --all"');
});

describe('--wait', () => {
  test.each([
    ['-f FILE property set batch-limit=3 --wait', /--wait and -f exclude each other/],
    ['property set batch-limit=3 --wait=5 --dry-run', /--wait and --dry-run exclude each other/],
    [
      'property set batch-limit=3 --wait=soon',
      /"soon" is not a time; expected for example --wait=30/,
    ],
    ['property set batch-limit=3 --wait=0', /"0" is not a time/],
  ])('%s is refused, and nothing changes', async (line, says) => {
    const said = await runGeo(line.replace('FILE', path()).split(' '));
    expect(said).toMatchObject({ code: 1, out: '' });
    expect(said.err).toMatch(says);
    expect(readFileSync(path(), 'utf8')).toBe(base);
  });
});

describe('words that a cib cannot hold', () => {
  test.each(['x=a\u0001b', 'x\u0000=1', 'x=\uFFFD', 'x=\uD800'])('%j is refused', async (word) => {
    const said = await runGeo(['-f', path(), 'property', 'set', word, '--force']);
    expect(said).toMatchObject({ code: 1, out: '' });
    expect(said.err).toMatch(/control characters or is not UTF-8/);
    expect(readFileSync(path(), 'utf8')).toBe(base);
  });
});

describe('a file', () => {
  test('keeps its mode, gets a newer version, and a new one is made', async () => {
    expect(await onFile('property set batch-limit=3')).toEqual({ code: 0, out: '', err: '' });
    expect(statSync(path()).mode & 0o777).toBe(0o640);
    expect(readFileSync(path(), 'utf8')).toMatch(/ epoch="9" /);
    const fresh = join(folder.path, 'new.xml');
    expect(await runGeo(['-f', fresh, 'property', 'set', 'batch-limit=3'])).toMatchObject({
      code: 0,
    });
    expect(readFileSync(fresh, 'utf8')).toContain('batch-limit');
    expect(statSync(fresh).mode & 0o777).toBe(0o600);
    const none = await runGeo(['-f', join(folder.path, 'none.xml'), 'constraint']);
    expect(none).toMatchObject({ code: 1, out: '' });
    expect(none.err).toMatch(/no such file/);
  });

  test('keeps what stands around its root', async () => {
    const [before, after] = [
      '<?xml version="1.0"?>\n<!-- of <cib> 1 -->\n',
      '\n<!-- the end -->\n',
    ];
    writeFileSync(path(), `${before}${readFileSync(path(), 'utf8').trim()}${after}`);
    expect(await onFile('property set batch-limit=3')).toMatchObject({ code: 0 });
    const text = readFileSync(path(), 'utf8');
    expect(text.startsWith(`${before}<cib `)).toBe(true);
    expect(text.endsWith(`</cib>${after}`)).toBe(true);
  });

  test('what is no CIB is refused with its place', async () => {
    for (const [text, says] of [
      ['<cib', /cib\.xml:1:\d+: .*malformed/],
      ['<html/>', /root element is "html", expected "cib"/],
      [Buffer.from([0xff, 0xfe, 0x41]), /not UTF-8/],
      ['<!DOCTYPE a [<!ENTITY b "c">]><cib/>', /cib\.xml:1:/],
    ] as const) {
      writeFileSync(path(), text);
      const refused = await onFile('property set batch-limit=3');
      expect(refused).toMatchObject({ code: 1, out: '' });
      expect(refused.err).toMatch(says);
      expect(readFileSync(path())).toEqual(Buffer.from(text));
    }
  });

  test('all that is wrong with a change is told at once', async () => {
    const { err } = await onFile(
      'resource create a ocf:geobooth:none op monitor interval=1 on-fail=x role=y foo=1 monitor interval=1s',
    );
    expect(err.split('\n').filter((line) => line.startsWith('Error'))).toHaveLength(6);
  });
});
