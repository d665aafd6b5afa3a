/** Runs `geo check`, which reports all errors and warnings of a configuration. */
import { existsSync } from 'node:fs';
import {
  hasErrors,
  renderProblem,
  type Problem,
  err,
  type Result,
  warning,
  receivedCode,
} from '../../../base/problem.ts';
import type { RingConfig, RingMember } from '../../../ring/config/model.ts';
import { findMember } from '../../../ring/config/own-member.ts';
import { readRevokeCost } from '../../../daemon/journal/revoke-cost.ts';
import {
  capacityFor,
  capacityText,
  capacityWarning,
  tooManyText,
} from '../../../ring/member/capacity.ts';
import type { Readiness } from '../../../ring/view/explanation.ts';
import { slowStopsWarning } from '../../../ring/report/slow-stops.ts';
import { localSocketIn, readKey } from '../../../client/here/member-and-key.ts';
import { printJson, type Terminal } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { unknownTickets } from '../cib-access/unknown-tickets.ts';
import type { ConfigFile } from '../../../client/here/config-file.ts';
import type { Here } from '../../../client/here/here.ts';
import { watchdogDoubts } from '../../../client/here/watchdog-doubts.ts';
import { findCluster, ticketsTied } from '../ring-queries/cluster-state.ts';
import { healthCheckDoubts } from './health-check-doubts.ts';
import { count, countsText } from './problem-counts.ts';
import { lateStops } from '../status/late-stops.ts';
import type { Call } from '../../terminal/command.ts';
import { ownPeer } from '../../../client/own-peer.ts';

/** Checks booth.conf, NAME.local.conf and the key; exits with 0 if a daemon would start with them. */
export async function check({ here, format }: Call, terminal: Terminal): Promise<ExitCode> {
  const path = here.configPath;
  const file = await here.file();
  const ready = await askDaemon(here);
  const { capacity, doubt } = roomOfSite(file, here.stateDir, ready);
  const problems = [
    ...(await problemsOf(file)),
    ...(await problemsOfCluster(here)),
    ...(ready === null ? [] : silentMembers(ready)),
    ...(doubt === null ? [] : [warning('too-many-tickets', doubt)]),
  ];
  const isValid = file.config !== null && !hasErrors(problems);
  if (format === 'json') printJson(terminal, { path, isValid, problems, capacity });
  else printFindings({ path, config: file.config, problems, isValid, capacity }, terminal);
  return isValid ? exitCode.success : exitCode.failure;
}

/** Judges the tickets of the file, which may not be in force yet; without the measured cost, what the daemon says. */
function roomOfSite(
  { config }: ConfigFile,
  stateDir: string,
  ready: Readiness | null,
): { readonly capacity: number | null; readonly doubt: string | null } {
  const told = ready?.capacity ?? null;
  const costMs = ready !== null && told === null ? null : readRevokeCost(stateDir);
  if (config !== null && costMs !== null)
    return {
      capacity: capacityFor(config.tickets, costMs),
      doubt: capacityWarning(config.tickets, costMs),
    };
  const count = ready?.tickets.length ?? 0;
  return { capacity: told, doubt: told !== null && told < count ? tooManyText(told, count) : null };
}

/** Problems of both files and of the key. */
async function problemsOf(file: ConfigFile): Promise<readonly Problem[]> {
  const key = file.config === null ? null : await readKey(file.config);
  const self = toldMember(file);
  const doubts = [
    ...watchdogDoubts(file.local, file.config?.tickets ?? []),
    ...(file.local.healthChecks ?? []).flatMap(healthCheckDoubts),
  ];
  return [
    ...file.problems,
    ...(key === null || key.ok ? [] : [key.error]),
    ...(self === null || self.ok ? [] : [self.error]),
    ...doubts.map((doubt) => ({ ...doubt, where: { file: file.localPath } })),
  ];
}

/** null: no daemon runs on this host. */
async function askDaemon(here: Here): Promise<Readiness | null> {
  if (!existsSync(localSocketIn(here.stateDir))) return null;
  const { readinessOf } = await import('../../../client/ring-knowledge.ts');
  const ready = await readinessOf(ownPeer(here));
  return ready.ok ? ready.value : null;
}

const silentMembers = ({ findings }: Readiness): readonly Problem[] =>
  findings.flatMap(({ state, message }) =>
    state === 'member-silent' ? warning(receivedCode(state), message) : [],
  );

/** Resources in the cluster of this host that wait for a ticket which no ring has, or that may stop too late. */
async function problemsOfCluster(here: Here): Promise<readonly Problem[]> {
  const cluster = await findCluster(here);
  if (!cluster.ok || cluster.value === null) return [];
  const unknown = await unknownTickets(here, ticketsTied(cluster.value));
  const { longestStops } = cluster.value;
  const short = ((await here.file()).config?.tickets ?? []).flatMap(
    (ticket) => slowStopsWarning(ticket, longestStops[ticket.name] ?? 0) ?? [],
  );
  return [
    ...unknown,
    ...short.map(({ code, message }) => warning(code, message)),
    ...(await lateStops(here, cluster.value)),
  ];
}

/**
 * The member named by `self` in NAME.local.conf. The addresses of this host do not matter, because the files may be
 * meant for another host.
 */
function toldMember({ config, local, localPath }: ConfigFile): Result<RingMember, Problem> | null {
  if (config === null || local.self === undefined || local.self === null) return null;
  const found = findMember(config.members, local.self, null);
  return found.ok ? found : err({ ...found.error, where: { file: localPath } });
}

interface Findings {
  readonly path: string;
  readonly config: RingConfig | null;
  readonly problems: readonly Problem[];
  readonly isValid: boolean;
  /** How many tickets this site can hold; null: no daemon has measured it. */
  readonly capacity: number | null;
}

/** Findings go to stdout, because they are the data of this command. */
function printFindings(findings: Findings, terminal: Terminal): void {
  const { path, config, problems, isValid, capacity } = findings;
  for (const found of problems) terminal.out(`${renderProblem(found)}\n`);
  const ring = config === null ? '' : `, ${describeRing(config)}`;
  const room = capacity === null ? '' : `; ${capacityText(capacity)}`;
  terminal.out(
    `${path}: ${isValid ? 'valid' : 'not valid'} (${countsText(problems)}${ring}${room})\n`,
  );
}

const describeRing = ({ members, tickets, authFile }: RingConfig): string => {
  const sites = members.filter(({ role }) => role === 'site').length;
  return [
    count(sites, 'site'),
    count(members.length - sites, 'arbitrator'),
    count(tickets.length, 'ticket'),
    authFile === null ? 'no authentication' : 'authenticated',
  ].join(', ');
};
