/** Measures how many tickets this site can hold by the revokes that its cluster stores, and logs the number. */
import { capacityEvent, capacityOf, noteRevokes } from '../ring/member/capacity.ts';
import type { Member } from '../ring/member/model.ts';
import type { CommitOutcome, MemberPorts, TicketCommit } from '../ring/member/ports.ts';

export interface CapacityWatch {
  /** Logs the first number, and later ones as long as it is or was too small for the ring. */
  readonly tell: () => void;
  /** The cluster gets these changes together. Returns the function that takes each part of its answer. */
  readonly measure: (
    changes: readonly TicketCommit[],
  ) => (outcomes: readonly CommitOutcome[], tookMs: number) => void;
}

export function watchCapacity(member: Member, ports: MemberPorts): CapacityWatch {
  let told: number | null = null;
  const tell = (): void => {
    const capacity = capacityOf(member);
    if (capacity === null || capacity === told) return;
    if (told !== null && Math.min(told, capacity) >= member.tickets.size) return;
    told = capacity;
    ports.log.write(capacityEvent(member, capacity));
  };
  return {
    tell,
    measure: (changes) => {
      const open = new Set(changes.flatMap(({ ticket, granted }) => (granted ? [] : ticket)));
      const doneMs: number[] = [];
      return (outcomes, tookMs) => {
        if (open.size === 0 || ports.cluster === null) return;
        for (const { ticket, failure } of outcomes)
          if (failure === null && open.delete(ticket)) doneMs.push(tookMs);
        const costMs = open.size === 0 ? noteRevokes(member, doneMs) : null;
        if (costMs === null) return;
        ports.keepRevokeCost?.(costMs);
        tell();
      };
    },
  };
}
