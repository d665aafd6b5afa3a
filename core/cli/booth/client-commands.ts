/** Runs `booth list`, `peers`, `grant` and `revoke`, with the same output on stdout as booth. */
import { problem, type Problem, type Result } from '../../base/problem.ts';
import type { ChangeReport } from '../../client/change-request.ts';
import { changeTicket, type TicketChange } from '../../client/change-ticket.ts';
import { exitCode, type ExitCode } from '../../client/exit-code.ts';
import { clientId, findServer } from '../../client/find-server.ts';
import { commandDial } from '../../client/command-dial.ts';
import { requestText } from '../../client/text-request.ts';
import {
  printAnswerText,
  printJson,
  printParsed,
  tell,
  tellProblems,
  type Terminal,
} from '../terminal/terminal.ts';
import { type Call, misusedBecause } from '../terminal/command.ts';
import { withProgress } from '../terminal/progress.ts';
import { checkedName, MAX_NAME_BYTES } from './name-field.ts';
import type { OwnRing } from '../../client/here/own-ring.ts';

/** Reads the configuration of the ring; null: it cannot be used, and the reasons are printed. */
export async function openRing({ here, flags }: Call, terminal: Terminal): Promise<OwnRing | null> {
  const ring = await here.ring();
  if (!ring.ok) tellProblems(terminal, ring.error);
  else if (flags.has('-D')) tellProblems(terminal, ring.value.warnings);
  return ring.ok ? ring.value : null;
}

/** Requests a list from a member and prints it. */
export const printList =
  (command: 'list' | 'peers') =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const ring = await openRing(call, terminal);
    if (ring === null) return exitCode.failure;
    const site = call.flags.get('-s') ?? null;
    const server = await findServer(ring.config, { site, self: ring.nearest, onlySites: null });
    const from = clientId(ring.config, ring.nearest);
    if (!server.ok || !from.ok) {
      fail(terminal, [server, from]);
      return site === null ? exitCode.failure : exitCode.unknownSite;
    }
    const report = await requestText({ command, from: from.value }, server.value, {
      dial: commandDial(ring),
      requestTimeoutMs: call.requestTimeoutMs,
    });
    if (!report.isDone) {
      tell(terminal, 'error', report.comment);
      return report.exit;
    }
    if (report.comment !== null) tell(terminal, 'info', report.comment);
    if (call.format === 'json')
      return printAsJson(command, report.text, server.value.address.text, terminal);
    printAnswerText(terminal, report.text);
    return exitCode.success;
  };

/** Prints the problems of all failed results. */
export function fail(terminal: Terminal, results: readonly Result<unknown, Problem>[]): ExitCode {
  tellProblems(
    terminal,
    results.flatMap((result) => (result.ok ? [] : [result.error])),
  );
  return exitCode.failure;
}

async function printAsJson(
  asked: 'list' | 'peers',
  text: string,
  server: string,
  terminal: Terminal,
): Promise<ExitCode> {
  if (asked === 'list') {
    const { parseTicketList } = await import('../../client/ticket-list.ts');
    return printParsed(terminal, parseTicketList(text), (list) => ({ server, ...list }));
  }
  const { parsePeerList } = await import('../../client/peer-list.ts');
  return printParsed(terminal, parsePeerList(text), (peers) => ({ server, peers }));
}

/** Grants or revokes a ticket. */
export const changeCommand =
  (change: 'grant' | 'revoke') =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const ticket = ticketIn(call);
    if (!ticket.ok) return misusedBecause(call, terminal, ticket.error.message);
    const ring = await openRing(call, terminal);
    if (ring === null) return exitCode.failure;
    const { flags, requestTimeoutMs } = call;
    const wait = {
      isImmediate: flags.has('-F') || flags.has('--force'),
      isWaiting: flags.has('-w') || flags.has('-C'),
      isWaitingForCommit: flags.has('-C'),
    };
    const site = flags.get('-s') ?? null;
    const asked = { change, ticket: ticket.value, site, wait, requestTimeoutMs };
    if (change === 'grant' && wait.isImmediate && terminal.isWatched)
      await warnOfLoss(asked, ring, terminal);
    const report = await withProgress(terminal, change, (comment) =>
      changeTicket(asked, { ...ring, self: siteToAsk(asked, ring) }, comment),
    );
    if (!report.ok) return fail(terminal, [report]);
    const { level, comment, exit } =
      report.value.hasHandlerFailed === true
        ? await (
            await import('../geo/ticket/print-consequences.ts')
          ).withCause(report.value, call.here)
        : report.value;
    tell(terminal, level, comment);
    // Scripts get no other lines than from booth.
    if (exit === exitCode.success && terminal.isWatched) {
      const { tellNews } = await import('../geo/ticket/print-consequences.ts');
      const { ticket: name, server } = report.value;
      await tellNews({ change, ticket: name, site: server.address.text }, call.here, terminal);
    }
    if (call.format === 'json') printJson(terminal, changeDocument(change, report.value));
    return exit;
  };

/** Only at a terminal, because a script gets the same requests and lines as with booth. */
async function warnOfLoss(
  { ticket, site }: TicketChange,
  ring: OwnRing,
  terminal: Terminal,
): Promise<void> {
  const { lossesOfForce } = await import('../../client/forced-grant.ts');
  const name = ticket ?? ring.config.tickets[0]?.name ?? '';
  for (const { message } of await lossesOfForce({ ...ring, self: ring.likely }, name, site))
    tell(terminal, 'warning', message);
}

/** Any site passes the revoke of an automatic ticket on to its holder, so only that may go to a guessed one. */
function siteToAsk({ change, ticket }: TicketChange, ring: OwnRing): OwnRing['self'] {
  const meant = ring.config.tickets.filter(({ name }) => ticket === null || name === ticket);
  const isPassedOn = change === 'revoke' && meant.every(({ mode }) => mode === 'automatic');
  return isPassedOn ? ring.nearest : ring.likely;
}

/** The ticket from `-t`, or from the word after the command; null: none given. */
function ticketIn({ flags, words }: Call): Result<string | null, Problem> {
  const named = flags.get('-t');
  const [word, ...surplus] = words;
  const unexpected = named === undefined ? surplus[0] : word;
  if (unexpected === undefined)
    return checkedName(named ?? word ?? null, 'ticket name', MAX_NAME_BYTES);
  const message = `unexpected "${unexpected}": name one ticket`;
  return { ok: false, error: problem('usage', message) };
}

/** The JSON document for a grant or revoke. */
export const changeDocument = (
  operation: 'grant' | 'revoke',
  report: ChangeReport & { readonly ticket: string },
) => ({
  operation,
  ticket: report.ticket,
  server: report.server.address.text,
  outcome: report.outcome,
  exitCode: report.exit,
  message: report.comment,
});
