/** What `geo apply` has left at a member, as its report shows it; see `cluster/cib/edit/apply-notes.ts`. */
import * as Type from 'typebox';
import type { Static } from 'typebox';

export const SkippedSites = Type.Object(
  {
    sites: Type.Array(Type.String()),
    epochMs: Type.Number({ description: 'when the run began; only the latest run counts' }),
  },
  { description: 'the sites that `geo apply --skip-offline` did not reach' },
);
export type SkippedSites = Static<typeof SkippedSites>;

export const appliedFields = {
  skipped: Type.Optional(SkippedSites),
  omitted: Type.Optional(
    Type.Array(Type.String(), {
      description: 'resources that the ring file wants only at other sites',
    }),
  ),
};

/** The comment in booth.conf by which `geo apply` recognises its own tickets. */
export const applyMark = (ticket: string): string => `# geo apply has created ${ticket}.`;

/** False also if booth.conf is too long to be part of the report. */
export const isFromRingFile = (configText: string | undefined, ticket: string): boolean =>
  configText?.includes(applyMark(ticket)) === true;
