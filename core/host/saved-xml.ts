/**
 * Reads XML as programs and people save it: compressed like the inputs that Pacemaker keeps, in the encoding that the file
 * declares, or with an empty line before the declaration.
 */
import { spawnSync } from 'node:child_process';
import { err, ok, type Result } from '../base/problem.ts';
import { readBounded, type ReadFailure } from './owned-files.ts';
import { errnoCode, errnoText } from './errno.ts';

export interface SavedXml {
  /** Declares UTF-8, or nothing. */
  readonly text: string;
  /** The program that decompressed the file; null: the file is not compressed. */
  readonly compressedBy: string | null;
}

export type UnreadXml = Pick<ReadFailure, 'reason' | 'why'>;

/** `bytesMax` also bounds what comes out of a compressed file. */
export function readSavedXml(path: string, bytesMax: number): Result<SavedXml, UnreadXml> {
  const read = readBounded(path, { bytesMax, mayBePipe: true });
  if (!read.ok) return read;
  const compressedBy = compressorOf(read.value);
  const plain = compressedBy === null ? read : decompressed(read.value, compressedBy, bytesMax);
  if (!plain.ok) return plain;
  const text = textOf(plain.value);
  return text.ok ? ok({ text: text.value, compressedBy }) : text;
}

/** The first bytes of a compressed file, by the program that reads it. */
const beginnings = {
  bzip2: [0x42, 0x5a, 0x68],
  gzip: [0x1f, 0x8b],
  xz: [0xfd, 0x37, 0x7a, 0x58, 0x5a],
  zstd: [0x28, 0xb5, 0x2f, 0xfd],
} as const;

const compressorOf = (bytes: Uint8Array): string | null =>
  Object.entries(beginnings).find(([, start]) =>
    start.every((byte, index) => bytes[index] === byte),
  )?.[0] ?? null;

const DECOMPRESS_MS_MAX = 30_000;

function decompressed(
  input: Uint8Array,
  program: string,
  bytesMax: number,
): Result<Uint8Array, UnreadXml> {
  const run = spawnSync(program, ['-dc'], {
    input,
    maxBuffer: bytesMax,
    timeout: DECOMPRESS_MS_MAX,
    killSignal: 'SIGKILL',
  });
  const code = run.error === undefined ? null : errnoCode(run.error);
  if (code === 'ENOBUFS') {
    return err({ reason: 'too-large', why: `decompressed it has more than ${bytesMax} bytes` });
  }
  if (run.error !== undefined) {
    const why =
      code === 'ENOENT'
        ? `it is compressed, and ${program} is not installed: install ${program}, or decompress the file elsewhere`
        : `${program} fails: ${errnoText(run.error)}`;
    return err({ reason: 'unreadable', why });
  }
  if (run.status === 0) return ok(run.stdout);
  return err({ reason: 'unreadable', why: `it is damaged: ${program} cannot decompress it` });
}

function textOf(bytes: Uint8Array): Result<string, UnreadXml> {
  const encoding = encodingOf(bytes);
  const decoder = decoderOf(encoding);
  // The declaration of an unknown encoding stays as it is, for the reader of the XML to refuse.
  if (decoder === null) return ok(Buffer.from(bytes).toString('latin1'));
  try {
    const text = decoder.decode(bytes).replace(declaredEncoding, '$1UTF-8');
    // Behind the declaration, the empty lines keep the numbers of all other lines.
    return ok(text.replace(/^(\ufeff?)([ \t\r\n]+)(<\?xml\s[^>]*\?>)/, '$1$3$2'));
  } catch {
    const told = encoding === 'UTF-8' ? '' : `, nor ${encoding}, which it declares`;
    return err({ reason: 'unreadable', why: `it is not UTF-8${told}: save it as UTF-8` });
  }
}

const declaredEncoding = /^(\ufeff?\s*<\?xml\s[^>]*?\sencoding\s*=\s*["'])([A-Za-z][\w.-]*)/;

/** Said by a byte-order mark or the first two bytes, else by the XML declaration. */
function encodingOf(bytes: Uint8Array): string {
  const [first = 0, second = 0] = bytes;
  if ((first === 0xff && second === 0xfe) || (first === 0x3c && second === 0)) return 'UTF-16LE';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second === 0x3c)) return 'UTF-16BE';
  if (first === 0xef && second === 0xbb) return 'UTF-8';
  const start = Buffer.from(bytes.subarray(0, 200)).toString('latin1');
  return declaredEncoding.exec(start)?.[2] ?? 'UTF-8';
}

function decoderOf(encoding: string): InstanceType<typeof TextDecoder> | null {
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  } catch {
    return null;
  }
}
