/** Names rare combinations in which Pacemaker is known to decide by rules that the plan does not follow. */
import type { Cib, OrderedAction } from '../../cib/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { type Rsc, type Run, rscNamed, topOf } from '../cluster/model.ts';
import { type PlanContext, readRun } from '../plan-cluster.ts';
import type { Simulation } from '../result/simulation.ts';

/** `actions` is the plan for the same CIB. */
export function uncertainIn(
  cib: Cib,
  context: PlanContext,
  actions: Simulation['actions'],
): readonly string[] {
  const leaving = actions.flatMap((one) =>
    one.action === 'Fence' || one.from === null ? [] : [one.resource],
  );
  // Reading a large CIB once more takes time.
  if (leaving.length + cib.colocations.length + cib.orders.length === 0) return [];
  const run = readRun(cib, context);
  const found = [
    ...surplusWithoutDevice(run, leaving),
    ...(actions.length === 0 ? [] : startsBeforeStops(run)),
    ...contradictingCircle(run),
  ];
  return [...new Set(found)];
}

const topNamed = (run: Run, id: string): readonly Rsc[] =>
  [rscNamed(run, id) ?? []].flat().map(topOf);

/** Without a fence device, the only changes are stops of instances above the limit of their clone. */
const surplusWithoutDevice = (run: Run, leaving: readonly string[]): readonly string[] =>
  (run.settings.isFencing && !run.hasFenceDevice ? leaving : [])
    .flatMap((id) => topNamed(run, id))
    .filter((rsc) => rsc.kind === 'clone' && rsc.max > 0)
    .map(({ id }) => `which instances of clone "${id}" Pacemaker stops without a fence device`);

const isUp = (action: OrderedAction): boolean => action === 'start' || action === 'promote';

const startsBeforeStops = (run: Run): readonly string[] =>
  run.cib.orders
    .filter(
      ({ first, then, setName }) =>
        isUp(first.action) &&
        !isUp(then.action) &&
        (setName !== null ||
          then.resources.flatMap((id) => topNamed(run, id)).some(({ kind }) => kind === 'clone')),
    )
    .map(({ id }) => `how Pacemaker stops a clone or a set after a start, as order "${id}" asks`);

/** Resources that only avoid each other, or only follow each other, are planned as by Pacemaker. */
function contradictingCircle(run: Run): readonly string[] {
  const links = run.cib.colocations.flatMap(({ id, score, dependent, primary }) => {
    const [[from], [to]] = [topNamed(run, dependent), topNamed(run, primary)];
    return from === undefined || to === undefined || from === to ? [] : [{ id, score, from, to }];
  });
  const byPair = new Map(links.map((link) => [`${link.from.id} ${link.to.id}`, link]));
  return links.flatMap(({ id, score, from, to }) => {
    const back = byPair.get(`${to.id} ${from.id}`);
    if (back === undefined || score <= 0) return [];
    const isMandatory = score >= SCORE_INFINITY && back.score >= SCORE_INFINITY;
    return back.score < 0 || (isMandatory && from.kind === 'clone')
      ? [`how Pacemaker resolves the cycle of colocations "${id}" and "${back.id}"`]
      : [];
  });
}
