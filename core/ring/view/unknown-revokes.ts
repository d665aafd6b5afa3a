/** Describes a ticket that no site takes over, because members cannot know whether it was revoked. */
import type { SiteFacts } from '../readiness/ready-sites.ts';
import { ticketIn } from '../report/member-report.ts';
import { grantCommand } from '../ticket/lost-journal.ts';
import type { Finding } from './explanation.ts';

const CODE = 'revoke-unknown';

/** null: no member has refused a takeover for that reason. */
export function unknownRevokeText({
  ring,
  ticket,
}: Pick<SiteFacts, 'ring' | 'ticket'>): string | null {
  const names = ring.present
    .filter(({ report }) =>
      ticketIn(report, ticket.ticket)?.obstacles.some(({ code }) => code === CODE),
    )
    .map(({ address }) => address);
  return names.length === 0
    ? null
    : `it waits for an operator, because ${names.join(' and ')} cannot know whether it was revoked`;
}

/** Each member names the site that has asked it last. A ready site has kept its journal, so all findings name that one. */
export function withOneGrant(
  findings: readonly Finding[],
  ticket: string,
  [ready]: readonly string[],
): readonly Finding[] {
  const grant =
    ready === undefined
      ? findings.find(({ code }) => code === CODE)?.next
      : grantCommand(ticket, ready);
  return findings.map((one) =>
    one.code === CODE && one.next !== undefined && grant !== undefined
      ? { ...one, message: one.message.replace(one.next, () => grant), next: grant }
      : one,
  );
}
