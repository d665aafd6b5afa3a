/** What the mutant run is asked to do. */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { outputFormatOf, type OutputFormat } from '../../support/output-format.ts';

export interface MutantOptions {
  /** Names of mutants; null: all. */
  readonly only: readonly string[] | null;
  readonly jobs: number;
  readonly isTraced: boolean;
  /** So many seeds of each, to see how many of them catch it; null: up to the first, of as many as it states. */
  readonly upTo: number | null;
  readonly outputFormat: OutputFormat;
}

export const usage = `\
Usage:
  npm run sim:mutants [-- --only NAME,...] [--up-to N] [--trace] [--jobs N]
                          [--output-format json]

Breaks the sources on purpose, one promise at a time, and shows which checker
of the simulator sees it, and at which seed. Each states within how many seeds
it is caught, of which theme if of any; and it is caught in every directed plan
that it names. The explorer hunts the mutants of the gate (--only gate-).
In the end come the faults that booth was seen to have, row by row.

Options:
  --only NAME,...  only these mutants; a rule, a hazard from hazard-rows.ts, or part
                   of a name, is enough
  --up-to N        so many seeds of each, however many it states, and in how many
                   of them it is caught
  --trace          with the end of the trace that a checker stopped
  --jobs N         how many at the same time; default: one a processor
  --output-format text|json
  -h, --help       this help

Exit codes:
  0  every mutant was caught as it states
  1  one survived its seeds or a directed plan of its own, or does not fit the
     sources any more
  2  the arguments are wrong

Example:
  npm run sim:mutants -- --only vote-twice-in-a-term
`;

export function readOptions(
  argv: readonly string[],
): MutantOptions | 'help' | { readonly wrong: string } {
  try {
    const { values } = parseArgs({
      args: [...argv],
      options: {
        only: { type: 'string' },
        'up-to': { type: 'string' },
        trace: { type: 'boolean', default: false },
        jobs: { type: 'string' },
        'output-format': { type: 'string', default: 'text' },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (values.help) return 'help';
    const outputFormat = outputFormatOf(values['output-format']);
    const jobs = Number(values.jobs ?? availableParallelism());
    if (!Number.isSafeInteger(jobs) || jobs < 1)
      return { wrong: `--jobs must be a whole number from 1 on, got "${values.jobs ?? ''}"` };
    const upTo = values['up-to'] === undefined ? null : Number(values['up-to']);
    if (upTo !== null && (!Number.isSafeInteger(upTo) || upTo < 1))
      return { wrong: `--up-to must be a whole number from 1 on, got "${values['up-to'] ?? ''}"` };
    const only = values.only?.split(',') ?? null;
    return { only, jobs, upTo, isTraced: values.trace, outputFormat };
  } catch (thrown) {
    return { wrong: thrown instanceof Error ? thrown.message : String(thrown) };
  }
}
