// What a daemon reports about the only ticket of its ring.
import type { Readiness } from '../../../core/ring/view/explanation.ts';
import type { Lab } from '../../lab/lab.ts';
import { readinessAt, summaryOf, untilReported } from '../../lab/until.ts';

/** With the findings of the whole ring. */
const ticketIn = ({ tickets, findings }: Readiness) => ({ ...tickets[0], findings });
export type ReportedTicket = ReturnType<typeof ticketIn>;

export const ticketAt = async (lab: Lab, host: string): Promise<ReportedTicket> =>
  ticketIn(await readinessAt(lab, host));

export const untilTicket = async (
  lab: Lab,
  host: string,
  isExpected: (ticket: ReportedTicket) => boolean,
): Promise<ReportedTicket> =>
  ticketIn(await untilReported(lab, host, (readiness) => isExpected(ticketIn(readiness))));

/** It is empty if the daemon does not answer. */
export const previewOfStatus = (lab: Lab, host: string): Promise<string> =>
  readinessAt(lab, host)
    .then(summaryOf)
    .catch(() => '');
