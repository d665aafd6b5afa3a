/** If the loss of the holder is the only recent event, a site in its location takes over. */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import type { CheckerKind } from './checker.ts';

/** By then, a site that has returned has caught up. */
const CALM_MS = 25_000;

export const neighboursFirst: CheckerKind = {
  name: 'neighbours-first',
  create: ({ plan, nowMs, report, measure }) => {
    const locationOf = (name: string) => plan.hosts.find((one) => one.name === name)?.location;
    const faults = new Set<PlanItem>();
    let [holder, disturbedMs] = ['', -Infinity];
    let loss: PlanItem | null = null;
    const losesHolder = (item: PlanItem): boolean =>
      item.kind === 'cut'
        ? item.from.join() === holder
        : item.kind === 'power-loss' && item.host === holder;
    const hasNeighbour = (): boolean =>
      plan.hosts.some(
        ({ name, location }) =>
          name !== holder &&
          location !== undefined &&
          location === locationOf(holder) &&
          plan.failoverSites?.includes(name) !== false,
      );
    return {
      observe: (seen) => {
        if (seen.kind === 'asked' && holder !== '') [loss, disturbedMs] = [null, nowMs()];
        if (seen.kind === 'fault') {
          const isCalm = faults.size === 0 && nowMs() - disturbedMs > CALM_MS;
          loss = isCalm && losesHolder(seen.item) && hasNeighbour() ? seen.item : null;
          disturbedMs = nowMs();
          faults[seen.isOver ? 'delete' : 'add'](seen.item);
        }
        if (seen.kind !== 'granting' || seen.host === holder) return;
        if (loss !== null) {
          if (locationOf(seen.host) === locationOf(holder)) measure('takeovers by a neighbour', 1);
          else report(`${seen.host} takes over from ${holder}, although a neighbour could`);
        }
        [holder, loss] = [seen.host, null];
      },
    };
  },
};
