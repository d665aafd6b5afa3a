/**
 * R19: what runs under a ticket stops early only where its lease is not renewed. In a ring that nothing has troubled for
 * two leases, and that nobody has asked for anything, nothing stops.
 */
import { valuesIn } from '../../../site/simulation/plan.ts';
import { automaticTickets, isStandbyRequest, type CheckerKind } from './checker.ts';

export const needlessStops: CheckerKind = {
  name: 'needless-stops',
  create: ({ plan, nowMs, report }) => {
    const calmMs = new Map(
      automaticTickets(plan).map(({ name }) => [
        name,
        2 * Math.max(...valuesIn(plan, name).map(({ expireMs }) => expireMs)),
      ]),
    );
    let faults = 0;
    let troubledAtMs = -Infinity;
    return {
      observe: (seen) => {
        if (seen.kind === 'fault') faults += seen.isOver ? -1 : 1;
        if (
          seen.kind === 'fault' ||
          seen.kind === 'asked' ||
          seen.kind === 'process' ||
          isStandbyRequest(seen)
        )
          troubledAtMs = nowMs();
        if (seen.kind !== 'resource' || seen.state !== 'stopping' || faults > 0) return;
        const neededMs = calmMs.get(seen.ticket) ?? Infinity;
        if (nowMs() - troubledAtMs >= neededMs)
          report(`${seen.host} stops what runs under ${seen.ticket}, and nothing is the matter`);
      },
    };
  },
};
