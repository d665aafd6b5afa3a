/** Calculates how long a cluster may need to stop all resources that the loss of a ticket stops (R19). */
import type { Cib } from '../../cib/model.ts';
import { operationTimeoutMs } from '../../cib/query.ts';
import { type Dependent, ticketDependents } from './dependents.ts';

const STOP = { name: 'stop', intervalMs: 0 };

/** The stop timeouts of the longest list, whose resources stop one after the other; `lists`: from `ticketDependents`. */
export const longestStopMs = (cib: Cib, lists: readonly (readonly Dependent[])[]): number =>
  Math.max(
    0,
    ...lists.map((members) =>
      members.reduce(
        (sumMs, { primitive, inBundle }) =>
          sumMs + (inBundle?.count ?? 1) * operationTimeoutMs(cib, primitive, STOP),
        0,
      ),
    ),
  );

/** The same for every ticket whose loss stops resources. */
export const longestStops = (cib: Cib): Readonly<Record<string, number>> =>
  Object.fromEntries(
    [...new Set(cib.constraints.map(({ ticket }) => ticket))].flatMap((ticket) => {
      const lists = ticketDependents(cib, ticket);
      return lists.length === 0 ? [] : [[ticket, longestStopMs(cib, lists)] as const];
    }),
  );
