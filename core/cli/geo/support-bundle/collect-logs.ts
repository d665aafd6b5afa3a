/** Collects the newest lines of logs, from files with their rotated copies and from the systemd journal. */
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { err, ok, type Result } from '../../../base/problem.ts';
import { errnoText } from '../../../host/errno.ts';
import { askTool } from '../../../host/system-tool.ts';
import { collected, notCollected, type BundlePart } from '../../../host/bundle-part.ts';
import { readEnd, readWhole, statusOf, WHOLE_BYTES_MAX, type OwnedFolder } from './owned-folder.ts';
import { type FileEnd } from '../../../host/owned-files.ts';

export const TEXT_BYTES_MAX = 4 << 20;
const ROTATED_MAX = 3;
const JOURNAL_LINES_MAX = 20_000;
const JOURNAL_MS = 10_000;

/** The log and its newest rotated files, named as the daemon or logrotate names them. */
export function collectLog(folder: OwnedFolder, log: string): readonly BundlePart[] {
  const rotated = folder.names
    .filter(
      (name) =>
        name.startsWith(log) && /^[.-][\d-]{1,20}(?:\.[a-z]\w{1,3})?$/.test(name.slice(log.length)),
    )
    .map((name) => ({ name, changedMs: statusOf(folder, name)?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.changedMs - a.changedMs)
    .map(({ name }) => name);
  const older = `only the newest ${String(ROTATED_MAX)} of ${String(rotated.length)} rotated files are included`;
  return [
    collectText(folder, log),
    ...rotated.slice(0, ROTATED_MAX).map((name) => collectRotated(folder, name)),
    ...(rotated.length > ROTATED_MAX ? [notCollected(`${log}.*`, older)] : []),
  ];
}

export const collectText = (folder: OwnedFolder, name: string): BundlePart =>
  textPart(name, readEnd(folder, name, TEXT_BYTES_MAX));

function collectRotated(folder: OwnedFolder, name: string): BundlePart {
  if (/[.-]\d+$/.test(name)) return collectText(folder, name);
  return textPart(`${name}.txt`, readCompressed(folder, name));
}

function readCompressed(folder: OwnedFolder, name: string): Result<FileEnd, string> {
  const packed = readWhole(folder, name);
  if (!packed.ok) return packed;
  try {
    return ok(endOf(gunzipSync(packed.value, { maxOutputLength: WHOLE_BYTES_MAX })));
  } catch (thrown) {
    return err(`${join(folder.path, name)} cannot be unpacked with gzip: ${errnoText(thrown)}`);
  }
}

const endOf = (bytes: Buffer): FileEnd => ({
  bytes: bytes.subarray(-TEXT_BYTES_MAX),
  isCut: bytes.length > TEXT_BYTES_MAX,
});

function textPart(name: string, end: Result<FileEnd, string>): BundlePart {
  if (!end.ok) return notCollected(name, end.error);
  // A power cut leaves zero bytes in a log.
  const text = end.value.bytes.toString().replaceAll('\0', '');
  if (!end.value.isCut) return collected(name, text);
  // The first line may begin in the middle of a secret, which could then not be recognised.
  const content = text.replace(/^[^\n]*\n?/, '');
  return {
    name,
    content,
    reason: `only the last ${String(TEXT_BYTES_MAX >> 20)} MiB are included`,
  };
}

/** The log of a daemon that systemd runs, and of `geo host serve`. `instances` are the possible names after `booth@`. */
export function collectSystemdLog(instances: readonly string[]): BundlePart {
  const units = [
    'geobooth-host',
    'booth-arbitrator',
    'geobooth-arbitrator',
    ...instances.map((name) => `booth@${name}`),
  ];
  const args = [
    ...[
      '--no-pager',
      '--quiet',
      '--all',
      '--lines',
      String(JOURNAL_LINES_MAX),
      '--output',
      'short-iso',
    ],
    ...units.flatMap((unit) => ['--unit', unit]),
  ];
  const { code, stdout, said } = askTool('journalctl', args, { timeoutMs: JOURNAL_MS });
  if (code !== 0) return notCollected('log.txt', `journalctl: ${said}`);
  if (stdout === '')
    return notCollected(
      'log.txt',
      "the systemd journal shows this user no entries of geobooth's units",
    );
  return textPart('log.txt', ok(endOf(Buffer.from(stdout))));
}
