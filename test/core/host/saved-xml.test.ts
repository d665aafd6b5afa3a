import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readSavedXml } from '../../../core/host/saved-xml.ts';
import { testWith } from '../../support/requirements.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

const plain = '<?xml version="1.0" encoding="UTF-8"?>\n<cib><note>Büro 7</note></cib>\n';
const declared = (encoding: string): string => plain.replace('UTF-8', encoding);
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');
const compressed = (program: string): Buffer => execFileSync(program, ['-c'], { input: plain });

const folder = folderForAllTests('saved');

function read(content: string | Buffer, bytesMax = 1000): ReturnType<typeof readSavedXml> {
  const path = join(folder.path, 'saved');
  writeFileSync(path, content);
  return readSavedXml(path, bytesMax);
}

describe('a saved XML file', () => {
  it.each([
    ['UTF-8', plain, plain],
    ['ISO-8859-1', Buffer.from(declared('ISO-8859-1'), 'latin1'), plain],
    ['UTF-16, little endian', utf16(declared('UTF-16')), `\ufeff${plain}`],
    ['UTF-16, big endian', utf16(declared('UTF-16')).swap16(), `\ufeff${plain}`],
    ['an empty line before the declaration', `\n${plain}`, plain.replace('?>', '?>\n')],
    ['gzip', compressed('gzip'), plain],
  ])('is read from %s', (_form, content, text) => {
    expect(read(content)).toMatchObject({ ok: true, value: { text } });
  });

  testWith(['compressors'], 'is read from bzip2 and xz, and refused if it is truncated', () => {
    for (const program of ['bzip2', 'xz'])
      expect(read(compressed(program))).toMatchObject({ ok: true, value: { text: plain } });
    expect(read(compressed('bzip2').subarray(0, -9))).toMatchObject({
      ok: false,
      error: { why: expect.stringContaining('it is damaged: bzip2 cannot') },
    });
  });

  it('names the program that decompressed it, because it cannot be changed in place', () => {
    expect(read(compressed('gzip'))).toMatchObject({ value: { compressedBy: 'gzip' } });
    expect(read(plain)).toMatchObject({ value: { compressedBy: null } });
  });

  it.each([
    ['has bytes that its encoding lacks', Buffer.from(plain, 'latin1'), 'it is not UTF-8: save'],
    ['is too large', 'x'.repeat(1001), 'it is larger than 1000 bytes'],
    [
      'becomes too large when it is decompressed',
      execFileSync('gzip', ['-c'], { input: 'x'.repeat(100_000) }),
      'decompressed it has more than 1000 bytes',
    ],
  ])('is refused if it %s', (_fault, content, why) => {
    expect(read(content)).toMatchObject({
      ok: false,
      error: { why: expect.stringContaining(why) },
    });
  });

  it('keeps the declaration of an unknown encoding, which the reader refuses by name', () => {
    const text = declared('EBCDIC-37');
    expect(read(text)).toMatchObject({ value: { text: Buffer.from(text).toString('latin1') } });
  });
});
