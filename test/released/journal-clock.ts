/**
 * A journal tells times since the boot of its host. One that was stored long ago on another machine is moved to this
 * boot and to this moment, as if its member had been killed just now. The format is that of the first release: a frame
 * a line, `crc32 number length json`.
 */
import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';

export interface StoredClock {
  readonly sinceBootMs: number;
  readonly epochMs: number;
}

export const clockNow = (): StoredClock => ({
  sinceBootMs: uptime() * 1000,
  epochMs: Date.now(),
});

const bootId = (): string => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();

const crcTable = Array.from({ length: 256 }, (_, index) => {
  let value = index;
  for (let bit = 0; bit < 8; bit += 1) value = value & 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1;
  return value >>> 0;
});

function crc32(text: string): string {
  let crc = 0xffffffff;
  for (const byte of Buffer.from(text)) crc = (crc >>> 8) ^ (crcTable[(crc ^ byte) & 0xff] ?? 0);
  return ((crc ^ 0xffffffff) >>> 0).toString(16).padStart(8, '0');
}

/** Every entry of a journal, oldest first. */
export const entriesOf = (journal: string): readonly Readonly<Record<string, unknown>>[] =>
  journal
    .split('\n')
    .slice(1)
    .filter((line) => line !== '')
    .flatMap((line) => JSON.parse(jsonIn(line)) as readonly Readonly<Record<string, unknown>>[]);

const jsonIn = (line: string): string => line.split(' ').slice(3).join(' ');

export function movedToNow(journal: string, stored: StoredClock): string {
  const now = clockNow();
  const moved = (key: string, value: unknown): unknown => {
    if (key === 'bootId') return bootId();
    if (key === 'epochMs' && typeof value === 'number') return value + now.epochMs - stored.epochMs;
    const isInstant = /(?:until|^stopAt)$/i.test(key) && typeof value === 'number';
    return isInstant ? value + now.sinceBootMs - stored.sinceBootMs : value;
  };
  return rewritten(journal, moved);
}

/** The stored boot may still be running, on the machine that has recorded the release. */
export const ofOtherBoot = (journal: string): string =>
  rewritten(journal, (key, value) =>
    key === 'bootId' ? '00000000-0000-4000-8000-000000000000' : value,
  );

function rewritten(journal: string, change: (key: string, value: unknown) => unknown): string {
  return journal
    .split('\n')
    .map((line) =>
      line === '' ? '' : frame(line.split(' ')[1] ?? '', JSON.parse(jsonIn(line), change)),
    )
    .join('\n');
}

function frame(number: string, json: unknown): string {
  const text = JSON.stringify(json);
  const covered = `${number} ${String(Buffer.byteLength(text))} ${text}`;
  return `${crc32(covered)} ${covered}`;
}
