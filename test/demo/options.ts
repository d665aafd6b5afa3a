// The command line of the demo.
import { parseArgs } from 'node:util';
import { outputFormatOf, type OutputFormat } from '../support/output-format.ts';

export interface DemoOptions {
  /** Keeps the ring running after the last step, until Ctrl-C. */
  readonly staysUp: boolean;
  readonly isPostgres: boolean;
  readonly outputFormat: OutputFormat;
}

export const usage = `\
Usage:
  npm run demo
  npm run demo -- [--once | --stay | --postgres] [--output-format text|json]

Shows a failover with two sites and an arbitrator on this machine. A web page
runs at the site that holds a ticket: site 1 gets the ticket and is killed,
site 2 takes over, and the ticket moves back to site 1.

Options:
  --once         stop everything after the last step [default]
  --stay         keep the ring running after the last step, and print commands
                 to try; Ctrl-C stops it
  --postgres     show a database instead: a client writes through a move and a
                 power cut; needs root and Debian's postgresql
  --output-format text|json
                 json: print one JSON object with all steps and measured times
  -h, --help     print this help

Exit codes:
  0    every step succeeded
  1    a step failed or timed out, the ring did not start, or the arguments
       are wrong
  130  stopped by Ctrl-C or another signal

Example:
  npm run demo -- --once --output-format json
`;

/** Reads the arguments; `wrong` is the error message. */
export function readOptions(argv: readonly string[]): DemoOptions | 'help' | { wrong: string } {
  try {
    const { values } = parseArgs({
      args: [...argv],
      options: {
        once: { type: 'boolean', default: false },
        postgres: { type: 'boolean', default: false },
        stay: { type: 'boolean', default: false },
        'output-format': { type: 'string', default: 'text' },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (values.help) return 'help';
    const outputFormat = outputFormatOf(values['output-format']);
    if (values.once && values.stay) return { wrong: 'use either --once or --stay, not both' };
    if (values.postgres && values.stay)
      return { wrong: '--postgres always stops after its last step; leave out --stay' };
    return { staysUp: values.stay, isPostgres: values.postgres, outputFormat };
  } catch (thrown) {
    return { wrong: thrown instanceof Error ? thrown.message : String(thrown) };
  }
}
