/** Runs `geo booth ticket grant|revoke TICKET [SITE]`. */
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { ticketHint } from '../../../ring/config/unknown-ticket.ts';
import { changeDocument, changeTicket } from '../../booth/client-commands.ts';
import { withProgress } from '../../terminal/progress.ts';
import { printJson, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { type Call, misused } from '../../terminal/command.ts';
import { tellNews } from './print-consequences.ts';
import { ticketAndSite } from './ticket-and-site.ts';

/**
 * Prints nothing on stdout.
 *
 * Differs from pcs: an unknown outcome is not a success, and `--name` also selects the configuration.
 */
export const changeCommand =
  (change: 'grant' | 'revoke') =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const named = ticketAndSite(call);
    if (!named.ok) return misused(call, terminal, [named.error]);
    const { ticket, site } = named.value;
    const ring = await call.here.ring();
    if (!ring.ok) return tellErrors(terminal, ring.error);
    const { flags, requestTimeoutMs } = call;
    const isImmediate = flags.has('--force') || flags.has('-F');
    const wait = { isImmediate, isWaiting: flags.has('-w'), isWaitingForCommit: false };
    const asked = { change, ticket, site, wait, requestTimeoutMs };
    const report = await withProgress(terminal, change, (comment) =>
      changeTicket(asked, ring.value, (text, leftMs) => {
        comment(terminal.isWatched ? text : null, leftMs);
      }),
    );
    if (!report.ok) return tellErrors(terminal, [report.error]);
    const { exit, comment, server } = report.value;
    if (call.format === 'json') printJson(terminal, changeDocument(change, report.value));
    if (exit === exitCode.undecided) terminal.err(`Warning: ${comment}\n`);
    else if (exit !== exitCode.success) {
      const known = ring.value.config.tickets.map(({ name }) => name);
      const hint = known.includes(ticket) ? '' : ticketHint(ticket, known);
      const where = server.address.text;
      terminal.err(`Error: cannot ${change} ticket "${ticket}" at ${where}: ${comment}${hint}\n`);
      return exit;
    }
    // After an open outcome, this says what the ticket waits for.
    await tellNews({ change, ticket, site: server.address.text }, call.here, terminal);
    return exit;
  };
