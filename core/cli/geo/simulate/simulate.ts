/** Runs `geo simulate`, which shows what a cluster would do, now or after a change of tickets or nodes. */
import {
  hasErrors,
  problem,
  type Problem,
  err,
  ok,
  type Result,
  warning,
} from '../../../base/problem.ts';
import type { Cib } from '../../../cluster/cib/model.ts';
import { withPlaces } from '../../../cluster/cib/problem-place.ts';
import { checkCib } from '../../../cluster/cib/check.ts';
import { executionEpochSOf } from '../../../cluster/cib/read/read.ts';
import {
  type TicketChange,
  withNodeDown,
  withTicketChange,
} from '../../../cluster/scheduler/result/change.ts';
import { leftOut } from '../../../cluster/scheduler/explain/not-considered.ts';
import { decidedOtherwise } from '../../../cluster/scheduler/explain/older-versions.ts';
import { uncertainIn } from '../../../cluster/scheduler/explain/uncertain.ts';
import { simulate } from '../../../cluster/scheduler/result/simulation.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { printJson, tellProblems, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { readSavedCib, type SavedCib } from '../../../client/cluster/read-cib.ts';
import { renderSimulation } from '../output/simulation-text.ts';
import type { Call } from '../../terminal/command.ts';
import { valuesOf } from '../../terminal/options.ts';
import type { Here } from '../../../client/here/here.ts';
import { epochSNamed, momentHere, TIME_FORM } from '../../../host/named-time.ts';
import { nameHint } from '../../../base/spelling.ts';

/** Exits with 1 if the CIB is unreadable or invalid, or if a node is unknown. */
export async function simulateCluster(call: Call, terminal: Terminal): Promise<ExitCode> {
  const file = call.flags.get('--cib');
  const read = file === undefined ? await readOwnCib(call.here) : readCibFile(file);
  if (file === undefined) tellErrors(terminal, call.here.clusterDoubts);
  if (!read.ok) return tellErrors(terminal, [read.error]);
  const { root, text, path } = read.value;
  const now = nowOf(root, call.flags.get('--now'));
  const moment = momentHere(now.ok ? now.value : 0);
  const { cib, problems } = checkCib(root, { moment });
  const asked = withChanges(cib, call, path);
  if (!asked.ok || !now.ok) {
    return tellErrors(terminal, [
      ...(asked.ok ? [] : [asked.error]),
      ...(now.ok ? [] : [now.error]),
    ]);
  }
  const { cluster } = call.here;
  const isOneHost = file === undefined && cluster.ok && cluster.value.kind === 'embedded';
  const concerning = problems.filter(({ code }) => isOneHost || code !== 'cib-needs-cluster');
  const found = withPlaces(concerning.map(asSimulated), text, path);
  tellProblems(terminal, found);
  if (hasErrors(found)) {
    const message = `cannot simulate, because no cluster would accept the CIB in ${path}: correct the errors above`;
    return tellErrors(terminal, [problem('cib-refused', message)]);
  }
  const context = { nowEpochS: now.value };
  const simulation = simulate(asked.value, context);
  const otherwise = decidedOtherwise(asked.value, context, simulation.actions);
  const uncertain = uncertainIn(asked.value, context, simulation.actions);
  const missing = [...leftOut(cib), ...otherwise, ...uncertain].map((what) =>
    warning('cib-unsupported', `the plan does not consider ${what}`),
  );
  tellErrors(terminal, [...unusedTickets(cib, call, path), ...missing]);
  if (call.format === 'json') printJson(terminal, simulation);
  else terminal.out(renderSimulation(asked.value, simulation));
  return exitCode.success;
}

/** Errors for an embedded site, but not for Pacemaker: the CIB can still be simulated. */
const toleratedByPacemaker: ReadonlySet<string> = new Set(['cib-bad-agent', 'cib-order-cycle']);

const asSimulated = (found: Problem): Problem =>
  toleratedByPacemaker.has(found.code) ? { ...found, severity: 'warning' } : found;

/** Reads the CIB of this host's cluster. */
async function readOwnCib({ cluster }: Here): Promise<Result<SavedCib, Problem>> {
  if (!cluster.ok) {
    const message = `unknown which CIB to simulate: name it with --cib FILE (${cluster.error.message})`;
    return err(problem('cib-unknown', message));
  }
  if (cluster.value.kind === 'embedded') return readCibFile(cluster.value.cibPath);
  const { openPacemaker } = await import('../../../client/cluster/pacemaker-cib.ts');
  const source = openPacemaker();
  if (source.ok) return source;
  return err(source.error[0] ?? problem('cib-unreadable', 'there is no CIB'));
}

const readCibFile = (path: string): Result<SavedCib, Problem> =>
  readSavedCib(
    path,
    ({ reason, why }) => {
      const code = reason === 'too-large' ? 'cib-too-large' : 'cib-unreadable';
      return problem(code, `cannot read the CIB in ${path}: ${why}`);
    },
    refuseLarge,
  );

/** More would take longer than a person waits; the manual has the measurement. */
const PRIMITIVES_MAX = 20_000;

/** Counts in the text, because reading such a document takes seconds already. */
function refuseLarge(text: string, path: string): Problem | null {
  let count = 0;
  for (let at = text.indexOf('<primitive'); at >= 0; at = text.indexOf('<primitive', at + 1)) {
    count += 1;
  }
  if (count <= PRIMITIVES_MAX) return null;
  const message = `${path} is too large to simulate: ${count} primitives, the limit is ${PRIMITIVES_MAX}`;
  return problem('cib-too-large', message);
}

const ticketFlags = [
  '--ticket-grant',
  '--ticket-revoke',
  '--ticket-standby',
  '--ticket-activate',
] as const;

function unusedTickets(
  { tickets, constraints }: Cib,
  call: Call,
  path: string,
): readonly Problem[] {
  const known = new Set([...tickets.keys(), ...constraints.map(({ ticket }) => ticket)]);
  return [...new Set(ticketFlags.flatMap((flag) => valuesOf(call, flag)))]
    .filter((ticket) => !known.has(ticket))
    .map((ticket) =>
      warning(
        'ticket-unknown',
        `there is no ticket "${ticket}" in ${path}, so it changes nothing${nameHint(ticket, known)}`,
      ),
    );
}

function withChanges(cib: Cib, call: Call, path: string): Result<Cib, Problem> {
  const tickets: readonly (readonly [TicketChange, readonly string[]])[] = [
    ['grant', valuesOf(call, '--ticket-grant')],
    ['revoke', valuesOf(call, '--ticket-revoke')],
    ['standby', valuesOf(call, '--ticket-standby')],
    ['activate', valuesOf(call, '--ticket-activate')],
  ];
  let changed = cib;
  for (const [change, names] of tickets) changed = withTicketChange(changed, names, change);
  for (const name of valuesOf(call, '--node-down')) {
    const next = withNodeDown(changed, name);
    if (next === null) {
      const known = cib.nodes.map((node) => node.name).join(', ');
      return err(
        problem('node-unknown', `unknown node "${name}" in ${path}; known nodes: ${known}`),
      );
    }
    if (!cib.nodes.some((node) => node.name === name && node.kind !== 'remote')) {
      const message = `cannot simulate the loss of "${name}": --node-down takes only nodes of the cluster itself, no remote or guest nodes`;
      return err(problem('usage', message));
    }
    changed = next;
  }
  return ok(changed);
}

/** The time of `--now`, else the time stored in the CIB, else the present time. */
function nowOf(root: XmlElement, text: string | undefined): Result<number, Problem> {
  if (text === undefined || text === '') {
    return ok(executionEpochSOf(root) ?? Math.floor(Date.now() / 1000));
  }
  const epochS = epochSNamed(text);
  if (epochS !== null) return ok(Math.floor(epochS));
  return err(problem('time-unreadable', `--now must be ${TIME_FORM}, got "${text}"`));
}
