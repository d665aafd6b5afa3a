/** Runs `geo status -f FILE`, which shows the state of a cluster from a CIB in a file, without asking a daemon. */
import { readCib } from '../../../cluster/cib/read/read.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { readSource } from '../../../client/cluster/cib-source.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { indented, textOfLines } from '../output/indented.ts';
import { resourceStates, stateLines } from '../resource/resource-status.ts';
import { clusterDetails, detailLines } from './cluster-details.ts';
import type { Call } from '../../terminal/command.ts';
import { isNamed, ticketsIn, unknownTickets } from '../cib-access/unknown-tickets.ts';

/** Shows resources; with `--full` and as JSON also nodes, tickets and fail counts. */
export async function statusInFile(
  { flags, here, format }: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const source = readSource(flags.get('-f') ?? '', true);
  if (!source.ok) return tellErrors(terminal, source.error);
  const { root, doubts = [] } = source.value;
  tellErrors(terminal, [...doubts, ...readCib(root).unguarded]);
  if (isNamed(flags)) tellErrors(terminal, await unknownTickets(here, ticketsIn(root)));
  const [resources, details] = [resourceStates(root), clusterDetails(root)];
  if (format === 'json') {
    printJson(terminal, { ...details, resources });
    return exitCode.success;
  }
  const lines = resources.length === 0 ? ['  none'] : indented(stateLines(resources));
  const more = flags.has('--full') ? ['', ...detailLines(details)] : [];
  terminal.out(textOfLines(['Resources:', ...lines, ...more]));
  return exitCode.success;
}
