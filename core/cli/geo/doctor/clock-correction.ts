/** Checks for `geo doctor` that chrony corrects the clock of this host no faster than leases allow (R1). */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { MAX_DRIFT } from '../../../ring/ticket/clock-drift.ts';
import { bad, good, type Diagnosis } from '../../../base/diagnosis.ts';

const CONFIGURATIONS = ['/etc/chrony/chrony.conf', '/etc/chrony.conf'];
/** What chrony allows itself if `maxslewrate` is not set. */
const DEFAULT_PPM = 83_333;
/** One clock this much too slow and another one as much too fast differ by MAX_DRIFT. */
const PLANNED_PPM = Math.floor((MAX_DRIFT / (2 - MAX_DRIFT)) * 1_000_000);
const INCLUDES_MAX = 10;

/** Empty: this host has no chrony. */
export function clockCorrectionCheck(paths: readonly string[] = CONFIGURATIONS): Diagnosis[] {
  const path = paths.find((one) => existsSync(one));
  if (path === undefined) return [];
  const { ppm, file } = ratesIn(path).at(-1) ?? { ppm: DEFAULT_PPM, file: path };
  const rate = `chrony makes the clock of this host up to ${(ppm / 10_000).toFixed(1)} % faster or slower to correct it`;
  const limit = `${(PLANNED_PPM / 10_000).toFixed(1)} %`;
  if (ppm <= PLANNED_PPM) return [good('clock-correction', `${rate}; the limit is ${limit}`)];
  const message = `${rate}, but leases allow for ${limit}: two sites could hold a ticket at the same time`;
  const remedy = `set maxslewrate ${String(DEFAULT_PPM)} in ${file}, and restart chrony`;
  return [bad('clock-correction', 'error', message, remedy)];
}

interface Rate {
  readonly ppm: number;
  readonly file: string;
}

/** Every `maxslewrate` in the order in which chrony reads them: the last one is in force. */
function ratesIn(file: string, depth = 0): readonly Rate[] {
  return textOf(file)
    .split('\n')
    .flatMap((line) => {
      const [directive = '', ...words] = line.trim().split(/\s+/);
      const [first = ''] = words;
      switch (directive.toLowerCase()) {
        case 'maxslewrate':
          return Number(first) > 0 ? [{ ppm: Number(first), file }] : [];
        case 'include':
          return includedRates([first], depth);
        case 'confdir':
          return includedRates(
            words.map((folder) => join(folder, '*.conf')),
            depth,
          );
        default:
          return [];
      }
    });
}

const includedRates = (patterns: readonly string[], depth: number): readonly Rate[] =>
  depth >= INCLUDES_MAX
    ? []
    : patterns.flatMap(filesLike).flatMap((file) => ratesIn(file, depth + 1));

/** A pattern has wildcards in its last part only. */
function filesLike(pattern: string): readonly string[] {
  const quoted = basename(pattern).replaceAll(/[.+^${}()|\\]/g, String.raw`\$&`);
  const name = new RegExp(`^${quoted.replaceAll('*', '.*').replaceAll('?', '.')}$`);
  try {
    const folder = dirname(pattern);
    const found = readdirSync(folder).filter((one) => name.test(one));
    return found.sort().map((one) => join(folder, one));
  } catch {
    return [];
  }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
