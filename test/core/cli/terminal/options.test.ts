import { describe, expect, test } from 'vitest';
import { valuesOf } from '../../../../core/cli/terminal/options.ts';
import { readLine } from '../../../../core/cli/terminal/read-line.ts';

describe('a command line', () => {
  test.each([
    [['list'], ['list'], []],
    [['list', '-w'], ['list'], ['-w']],
    [['-w', 'list'], ['list'], ['-w']],
    [
      ['a', '-w', 'b', '-F', 'c'],
      ['a', 'b', 'c'],
      ['-w', '-F'],
    ],
    [['-wF'], [], ['-w', '-F']],
    [['-c', 'x'], [], ['--config x']],
    [['-cx'], [], ['--config x']],
    [['-wcx'], [], ['-w', '--config x']],
    [['-wc', 'x', 'y'], ['y'], ['-w', '--config x']],
    [['-c', '-w'], [], ['--config -w']],
    [['-c', ''], [], ['--config ']],
    [['--self', 'x'], [], ['--self x']],
    [['--self=x=y'], [], ['--self x=y']],
    [['--self='], [], ['--self ']],
    [['--wait=30', '--wait', '30'], ['30'], ['--wait 30', '--wait ']],
    [['--master', '-u', 'me'], [], ['--promoted ', '--user me']],
    [['-w', '--', '-F', '--'], ['-F', '--'], ['-w']],
    [['-'], ['-'], []],
    [['prefers', 'a=-5', '-5', '-INFINITY'], ['prefers', 'a=-5', '-5', '-INFINITY'], []],
    [['--limit', '-1'], [], ['--limit -1']],
    [
      ['a', '--self-fence', '/bin/x', '-w', '--self'],
      ['a'],
      ['--self-fence /bin/x', '--self-fence -w', '--self-fence --self'],
    ],
    [['--self-fence=/bin/x', 'y'], [], ['--self-fence /bin/x', '--self-fence y']],
    [[''], [''], []],
  ])('%j has the words %j and the options %j', (argv, words, options) => {
    const line = readLine(argv);
    expect(line).toMatchObject({ ok: true, value: { words } });
    if (!line.ok) return;
    const given = line.value.given.map(({ name, value }) => `${name} ${value}`);
    expect(given.map((one) => one.trim())).toEqual(options.map((one) => one.trim()));
  });

  test.each([
    [['-Z'], "unknown option '-Z'"],
    [['-wZ'], "unknown option '-Z'"],
    [['--nope'], "unknown option '--nope': did you mean --node?"],
    [['--toString'], "unknown option '--toString'"],
    [['--F'], "unknown option '--F'"],
    [['-c'], "option '-c' needs a value: FILE"],
    [['--self'], "option '--self' needs a value: ADDRESS"],
    [['--self-fence'], "option '--self-fence' needs a value: COMMAND..."],
    [['--help=yes'], 'option \'--help\' takes no value, got "yes"'],
    [['a\u0001b'], '"a\\u0001b" has control characters or is not UTF-8'],
  ])('%j is refused', (argv, message) => {
    expect(readLine(argv)).toMatchObject({ ok: false, error: { code: 'usage', message } });
  });

  test('the value given last counts, and all can be had', () => {
    const line = readLine(['-c1', '-D', '--config', '2', '-D']);
    if (!line.ok) throw new Error(line.error.message);
    expect(line.value.flags.get('--config')).toBe('2');
    expect(line.value.flags.has('--self')).toBe(false);
    expect(valuesOf(line.value, '--config')).toEqual(['1', '2']);
    expect(valuesOf(line.value, '-D')).toHaveLength(2);
  });
});
