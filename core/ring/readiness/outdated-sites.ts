/** Finds the sites that have missed a run of `geo apply`, from the notes that the run has left at the other sites. */
import type { SkippedSites } from '../report/applied-file.ts';
import { ticketIn } from '../report/member-report.ts';
import type { SeenMember } from './reachability.ts';

/** A site that was away may still have the note of an earlier run, so only the latest run counts. */
export const latestSkipped = (notes: readonly (SkippedSites | undefined)[]): readonly string[] =>
  notes.flatMap((one) => one ?? []).toSorted((a, b) => b.epochMs - a.epochMs)[0]?.sites ?? [];

/** Their addresses. The note must outlast the site that has it, because it matters most when that site has failed. */
export const outdatedSites = (seen: readonly SeenMember[], ticket: string): readonly string[] =>
  latestSkipped(
    seen.map(
      ({ report, latest }) =>
        ticketIn(report, ticket)?.skipped ??
        latest?.remembered?.skipped?.find((one) => one.ticket === ticket),
    ),
  );

export const OUTDATED = 'has an older definition, because it has missed a run of geo apply';
export const APPLY_AGAIN = 'geo apply FILE';
