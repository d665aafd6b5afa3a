// Lines that booth's own programs take, and what they mean here.
import { describe, expect, test } from 'vitest';
import { boothProgram } from '../../../../core/cli/booth/booth-commands.ts';
import { geostoreProgram } from '../../../../core/cli/booth/geostore-commands.ts';
import { capturedCall, shownCall } from '../terminal/captured-call.ts';
import { runLine } from '../../../../core/cli/terminal/run-program.ts';
import { recordingTerminal } from '../terminal/recording-terminal.ts';

const wordsOf = (line: string): readonly string[] => (line === '' ? [] : line.split(' '));

describe('booth accepts', () => {
  test.each([
    ['list', 'list'],
    ['list t u', 'list t u'],
    ['client list', 'list'],
    ['peers -c x', 'peers --config x'],
    ['-c x list', 'list --config x'],
    ['list -s other -D -S -l f', 'list -s other -D -S -l f'],
    ['list --self 192.0.2.1', 'list --self 192.0.2.1'],
    ['grant t', 'grant t'],
    ['client grant t', 'grant t'],
    ['grant -t t', 'grant -t t'],
    ['grant -- t', 'grant t'],
    ['grant t -c x', 'grant t --config x'],
    ['grant -s a -s b t', 'grant t -s b'],
    ['grant', 'grant'],
    ['grant -wF t', 'grant t -w -F'],
    ['grant -C t', 'grant t -C'],
    ['revoke -w t', 'revoke t -w'],
    ['status x -S -l f', 'status x -S -l f'],
    ['daemon -c x -S', 'daemon --config x -S'],
    ['start', 'daemon'],
    ['site', 'daemon'],
    ['arbitrator', 'daemon'],
  ])('"%s"', async (line, expected) => {
    const { code, call } = await capturedCall(boothProgram, wordsOf(line));
    expect(code).toBe(0);
    expect(call === null ? null : shownCall(call)).toBe(expected);
  });

  test.each(['', '-h', '--help', 'help', 'grant t -h', 'client grant -h'])(
    '"%s" as a question for help',
    async (line) => {
      const { code, call, out } = await capturedCall(boothProgram, wordsOf(line));
      expect({ code, call }).toEqual({ code: 0, call: null });
      expect(out).toMatch(/^Usage: booth [^]*\nExit codes:\n/);
    },
  );

  test.each(['-V', '--version', 'version'])('"%s"', async (line) => {
    const { code, out } = await capturedCall(boothProgram, wordsOf(line));
    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(/^booth \S+ \(geobooth\)\n$/) as string,
    });
  });

  test('spans and formats', async () => {
    const { call } = await capturedCall(
      boothProgram,
      wordsOf('list --request-timeout 1.5 --output-format json'),
    );
    expect(call).toMatchObject({ requestTimeoutMs: 1500, format: 'json' });
  });
});

describe('booth refuses', () => {
  test.each([
    ['bogus', /unknown command 'bogus'/],
    ['client', /missing command/],
    ['client bogus', /unknown command 'bogus'/],
    ['client status', /unknown command 'status'/],
    ['list -Z', /unknown option '-Z'/],
    ['grant -s', /option '-s' needs a value/],
    ['list -F', /unknown option '-F' of "booth list"/],
    ['revoke -F t', /unknown option '-F' of "booth revoke"/],
    ['list -w', /unknown option '-w'/],
    ['list -t t', /unknown option '-t'/],
    ['status -s x', /unknown option '-s' of "booth status"/],
    ['daemon ring', /"ring" is not expected after "booth daemon"/],
    ['list --output-format xml', /--output-format must be text or json, got "xml"/],
    ['list --request-timeout 0', /--request-timeout must be a number of seconds/],
    ['list --request-timeout -1', /--request-timeout must be a number of seconds/],
    ['list --request-timeout 99999', /up to 86400, got "99999"/],
  ])('"%s"', async (line, message) => {
    const { code, call, out, err } = await capturedCall(boothProgram, wordsOf(line));
    expect({ code, call, out }).toEqual({ code: 1, call: null, out: '' });
    expect(err).toMatch(message);
  });
});

describe('geostore accepts', () => {
  test.each([
    ['get a', 'get a'],
    ['-t t get a', 'get a -t t'],
    ['set a b', 'set a b'],
    ['set a -1', 'set a -1'],
    ['set a -- -x', 'set a -x'],
    ['delete a -S', 'delete a -S'],
    ['list', 'list'],
  ])('"%s"', async (line, expected) => {
    const { code, call } = await capturedCall(geostoreProgram, wordsOf(line));
    expect(code).toBe(0);
    expect(call === null ? null : shownCall(call)).toBe(expected);
  });
});

describe('geostore and booth refuse', () => {
  const long = 'x'.repeat(64);
  test.each([
    ['geostore', 'set', /set needs an attribute and a value/],
    ['geostore', 'set a', /set needs an attribute and a value/],
    ['geostore', 'get', /get needs an attribute/],
    ['geostore', 'set a b c', /unexpected "c"/],
    ['geostore', 'list a', /unexpected "a"/],
    ['geostore', 'get -F a', /unknown option '-F'/],
    ['geostore', `get ${long}`, /attribute name has 64 bytes, the limit is 63/],
    ['geostore', 'set granted x', /the ticket itself uses "granted"/],
    ['geostore', 'delete 1a', /"1a" is not a valid attribute name/],
    ['geostore', `set a ${'x'.repeat(128)}`, /value has 128 bytes, the limit is 127/],
    ['geostore', `get -t ${long} a`, /ticket name has 64 bytes/],
    ['booth', `grant ${'ä'.repeat(32)}`, /ticket name has 64 bytes, the limit is 63/],
    ['booth', 'grant t u', /unexpected "u": name one ticket/],
    ['booth', 'grant -t t u', /unexpected "u"/],
  ])('%s %s', async (name, line, message) => {
    const program = name === 'booth' ? boothProgram : geostoreProgram;
    const { terminal, printed } = recordingTerminal();
    const code = await runLine(program, wordsOf(line), terminal);
    expect(code).toBe(1);
    expect(printed.err).toMatch(message);
  });
});
