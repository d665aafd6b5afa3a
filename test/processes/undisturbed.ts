// Checks that routine work on a ring has gone unnoticed by its service.
import { expect } from 'vitest';
import type { HistoryRecord } from '../../core/ring/history/record.ts';
import { TICKET } from './member-process.ts';
import type { ServiceRing } from './service-ring.ts';

/** The fencing token, as a service at the holder would ask for it. */
export async function tokenAt(ring: ServiceRing, holder: number): Promise<number> {
  const printed = await ring.say(holder, 'booth ticket term', TICKET);
  expect(printed).toMatch(/^\d+\n$/);
  return Number(printed);
}

/** The first grant is all that has happened: no resource has stopped or started since, and no history has a failover. */
export async function expectUndisturbed(ring: ServiceRing): Promise<void> {
  expect([ring.actions(1), ring.actions(2)]).toEqual([['start first', 'start second'], []]);
  for (const member of ring.members) {
    const path = `/history?ticket=${TICKET}`;
    const { events } = await ring.get<{ events: readonly HistoryRecord[] }>(member, path);
    expect(events).toContainEqual(expect.objectContaining({ event: 'grant' }));
    expect(events).not.toContainEqual(expect.objectContaining({ by: 'failover' }));
  }
}
