// The program behind `npm run sim:mutants`: hunts every mutant and tells who caught it.
import { allMutants } from './all.ts';
import { hazardRows } from '../scenarios/hazard-rows.ts';
import { createBuilder } from './build-mutant.ts';
import { huntMutant, type HuntReport } from './hunt.ts';
import { editsOf, type Mutant } from './mutant.ts';
import { readOptions, usage, type MutantOptions } from './options.ts';
import { isCaught, reportJson, reportLine, rowsText, summaryLine, traceText } from './report.ts';

const EXIT_USAGE = 2;
const WORKER = 'test/simulation/mutants/hunt-worker.ts';

export async function main(argv: readonly string[]): Promise<number> {
  const options = readOptions(argv);
  if (options === 'help') {
    process.stdout.write(usage);
    return 0;
  }
  const asked = 'wrong' in options ? options : named(options.only);
  if ('wrong' in asked || 'wrong' in options) {
    process.stderr.write(`error: ${'wrong' in asked ? asked.wrong : ''}\n\n${usage}`);
    return EXIT_USAGE;
  }
  const isText = options.outputFormat === 'text';
  const startedAtMs = performance.now();
  const reports = await huntAll(asked, options, (report) => {
    if (isText) process.stdout.write(`${reportLine(report)}\n${traceText(report)}`);
  });
  const wallMs = performance.now() - startedAtMs;
  if (isText && options.only === null) process.stdout.write(rowsText(reports));
  process.stdout.write(isText ? summaryLine(reports, wallMs) : reportJson(reports, wallMs));
  return reports.every(isCaught) ? 0 : 1;
}

function named(only: readonly string[] | null): readonly Mutant[] | { readonly wrong: string } {
  if (only === null) return allMutants;
  const isMeant = ({ name, rule }: Mutant, part: string): boolean =>
    name.includes(part) || rule === part || (hazardRows[part]?.includes(name) ?? false);
  const unknown = only.find((part) => !allMutants.some((mutant) => isMeant(mutant, part)));
  if (unknown !== undefined) return { wrong: `no mutant is named like "${unknown}"` };
  return allMutants.filter((mutant) => only.some((part) => isMeant(mutant, part)));
}

/** In the order given, whichever is done first. */
async function huntAll(
  mutants: readonly Mutant[],
  { jobs, isTraced, upTo }: MutantOptions,
  onDone: (report: HuntReport) => void,
): Promise<readonly HuntReport[]> {
  const reports: HuntReport[] = [];
  const waiting = [...mutants];
  const work = async (): Promise<void> => {
    const builder = await createBuilder(WORKER, mutants.flatMap(editsOf));
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const report = await huntMutant(next, { builder, isTraced, upTo });
      reports.push(report);
      onDone(report);
    }
    await builder.dispose();
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return mutants.flatMap((mutant) => reports.filter((report) => report.mutant === mutant));
}
