/** Reads and prints amounts of data, where 1 kB is 1024 bytes. */

const UNITS = ['bytes', 'kB', 'MB', 'GB', 'TB'] as const;

/** Rounded up, so that a lag never looks smaller than it is. */
export function sizeText(bytes: number): string {
  const power = UNITS.findLastIndex((_, index) => index === 0 || bytes >= 10 * 1024 ** index);
  return `${String(Math.ceil(bytes / 1024 ** power))} ${UNITS[power] ?? ''}`;
}

/** Reads `16MB`, `16 MiB` or `16m`; null: it is no size, or has no unit. */
export function bytesOfSize(text: string): number | null {
  const [, count, unit] = /^(\d{1,6}) ?([kmgt])(?:i?b)?$/i.exec(text) ?? [];
  return unit === undefined
    ? null
    : Number(count) * 1024 ** ('kmgt'.indexOf(unit.toLowerCase()) + 1);
}
