/** Prints what follows from a grant or revoke, where a daemon runs that knows it. */
import { existsSync } from 'node:fs';
import type { ChangeReport } from '../../../client/change-request.ts';
import type { Here } from '../../../client/here/here.ts';
import { localSocketIn } from '../../../client/here/member-and-key.ts';
import { printable, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import type { ChangedTicket } from './consequences.ts';

/** Loads what speaks HTTP only where a daemon runs. */
export async function tellNews(
  changed: ChangedTicket,
  here: Here,
  terminal: Terminal,
): Promise<void> {
  if (!(await hasDaemon(here))) return;
  const { ticketNews } = await import('./consequences.ts');
  const news = await ticketNews(changed, here);
  if (news !== null) tell(terminal, 'info', printable(news));
}

async function hasDaemon(here: Here): Promise<boolean> {
  const active = await here.activeNode();
  return active === null ? existsSync(localSocketIn(here.stateDir)) : active.ok;
}

export async function warnOfOtherTickets(
  ticket: string,
  here: Here,
  terminal: Terminal,
): Promise<void> {
  if ((await here.usableFile()).config?.tickets.length === 1 || !(await hasDaemon(here))) return;
  const { predictLoss } = await import('../ring-queries/predict-ring.ts');
  tellErrors(terminal, await predictLoss(here, ticket));
}

/** Adds the cause to the report on a grant that a handler has refused. */
export async function withCause<Report extends ChangeReport & { readonly ticket: string }>(
  report: Report,
  here: Here,
): Promise<Report> {
  if (report.hasHandlerFailed !== true || !(await hasDaemon(here))) return report;
  const { handlerFailure } = await import('./consequences.ts');
  const cause = await handlerFailure(
    { change: 'grant', ticket: report.ticket, site: report.server.address.text },
    here,
  );
  return cause === null ? report : { ...report, comment: `${report.comment}: ${printable(cause)}` };
}
