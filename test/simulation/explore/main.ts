// The program behind `npm run explore`.
import { parseArgs } from 'node:util';
import { type Search, explore } from './explore.ts';
import { ALL_KINDS, type FaultKind } from './faults.ts';
import { boundsText, findingsText, levelText } from './report.ts';

const usage = `\
Usage:
  npm run explore [-- --faults N] [--kinds KIND,...]

Plays every schedule with up to N faults against the ticket's state machine.
It checks that the service never runs at two sites, that no assertion fails,
and that the fencing token grows.

Options:
  --faults N        default: 2
  --kinds KIND,...  only these kinds of fault; default: ${ALL_KINDS.join(',')}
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

function readSearch(args: string[]): Search | 'help' | Error {
  try {
    const { values } = parseArgs({
      args,
      options: {
        faults: { type: 'string', default: '2' },
        kinds: { type: 'string' },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (values.help) return 'help';
    if (!/^\d+$/.test(values.faults))
      return new Error(`--faults must be a whole number, got "${values.faults}"`);
    return {
      faults: Number(values.faults),
      kinds: values.kinds?.split(',').map(kindOf) ?? ALL_KINDS,
    };
  } catch (thrown) {
    return thrown instanceof Error ? thrown : new Error(String(thrown));
  }
}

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
  const findings = explore(search, (level) => {
    const spent = (process.cpuUsage().user / 1e6).toFixed(0);
    process.stdout.write(`${levelText(level)}, ${spent} s of processor time\n`);
  });
  process.stdout.write(findingsText(findings));
  return findings.violations.length === 0 ? 0 : 1;
}

process.exitCode = main(process.argv.slice(2));
