/** Compares the processor time for a small and a large booth.conf. */
import { expect, test } from 'vitest';
import { parseConfig } from '../../../core/ring/config/parse.ts';

const source = { path: '/etc/booth/booth.conf', resolve: () => null };

/** Processor time of reading so many characters of one kind of line, in milliseconds. */
function readingMs(line: string, characters: number): number {
  const text = `site = 10.0.0.1\nticket = a\n${line.repeat(Math.floor(characters / line.length))}`;
  const bytes = Buffer.from(text);
  const before = process.cpuUsage();
  parseConfig(bytes, source);
  return process.cpuUsage(before).user / 1000;
}

test.each([
  ['keys of one letter', 'a=1\n'],
  ['keys of many letters', `${'renewal-frequency-seconds'}=1\n`],
  ['prerequisites', 'attr-prereq = auto a eq b\n'],
  ['blanks', `name = a${' '.repeat(1000)}b\n`],
  ['tickets with the same name', 'ticket = a\n'],
  ['members', 'site = x\n'],
])(
  'a file filled with %s is read in linear time',
  (_, line) => {
    // Eight times the size would take 64 times as long if every line looked at all others.
    const partMs = readingMs(line, 131_000);
    expect(readingMs(line, 1_048_000)).toBeLessThan(24 * Math.max(partMs, 20));
  },
  60_000,
);
