/** The state of a ticket's database at each site, for the status of its kind, the metrics and the page. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { DatabaseFacts } from '../member/keeper-report.ts';
import { copyOf, type CopyFacts } from '../readiness/copies.ts';
import { hasCurrentReport } from '../readiness/ready-sites.ts';
import { ticketIn } from '../report/member-report.ts';
import { replicaStates } from '../wire/replica-states.ts';
import { namesIn } from '../report/named-state.ts';

export const SiteDatabase = Type.Object({
  site: Type.String(),
  ...DatabaseFacts.properties,
  role: Type.Enum(['primary', 'standby', 'stopped', 'unknown']),
  replication: Type.Optional(Type.Enum(namesIn(replicaStates))),
  receiveLagBytes: Type.Optional(
    Type.Number({ description: 'written at the primary, but not stored here yet' }),
  ),
});
export type SiteDatabase = Static<typeof SiteDatabase>;

/** Without the field if no keeper reports on the ticket. */
export function databasesOf(facts: CopyFacts): { readonly databases?: SiteDatabase[] } {
  const databases = facts.ring.seen
    .filter(({ member }) => member.role === 'site')
    .map((one): SiteDatabase => {
      const report =
        one.isThere && hasCurrentReport(one)
          ? ticketIn(one.report, facts.ticket.ticket)
          : undefined;
      const { state, lagBytes } = (one === facts.holder ? undefined : copyOf(one, facts)) ?? {};
      return {
        site: one.address,
        role: 'unknown',
        ...report?.keeper?.database,
        ...(state === undefined ? {} : { replication: state }),
        ...(lagBytes === undefined ? {} : { receiveLagBytes: lagBytes }),
      };
    });
  return databases.every(({ role }) => role === 'unknown') ? {} : { databases };
}
