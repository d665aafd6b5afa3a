/** What a member reports about the timing of its leases. */
import * as Type from 'typebox';
import type { Problem } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';
import { leastHeadroomMs } from '../member/headroom.ts';
import type { Member, TicketSlot } from '../member/model.ts';
import { beyondLeaseMs, fullHeadroomMs } from '../ticket/stop-in-time.ts';

export const leaseFields = {
  stopMs: Type.Optional(
    Type.Number({
      description: 'how long the stops may take after a lost lease; absent: no time, or unknown',
    }),
  ),
  headroomMs: Type.Optional(
    Type.Number({
      description:
        'at the holder: the time that was left before a stop, in the worst renewal of the last minutes',
    }),
  ),
};

export const flushField = Type.Optional(
  Type.Number({
    description:
      'how long a write to its journal usually takes; absent: its release has no short leases',
  }),
);

export function leaseFacts(
  { stops }: Member,
  { config, state, headroom }: TicketSlot,
): { readonly stopMs?: number; readonly headroomMs?: number } {
  const stopMs = stops.get(config.name)?.longestMs ?? 0;
  return {
    ...(stopMs > 0 ? { stopMs } : {}),
    ...(state.lease === null || headroom === undefined
      ? {}
      : { headroomMs: leastHeadroomMs(headroom) }),
  };
}

/** Warns when the stops do not fit into a short lease, or a renewal has used more than half of its time. */
export function tightLease(
  member: Member,
  slot: TicketSlot,
): Pick<Problem<'lease-tight'>, 'code' | 'message' | 'next'>[] {
  const { config } = slot;
  if (config.shortLeaseMs === undefined) return [];
  const { stopMs = 0, headroomMs = Infinity } = leaseFacts(member, slot);
  const fullMs = fullHeadroomMs(config, stopMs);
  // Tuning always leaves room for the stops, so they have grown since.
  const isOutgrown = Number.isFinite(stopMs) && beyondLeaseMs(config, stopMs) > 0;
  if (!isOutgrown && 2 * headroomMs >= fullMs) return [];
  const message = isOutgrown
    ? `the resources may need ${spanText(stopMs)} to stop, which the short lease has no room for, so an outage of ${spanText(fullMs)} can stop the service; tune the ticket again`
    : `a recent renewal succeeded only ${spanText(headroomMs)} before the service would have been stopped; check the network, the disks and the load, or choose a longer failover time`;
  return [{ code: 'lease-tight', message, next: `geo booth ticket tune ${config.name}` }];
}
