/** Makes the writes that `apply/site/next-write.ts` decides on, and waits for the cluster of this site in between. */
import { setTimeout as pause } from 'node:timers/promises';
import { nextWrite, taskOfOlderCaller, type SiteWrite } from '../../apply/site/next-write.ts';
import type { ChangeTask, OlderClusterTask } from '../../apply/tasks.ts';
import { ok, problem, type Problem } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';
import { openCluster, type CibSource } from '../../client/cluster/cib-source.ts';
import { editCib, type Change } from '../../client/cluster/edit-cib.ts';
import { abandonedTickets, forgetTicket } from '../../client/cluster/ticket-states.ts';
import { troublesAfter } from '../../client/cluster/troubles-after.ts';
import { untilIdle } from '../../client/cluster/wait-until-idle.ts';
import type { Here } from '../../client/here/here.ts';
import { setSiteStandby } from '../../cluster/cib/edit/site-standby.ts';
import { withoutTemporaryStops } from '../../cluster/cib/edit/temporary-stop.ts';
import { primitivesOf } from '../../cluster/cib/query.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import { momentHere } from '../../host/named-time.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import { interrupted } from '../runner.ts';
import { clusterContext } from './cluster-context.ts';
import type { ApplyContext } from './request.ts';

/** The temporary stops are renewed, and new failures are noticed, this often. */
const CHECK_MS = 3000;
const AGAIN_MS = 100;
/** For the cluster itself, and for operations that have no timeout of their own. */
const RESERVE_MS = 60_000;

export async function changeCluster(
  context: ApplyContext,
  given: ChangeTask | OlderClusterTask,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const here = context.here();
  const open = (): ReturnType<typeof openCluster> => openCluster(here);
  const source = await open();
  if (!source.ok) return source.error;
  const cluster = await clusterContext(
    { ...context, here },
    source.value,
    given.wanted,
    given.scope,
  );
  let task = given.kind === 'change' ? given : taskOfOlderCaller(given, source.value.root, cluster);
  let write: Omit<SiteWrite, 'root'> = { stopped: [], active: [] };
  const edit: Change = (root) => {
    const next = nextWrite(root, task, cluster, momentHere());
    if (!next.ok) return next;
    write = next.value;
    return ok({ root: next.value.root, warnings: [] });
  };
  const undo = async (cause: readonly Problem[]): Promise<readonly Problem[]> => {
    // If this fails too, the stops end by their date.
    await editCib(open, (root) => ok({ root: withoutTemporaryStops(root), warnings: [] }));
    if (task.expected !== null) return cause;
    // A stop that has failed explains more than the refusal that follows from it.
    const troubles = await troublesAfter({ source: source.value, words: [], isStart: false });
    return troubles.ok || signal.aborted ? cause : troubles.error;
  };
  const hasStalled = stallDetector(source.value.root);
  while (!signal.aborted) {
    const edited = await editCib(open, edit, { expectStopped: () => write.stopped });
    if (!edited.ok) return undo(edited.error.filter(({ severity }) => severity === 'error'));
    const { next, warnings } = edited.value;
    if (write.active.length === 0)
      return [
        ...warnings.filter(({ code }) => code === 'configuration-waits'),
        ...(await untilStarted(source.value, stallDetector(next), signal)),
      ];
    task = { ...task, expected: null };
    const stall = hasStalled(`stop ${write.active.join(', ')}`);
    if (stall !== null) return undo([stall]);
    const waited = await untilIdle(source.value, { timeoutMs: CHECK_MS, signal });
    if (waited.some(({ code }) => code !== 'cluster-not-settled')) return undo(waited);
    await pause(AGAIN_MS);
  }
  return undo([interrupted]);
}

type StallDetector = (pending: string) => Problem | null;

/** Every operation has a timeout, so a cluster whose pending actions stay the same for longer than that does not act. */
function stallDetector(root: XmlElement): StallDetector {
  const timeouts = primitivesOf(readCib(root).cib).flatMap(({ primitive }) =>
    primitive.operations.map(({ timeoutMs }) => timeoutMs),
  );
  const patienceMs = timeouts.reduce((a, b) => Math.max(a, b), 0) + RESERVE_MS;
  const seen = new Set<string>();
  let sinceMs = performance.now();
  return (pending) => {
    if (!seen.has(pending)) sinceMs = performance.now();
    seen.add(pending);
    const message = `the cluster has made no progress for ${spanText(patienceMs)}; still to do: ${pending}; see "geo status --full" there`;
    return performance.now() - sinceMs > patienceMs
      ? problem('cluster-not-settled', message)
      : null;
  };
}

/** Ends at the first new failure, because a resource that fails again and again keeps the cluster busy. */
async function untilStarted(
  source: CibSource,
  hasStalled: StallDetector,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  for (let pending = ''; !signal.aborted;) {
    const waitFor = (what: string): void => void (pending = what);
    const waited = await untilIdle(source, { timeoutMs: CHECK_MS, waitFor, signal });
    if (waited.some(({ code }) => code !== 'cluster-not-settled')) return waited;
    const troubles = await troublesAfter({ source, words: [], isStart: false });
    if (!troubles.ok) return troubles.error;
    const stall = waited.length === 0 ? null : hasStalled(pending);
    if (waited.length === 0 || stall !== null) return stall === null ? [] : [stall];
  }
  return [interrupted];
}

export async function changeStandby(here: Here, isOn: boolean): Promise<readonly Problem[]> {
  const edited = await editCib(
    () => openCluster(here),
    (root) => setSiteStandby(root, isOn),
  );
  return edited.ok ? [] : edited.error;
}

export async function forgetRemovedTickets(here: Here): Promise<readonly Problem[]> {
  const [source, ring] = [await openCluster(here), await here.ring()];
  if (!source.ok) return source.error;
  if (!ring.ok) return ring.error;
  const names = ring.value.config.tickets.map(({ name }) => name);
  const problems: Problem[] = [];
  const name = configNameOf(here.configPath);
  for (const ticket of abandonedTickets(source.value, { name, names })) {
    const done = await forgetTicket(source.value, ticket);
    problems.push(...(done.ok ? done.value : done.error));
  }
  return problems;
}
