/** Runs `geo status`, which shows the ring as this host's member sees it, and the cluster of this host. */
import type { Readiness } from '../../../ring/view/explanation.ts';
import { type Problem, ok, type Result, warning } from '../../../base/problem.ts';
import {
  printable,
  printJson,
  ringWords,
  type Terminal,
  tellErrors,
} from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { awayLines, awayTickets, type AwayTicket } from '../ticket/away-lines.ts';
import type { ClusterDetails } from './cluster-details.ts';
import { findCluster, ticketsTied } from '../fetch/cluster-state.ts';
import { askToldRing, ringReadiness } from '../fetch/ring-from-http.ts';
import type { ClusterState, ShownRing, ShownStatus } from '../fetch/shown-status.ts';
import { ticketVerdicts, type Unexplained } from './whom-to-ask.ts';
import { findStoppedListener } from '../../../host/socket-holder.ts';
import { unknownTickets } from '../cib/unknown-tickets.ts';
import type { Call } from '../../terminal/command.ts';
import type { Here } from '../../../client/here/here.ts';
import { accessSync, constants, existsSync } from 'node:fs';
import { localSocketIn } from '../../../client/here/member-and-key.ts';

/**
 * Shows what is available: without a daemon still the resources of this host. Exits with 1 if the state of
 * the ring or of the cluster is unavailable.
 */
export async function status(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { flags, here, format } = call;
  const isElsewhere = flags.has('--node');
  const [ring, { readiness, late }, cluster] = await Promise.all([
    isElsewhere ? askToldRing(call) : askOwnRing(call),
    askReadiness(call),
    isElsewhere ? ok(null) : findCluster(here),
  ]);
  const doubts = await doubtsOf(here, cluster);
  const seen = {
    ring: ring.ok ? ring.value : null,
    cluster: cluster.ok ? cluster.value : null,
    readiness,
  };
  const shown = { ...seen, verdicts: ticketVerdicts(seen, await leftAlone(call, seen.ring)) };
  if (shown.ring !== null || shown.cluster !== null) {
    const away = awayTickets(here.local.prefer ?? [], shown.ring?.tickets ?? []);
    await show(shown, away, format, terminal);
  }
  if (flags.has('--full') && format === 'text') await showDetails(shown, terminal);
  // After the verdicts, which are to be the first thing that is read.
  tellErrors(terminal, untold([...doubts, ...(ring.ok ? late : ring.error)], shown, format));
  return ring.ok && cluster.ok ? exitCode.success : exitCode.failure;
}

/** Omits that the local daemon does not answer if the verdicts already report it. */
function untold(
  problems: readonly Problem[],
  { cluster, verdicts }: ShownStatus,
  format: string,
): readonly Problem[] {
  const isTold = cluster !== null && verdicts.length > 0 && format === 'text';
  return problems.filter(
    ({ cause }) => !isTold || (cause !== 'ECONNREFUSED' && cause !== 'SIGSTOP'),
  );
}

/** What is known without reports: the tickets of booth.conf, and what to type to know more. */
async function leftAlone({ flags, here }: Call, ring: ShownRing | null): Promise<Unexplained> {
  if (ring !== null) {
    // Only root may ask the daemon for the reports of all members.
    const command = `sudo geo status${ringWords(flags)}`;
    return {
      tickets: [],
      stoppedPid: null,
      next: process.getuid?.() === 0 ? null : { member: 'this host', command },
    };
  }
  const own = await here.ring();
  const self = own.ok && own.value.self.ok ? own.value.self.value.address.text : 'this host';
  const tickets = (await here.file()).config?.tickets.map(({ name }) => name) ?? [];
  const stoppedPid = findStoppedListener({ path: localSocketIn(here.stateDir) });
  const command =
    stoppedPid === null ? `geo booth start${ringWords(flags)}` : `kill -CONT ${String(stoppedPid)}`;
  return { tickets, stoppedPid, next: { member: self, command } };
}

/** Port 9929 is for a booth daemon, and for users who may not open the socket of this one. */
async function askOwnRing(call: Call): Promise<Result<ShownRing, readonly Problem[]>> {
  const ring = await call.here.ring();
  if (!ring.ok) return ring;
  const told = mayOpen(localSocketIn(call.here.stateDir)) ? await askToldRing(call) : null;
  if (told !== null && (told.ok || told.error.some(isSilent))) return told;
  const { askListedRing } = await import('../fetch/ring-from-lists.ts');
  return askListedRing(call);
}

const isSilent = ({ code }: Problem): boolean => ['daemon-stopped', 'host-offline'].includes(code);

function mayOpen(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

interface AskedReadiness {
  readonly readiness: Readiness | null;
  /** Why the verdicts say less than they could: the daemon took too long. */
  readonly late: readonly Problem[];
}

/** Not an error if unavailable, so that users without access to HTTP still see the rest. */
async function askReadiness(call: Call): Promise<AskedReadiness> {
  const isLocal = !call.flags.has('--node');
  if (isLocal && !existsSync(localSocketIn(call.here.stateDir)))
    return { readiness: null, late: [] };
  const found = await ringReadiness(call);
  if (found.ok) return { readiness: found.value, late: [] };
  const late = found.error.filter(({ code }) => code === 'host-offline');
  return { readiness: null, late: late.map(({ code, message }) => warning(code, message)) };
}

async function show(
  shown: ShownStatus,
  away: readonly AwayTicket[],
  format: string,
  terminal: Terminal,
): Promise<void> {
  if (format === 'json') {
    const { ring, cluster, readiness, verdicts } = shown;
    const details = cluster === null ? null : await detailsIn(cluster);
    const detailed = details === null ? cluster : { ...cluster, ...details };
    printJson(terminal, { ...(ring ?? unknownRing), verdicts, away, readiness, cluster: detailed });
    return;
  }
  const { renderStatus } = await import('./status-text.ts');
  const { coloured, plain } = await import('../text/colours.ts');
  terminal.out(renderStatus(shown, isColoured(terminal) ? coloured : plain));
  if (away.length > 0) terminal.out(`\n${printable(away.map(awayLines).join(''))}`);
}

async function showDetails({ ring, cluster }: ShownStatus, terminal: Terminal): Promise<void> {
  const { detailTables } = await import('./status-table.ts');
  terminal.out(`\n${printable(detailTables(ring, cluster?.resources ?? []))}`);
  if (cluster === null) return;
  const { detailLines } = await import('./cluster-details.ts');
  const details = await detailsIn(cluster);
  if (details === null) return;
  terminal.out(`\n${printable(detailLines(details).join('\n'))}\n`);
}

/** null: the CIB became unreadable after the table was printed. */
async function detailsIn({ path, kind }: ClusterState): Promise<ClusterDetails | null> {
  const { clusterDetails } = await import('./cluster-details.ts');
  const { readAgain } = await import('../cib/cib-source.ts');
  const source = await readAgain({ path, isFile: false, isPacemaker: kind === 'pacemaker' });
  return source.ok ? clusterDetails(source.value.root) : null;
}

/** Without a ring the JSON document has the same keys, all null. */
const unknownRing = {
  name: null,
  server: null,
  tickets: null,
  warnings: null,
  peers: null,
  holdsUsualLock: null,
};

/** Why the state of the cluster is unknown, or may be outdated; and what its configuration gets wrong. */
async function doubtsOf(
  here: Here,
  cluster: Result<ClusterState | null, Problem>,
): Promise<readonly Problem[]> {
  if (!cluster.ok) return [cluster.error];
  if (cluster.value === null) return [];
  const doubts = [
    ...(cluster.value.doubts ?? []),
    ...(await unknownTickets(here, ticketsTied(cluster.value))),
  ];
  // Only Pacemaker acts late.
  if (cluster.value.expiryDelay === undefined) return doubts;
  const { lateStops } = await import('./late-stops.ts');
  return [...doubts, ...(await lateStops(here, cluster.value))];
}

/** Uses colours only on a terminal, and respects NO_COLOR (https://no-color.org). */
const isColoured = (terminal: Terminal): boolean =>
  terminal.isOutWatched && (process.env['NO_COLOR'] ?? '') === '';
