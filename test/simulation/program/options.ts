/** What the simulator is asked to do. */
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { outputFormatOf, type OutputFormat } from '../../support/output-format.ts';
import { allScenarios, namedScenarios } from '../scenarios/all.ts';
import { allScenes } from '../scenarios/scenes.ts';
import { type ThemedSeed, FREE_THEMES } from '../themed-seed.ts';

export type SimulatorOptions = Output &
  (
    | {
        readonly mode: 'seeds';
        readonly from: number;
        readonly count: number;
        /** Only seeds of this theme; absent: the usual mix. */
        readonly theme?: string;
        readonly jobs: number;
        /** Broken seeds are added to that file, their plans beside it; null: only told. */
        readonly keepIn: string | null;
      }
    | {
        readonly mode: 'one';
        /** A seed, the name of a directed plan, or the file of a kept one. */
        readonly what: ThemedSeed | string;
        readonly isTraced: boolean;
        /** Places of the plan's items to keep; null: all. */
        readonly only: readonly number[] | null;
        /** As above: what broke is shrunk first; null: it is only played. */
        readonly keepIn: string | null;
      }
    | {
        readonly mode: 'predictions';
        readonly from: number;
        readonly count: number;
        readonly isTraced: boolean;
      }
  );

export const isPlanFile = (plan: string): boolean => plan.endsWith('.json');

/** So many broken seeds are enough: a run ends early with them. */
export const BROKEN_MAX = 20;

interface Output {
  readonly outputFormat: OutputFormat;
}

export const usage = `\
Usage:
  npm run sim -- --seeds COUNT [--theme NAME] [--from SEED] [--jobs N] [--keep FILE]
  npm run sim -- --seed SEED [--theme NAME] [--trace] [--only ITEM,...] [--keep FILE]
  npm run sim -- --plan NAME|FILE.json [--trace] [--only ITEM,...]
  npm run sim -- --predictions COUNT [--from SEED] [--trace]

Runs the members of a drawn ring, the shipped code, over a virtual network,
virtual disks, clusters and clocks. Each seed stands for one hour with its own
mix of faults; every promise is checked all the time. Directed plans, the rare
stories, come before the seeds; between the seeds come those of themes, each
a directed plan told otherwise. Seeds and plans replay exactly.

Options:
  --seeds COUNT    that many seeds, one simulated hour each; and half as many of
                   themes
  --from SEED      the first seed; default 0
  --jobs N         how many at the same time; default: one a processor
  --keep FILE      adds each broken seed to FILE, with what it broke, unless it is
                   there, and in the end the plan with the fewest faults that break
                   it to the folder kept-plans beside FILE; the tests replay
                   test/simulation/seeds.txt and the plans there
  --seed SEED      one seed, its plan printed first
  --theme NAME     with --seed: that seed of the theme; with --seeds: only seeds
                   of the theme, and no directed plans. Themes and directed plans
                   have the same names.
                   The theme "witness" has freely drawn rings with a witness;
                   "postgres" and "postgres-recovery" run a database, and "drbd" and
                   "drbd-nine" a service on DRBD; "locations" has faults of whole
                   locations, and "slow-links" a database under bulk loads
  --plan NAME      one directed plan; with FILE.json, one that was kept
  --trace          with every event: true time, member, ticket, state and term,
                   what happened and why
  --only ITEM,...  only these items of the plan, as a failure names them
  --predictions COUNT
                   kills the holder that many times when "geo status" calls a site
                   ready, and checks who takes over and when; with --trace, plays
                   only the first seed
  --output-format text|json
  -h, --help       this help

Exit codes:
  0  no promise was broken
  1  some were: each seed is named as it is found and the others go on, until
     ${String(BROKEN_MAX)} are broken; in the end the first are told with the rule, the fewest
     faults that break it, its trace, and the command that keeps it as a test
  2  the arguments are wrong
  130  interrupted; Ctrl-C finishes the seeds under way, a second one ends at once

Examples:
  npm run sim -- --seeds 2000
  npm run sim -- --seed 17 --trace
  npm run sim -- --plan late-acks --trace
  npm run sim -- --theme late-acks --seed 3 --trace
`;

/** Reads the arguments; text: what is wrong with them. */
export function readOptions(
  argv: readonly string[],
): SimulatorOptions | 'help' | { readonly wrong: string } {
  try {
    const { values } = parseArgs({
      args: [...argv],
      options: {
        seeds: { type: 'string' },
        from: { type: 'string' },
        jobs: { type: 'string' },
        keep: { type: 'string' },
        seed: { type: 'string' },
        theme: { type: 'string' },
        plan: { type: 'string' },
        trace: { type: 'boolean', default: false },
        only: { type: 'string' },
        predictions: { type: 'string' },
        'output-format': { type: 'string', default: 'text' },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (values.help) return 'help';
    const outputFormat = outputFormatOf(values['output-format']);
    const jobs = whole('jobs', values.jobs ?? String(availableParallelism()), 1);
    const what = oneOf(values);
    if (what !== null) {
      const only = values.only === undefined ? null : placesIn(values.only);
      const keepIn = values.keep ?? null;
      return { mode: 'one', what, isTraced: values.trace, only, keepIn, outputFormat };
    }
    const from = whole('from', values.from ?? '0', 0);
    if (values.predictions !== undefined) {
      const count = whole('predictions', values.predictions, 1);
      return { mode: 'predictions', from, count, isTraced: values.trace, outputFormat };
    }
    const many = { jobs, keepIn: values.keep ?? null, outputFormat };
    if (values.seeds === undefined)
      return {
        wrong: 'say what to run: --seeds COUNT, --seed SEED or --plan NAME',
      };
    const count = whole('seeds', values.seeds, 1);
    return { mode: 'seeds', from, count, ...themeIn(values), ...many };
  } catch (thrown) {
    return { wrong: thrown instanceof Error ? thrown.message : String(thrown) };
  }
}

const themeIn = ({ theme }: OneValues) =>
  theme === undefined ? {} : { theme: planNamed('theme', theme) };

/** Nothing between commas: none of them, for a plan that needs no fault to break. */
const placesIn = (text: string): number[] =>
  text === '' ? [] : text.split(',').map((item) => whole('only', item, 0));

interface OneValues {
  readonly seed?: string;
  readonly seeds?: string;
  readonly theme?: string;
  readonly plan?: string;
}

/** The one plan that is asked for; null: none is. */
function oneOf({ seed, seeds, theme, plan }: OneValues): ThemedSeed | string | null {
  if (seed !== undefined)
    return {
      seed: whole('seed', seed, 0),
      theme: theme === undefined ? null : planNamed('theme', theme),
    };
  if (theme !== undefined && seeds === undefined)
    throw new Error('--theme goes with --seed or --seeds');
  return plan === undefined ? null : planNamed('plan', plan);
}

function planNamed(option: string, name = ''): string {
  if (option === 'plan' && isPlanFile(name)) {
    if (existsSync(name)) return name;
    throw new Error(`--plan: there is no file ${name}`);
  }
  const named =
    option === 'plan'
      ? [...namedScenarios, ...allScenes]
      : [...allScenarios, ...FREE_THEMES.map((name) => ({ name }))];
  const names = named.map((scenario) => scenario.name);
  if (names.includes(name)) return name;
  throw new Error(`--${option} must be one of ${names.join(', ')}, got "${name}"`);
}

function whole(name: string, text: string, least: number): number {
  const number = Number(text);
  if (Number.isSafeInteger(number) && number >= least && text.trim() !== '') return number;
  throw new Error(`--${name} must be a whole number from ${String(least)} on, got "${text}"`);
}
