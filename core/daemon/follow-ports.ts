/** Passes what the cluster and the health checks report by themselves on to the member. */
import type { MemberPorts } from '../ring/member/ports.ts';
import { noteStops, stepTicket } from '../ring/member/run-ticket.ts';
import type { ChangeNotices } from './change-notices.ts';
import type { RunningLoop } from './reload/in-member-loop.ts';

export function followPorts(
  ports: MemberPorts,
  { member, react }: Pick<RunningLoop, 'member' | 'react'>,
  changes: ChangeNotices,
): void {
  ports.cluster?.onGivingUp?.((tickets, reason) => {
    react((moment) =>
      tickets.flatMap((ticket) => stepTicket(member, moment, ticket, { kind: 'give-up', reason })),
    );
  });
  ports.cluster?.onStops?.((ticket, stops) => {
    react((moment) => noteStops(member, moment, ticket, stops));
    changes.note();
  });
  ports.cluster?.onChange?.(() => changes.note());
  ports.onFitness?.((unfit) => {
    member.unfit = unfit;
    react(() => []);
    changes.note();
  });
}
