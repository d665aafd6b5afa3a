/** Runs `geo KIND status TICKET`, which works on every member. */
import { problem } from '../../../core/base/problem.ts';
import { exitCode, type ExitCode } from '../../../core/client/exit-code.ts';
import { unknownTicket } from '../../../core/ring/config/unknown-ticket.ts';
import { databaseTroubles } from '../../../core/ring/report/database-troubles.ts';
import { databaseTable } from '../../../core/ring/view/database-table.ts';
import type { ReportedFinding } from '../../../core/ring/view/explanation.ts';
import { withNames } from '../../../core/ring/view/member-names.ts';
import { misusedBecause, type Call } from '../../../core/cli/terminal/command.ts';
import {
  printable,
  printJson,
  tellErrors,
  type Terminal,
} from '../../../core/cli/terminal/terminal.ts';
import { ringReadiness } from '../../../core/cli/geo/ring-queries/ring-from-http.ts';
import { tableOf } from '../../../core/cli/geo/status/status-table.ts';
import { kindOf } from '../../../core/base/data-kind-name.ts';
import type { SiteDatabase } from '../../../core/ring/view/databases.ts';

export interface ShownKind {
  readonly name: string;
  /** Completes "no site reports". */
  readonly what: string;
  /** The command that sets it up. */
  readonly setUp: (ticket: string) => string;
  /** For the keepers of older releases, which send no details. */
  readonly detailsOf?: (site: SiteDatabase) => NonNullable<SiteDatabase['details']>;
}

function findingLine(ticket: string, { member, message, next }: ReportedFinding): string {
  const [place, text] = [member ?? ticket, message.replace(`${ticket}: `, '')];
  return `${text.startsWith(`${place} `) ? '' : `${place}: `}${text}${next === null ? '' : `; run: ${next}`}\n`;
}

export async function showStatus(
  call: Call,
  terminal: Terminal,
  { name, what, setUp, detailsOf = ({ details = [] }) => details }: ShownKind,
): Promise<ExitCode> {
  const [ticket, surplus] = call.words;
  if (ticket === undefined || surplus !== undefined)
    return misusedBecause(call, terminal, 'name one ticket');
  const ring = await ringReadiness(call);
  if (!ring.ok) return tellErrors(terminal, [ring.error].flat());
  const { tickets, memberNames = {} } = ring.value;
  const found = tickets.find((one) => one.ticket === ticket);
  if (found === undefined)
    return tellErrors(terminal, [
      unknownTicket(
        ticket,
        tickets.map((one) => one.ticket),
      ),
    ]);
  const { databases: sites, level, holder, verdict, summary } = found;
  if (sites?.some((one) => one.role !== 'unknown' && kindOf(one) === name) !== true)
    return tellErrors(terminal, [
      problem(
        'keeper-silent',
        `no site reports ${what} for ticket "${ticket}"; see "geo status ${ticket}", or if it is not set up, run: ${setUp(ticket)}`,
      ),
    ]);
  const findings = ring.value.findings.filter(
    (one) =>
      one.ticket === ticket &&
      (Object.hasOwn(databaseTroubles, one.state) || one.state.startsWith('copy-')),
  );
  const named = (text: string): string => withNames(memberNames, text);
  const { heads, rows } = databaseTable(
    sites.map((one) => ({ ...one, site: named(one.site), details: detailsOf(one) })),
  );
  if (call.format === 'json') printJson(terminal, { ticket, level, holder, sites, findings });
  else
    terminal.out(
      printable(
        [
          level === 'protected' ? '' : `${ticket}: ${named(verdict?.text ?? summary)}\n`,
          tableOf(heads, rows),
          findings.map((one) => named(findingLine(ticket, one))).join(''),
        ]
          .filter(Boolean)
          .join('\n'),
      ),
    );
  return exitCode.success;
}
