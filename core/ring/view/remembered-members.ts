/** Decides what a member remembers of all members across its own restarts, for the time when they do not answer. */
import { distinctNames, type MemberNames } from './member-names.ts';
import type { Remembered } from '../report/heard-reports.ts';
import { isUnseen, type MemberReport } from '../report/member-report.ts';

/** By address. */
export type RememberedMembers = Readonly<Record<string, Remembered>>;

/** While the cluster of a site does not answer, its name, resources and notes stay as they were last seen. */
export function remember(before: Remembered | undefined, report: MemberReport): Remembered {
  const { name = before?.name, cluster, tickets } = report;
  const wasTied = new Set(before?.tiedTickets);
  const tiedTickets = tickets
    .filter((one) => (isUnseen(one) ? wasTied.has(one.ticket) : one.resources.length > 0))
    .map(({ ticket }) => ticket);
  const skipped = tickets.flatMap((one) => {
    if (isUnseen(one)) return before?.skipped?.filter(({ ticket }) => ticket === one.ticket) ?? [];
    return one.skipped === undefined ? [] : { ticket: one.ticket, ...one.skipped };
  });
  return {
    ...(name === undefined ? {} : { name }),
    cluster,
    tiedTickets,
    ...(skipped.length === 0 ? {} : { skipped }),
  };
}

export const namesIn = (members: RememberedMembers): MemberNames =>
  distinctNames(Object.entries(members).map(([address, { name }]) => ({ address, name })));
