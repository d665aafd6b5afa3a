// The program behind `npm run explore`.
import { parseArgs } from 'node:util';
import { type Search, type Watcher, explore } from './explore.ts';
import { ALL_KINDS, type FaultKind } from './faults.ts';
import { boundsText, findingsText, levelText, violationText } from './report.ts';

const usage = `\
Usage:
  npm run explore [-- --faults N] [--kinds KIND,...] [--part I/N] [--short-lease]

Plays every schedule with up to N faults against the ticket's state machine.
It checks that the service never runs at two sites, that no assertion fails,
and that the fencing token grows.

Options:
  --faults N        default: 2
  --kinds KIND,...  only these kinds of fault; default: ${ALL_KINDS.join(',')}
  --part I/N        only the I-th of N parts; run each part on its own processor
  --short-lease     the ticket has a short and a long lease
  -h, --help        this help

Exit codes:
  0  no violation
  1  a violation, which is printed with its schedule
  2  the arguments are wrong
`;

const EXIT_USAGE = 2;

function kindOf(word: string): FaultKind {
  const kind = ALL_KINDS.find((one) => one === word);
  if (kind === undefined) throw new Error(`--kinds: no kind of fault is named "${word}"`);
  return kind;
}

function partIn(text: string): NonNullable<Search['part']> {
  const [index = 0, of = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > of) throw new Error(`--part must be like 1/2 or 2/2, got "${text}"`);
  return { index, of };
}

function readSearch(args: string[]): Search | 'help' | Error {
  try {
    const { values } = parseArgs({
      args,
      options: {
        faults: { type: 'string', default: '2' },
        kinds: { type: 'string' },
        part: { type: 'string' },
        'short-lease': { type: 'boolean' },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (values.help) return 'help';
    if (!/^\d+$/.test(values.faults))
      return new Error(`--faults must be a whole number, got "${values.faults}"`);
    return {
      faults: Number(values.faults),
      kinds: values.kinds?.split(',').map(kindOf) ?? ALL_KINDS,
      ...(values.part === undefined ? {} : { part: partIn(values.part) }),
    };
  } catch (thrown) {
    return thrown instanceof Error ? thrown : new Error(String(thrown));
  }
}

const spent = (): string => `${(process.cpuUsage().user / 1e6).toFixed(0)} s of processor time`;
const BRANCHES_PER_LINE = 5000;

const watcher: Watcher = {
  onLevel: (level) => process.stdout.write(`${levelText(level)}, ${spent()}\n`),
  onBranch: (done, of) => {
    if (done % BRANCHES_PER_LINE === 0)
      process.stderr.write(`  ${((100 * done) / of).toFixed(0)} %, ${spent()}\n`);
  },
  onViolation: (violation) => process.stdout.write(violationText(violation)),
};

function main(args: string[]): number {
  const search = readSearch(args);
  if (search === 'help') {
    process.stdout.write(usage);
    return 0;
  }
  if (search instanceof Error) {
    process.stderr.write(`error: ${search.message}\n\n${usage}`);
    return EXIT_USAGE;
  }
  process.stdout.write(`${boundsText(search)}\n`);
  const findings = explore(search, watcher);
  process.stdout.write(findingsText(findings));
  return findings.violations.length === 0 ? 0 : 1;
}

process.exitCode = main(process.argv.slice(2));
