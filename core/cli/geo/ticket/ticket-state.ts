/** Runs `geo booth ticket standby|unstandby|cleanup`, which change the ticket states in the site's cluster. */
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { ticketStates, withoutTicket, withTickets } from '../../../cluster/cib/patch-ticket.ts';
import { withStatusChange } from '../../../cluster/cib/version.ts';
import { readLines } from '../../../ring/config/edit/text.ts';
import { ticketNames } from '../../../ring/config/edit/ticket.ts';
import { askCib, TICKET_BUSY, type TicketAction } from '../../../client/here/cib-requests.ts';
import { MOVE_MARK, operatorStandby } from '../../../ring/member/geo-attributes.ts';
import { attribute, type XmlElement } from '../../../cluster/xml/element.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { readSource, type CibSource } from '../../../client/cluster/cib-source.ts';
import { openSource } from '../cib/selected-cib.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { printJson, tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { lockFolderOf } from '../../../host/lock-file.ts';
import { askTool } from '../../../host/system-tool.ts';
import { changeAnswer, writeCibFile } from '../../../client/cluster/write-cib.ts';
import type { ShownResource } from '../../../cluster/scheduler/shown-resources.ts';
import { runningHere } from '../fetch/stopping-text.ts';
import { instanceOf } from '../service/booth-resource.ts';
import { warnOfOtherTickets } from './print-consequences.ts';

export const ticketStandby = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  changeOne('standby', call, terminal);
export const ticketUnstandby = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  changeOne('unstandby', call, terminal);

async function changeOne(
  action: 'standby' | 'unstandby',
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const [ticket, surplus] = call.words;
  if (ticket === undefined || surplus !== undefined) {
    return misusedBecause(call, terminal, 'name one ticket');
  }
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const missing = missingState(source.value, ticket);
  if (missing !== null) return tellErrors(terminal, [missing]);
  if (action === 'standby') await warnOfOtherTickets(ticket, call.here, terminal);
  const isTied = ({ tickets }: ShownResource): boolean => tickets.includes(ticket);
  const stopping = action === 'standby' ? await runningHere(call.here, isTied) : null;
  const exit = await changeState(source.value, { ticket, action }, terminal);
  if (exit === exitCode.success && stopping !== null) tell(terminal, 'info', stopping);
  return exit === exitCode.success ? report(call.format, [ticket], action, terminal) : exit;
}

/** Prints the JSON document; text was printed after each step. */
function report(
  format: string,
  tickets: readonly string[],
  action: TicketAction,
  terminal: Terminal,
): ExitCode {
  if (format === 'json') {
    const state = action === 'forget' ? 'forgotten' : action === 'standby' ? 'standby' : 'active';
    printJson(terminal, { tickets: tickets.map((ticket) => ({ ticket, state })) });
  }
  return exitCode.success;
}

/**
 * Deletes the stored state of tickets. A ticket with running resources is put into standby first, which stops
 * them; without it, the loss of the ticket could fence nodes.
 *
 * Differs from pcs: waits on an embedded site until all resources have stopped, and refuses a ticket that
 * this site holds, because the daemon would store it again. On a Pacemaker site `--force` overrides that.
 */
export async function ticketCleanup(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one ticket');
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const tickets = ticket === undefined ? abandonedTickets(call, source.value) : ok([ticket]);
  if (!tickets.ok) return tellErrors(terminal, tickets.error);
  const refusals = tickets.value.flatMap(
    (one) => missingState(source.value, one) ?? heldHere(call, source.value, one) ?? [],
  );
  if (refusals.length > 0) return tellErrors(terminal, refusals);
  for (const one of tickets.value) {
    const exit = await forget(source.value, one, terminal);
    if (exit !== exitCode.success) return exit;
  }
  return report(call.format, tickets.value, 'forget', terminal);
}

/** After a failure, ends the standby again if the ticket was not in standby before. */
async function forget(source: CibSource, ticket: string, terminal: Terminal): Promise<ExitCode> {
  const wanted = { ticket, action: 'forget' } as const;
  if (source.isPacemaker !== true) {
    const done = await askDaemon(source, wanted, 0);
    if (done.ok || !isBusy(done.error)) return tellDone(done, wanted, terminal);
  }
  const standby = await changeState(source, { ticket, action: 'standby' }, terminal);
  if (standby !== exitCode.success) return standby;
  const exit = await changeState(source, wanted, terminal);
  const before = ticketStates(source.root).find((state) => attribute(state, 'id') === ticket);
  const wasStandby = before !== undefined && attribute(before, 'standby') === 'true';
  if (exit !== exitCode.success && !wasStandby)
    await changeState(source, { ticket, action: 'unstandby' }, terminal);
  return exit;
}

function missingState({ root }: CibSource, ticket: string): Problem | null {
  if (ticketStates(root).some((state) => attribute(state, 'id') === ticket)) return null;
  const message = `the cluster has no state of ticket "${ticket}"`;
  return problem('booth-ticket-not-in-cib', message);
}

/** Only for Pacemaker, as an embedded site refuses by itself. The daemon may run on any node, or on none. */
function heldHere(call: Call, { root, isPacemaker }: CibSource, ticket: string): Problem | null {
  if (isPacemaker !== true || call.flags.has('--force')) return null;
  const state = ticketStates(root).find((one) => attribute(one, 'id') === ticket);
  if (state === undefined || attribute(state, 'granted') !== 'true') return null;
  const ring = configuredTickets(call);
  if (!ring.ok || !ring.value.names.includes(ticket)) return null;
  const message = `this site holds ticket "${ticket}", and the daemon would store it again: revoke it first with "geo booth ticket revoke ${ticket}"; if no daemon runs any more, use --force to override`;
  return problem('booth-ticket-operation-failed', message);
}

/** Tickets that the cluster stores for this ring, but that the configuration no longer has. */
function abandonedTickets(
  call: Call,
  { root }: CibSource,
): Result<readonly string[], readonly Problem[]> {
  const ring = configuredTickets(call);
  if (!ring.ok) return ring;
  const { name, names } = ring.value;
  return ok(
    ticketStates(root)
      .filter((state) => attribute(state, 'booth-cfg-name') === name)
      .map((state) => attribute(state, 'id') ?? '')
      .filter((ticket) => !names.includes(ticket)),
  );
}

interface ConfiguredTickets {
  /** Name of the ring. */
  readonly name: string;
  readonly names: readonly string[];
}

function configuredTickets({ here }: Call): Result<ConfiguredTickets, readonly Problem[]> {
  const { bytes, configPath } = here;
  if (!bytes.ok) return err([bytes.error]);
  const lines = readLines(bytes.value, configPath);
  if (!lines.ok) return lines;
  return ok({ name: instanceOf(here).name, names: ticketNames(lines.value) });
}

interface Action {
  readonly ticket: string;
  readonly action: TicketAction;
}

const words: Readonly<Record<TicketAction, string>> = {
  standby: 'in standby',
  unstandby: 'no longer in standby',
  forget: 'deleted from the cluster',
};

async function changeState(
  source: CibSource,
  wanted: Action,
  terminal: Terminal,
): Promise<ExitCode> {
  if (source.isPacemaker === true) return tellDone(askPacemaker(source, wanted), wanted, terminal);
  const expected = { what: `the resources of ${wanted.ticket} to stop`, leftMs: PATIENCE_MS };
  const done = await whileWaiting(terminal, expected, () => askDaemon(source, wanted));
  return tellDone(done, wanted, terminal);
}

function tellDone(done: Done, wanted: Action, terminal: Terminal): ExitCode {
  if (!done.ok) return tellErrors(terminal, done.error);
  tellErrors(terminal, done.value);
  tell(terminal, 'info', `ticket "${wanted.ticket}" is ${words[wanted.action]}`);
  return exitCode.success;
}

type Done = Result<readonly Problem[], readonly Problem[]>;

const CRM_TICKET_MS = 60_000;
const crmTicketArguments: Readonly<Record<TicketAction, readonly string[]>> = {
  standby: ['--standby'],
  unstandby: ['--activate'],
  forget: ['--cleanup', '--force'],
};

function askPacemaker({ root }: CibSource, { ticket, action }: Action): Done {
  const state = ticketStates(root).find((one) => attribute(one, 'id') === ticket);
  const isMarked = state !== undefined && attribute(state, MOVE_MARK) !== null;
  // Without the mark, the end of a running move does not undo the operator's change.
  const unmark = isMarked && action !== 'forget' ? ['--delete-attr', MOVE_MARK] : [];
  const args = [...crmTicketArguments[action], ...unmark, '--ticket', ticket];
  const { code, said } = askTool('crm_ticket', args, { timeoutMs: CRM_TICKET_MS });
  if (code === 0) return ok([]);
  const message = `crm_ticket ${args.join(' ')}: ${said === '' ? `exit code ${String(code)}` : said}`;
  return err([problem('booth-ticket-operation-failed', message)]);
}

/** Time for resources to stop; after that an operator should find out why they still run. */
const PATIENCE_MS = 120_000;
const ASK_AGAIN_MS = 250;

const isBusy = (problems: readonly Problem[]): boolean =>
  problems.some(({ code }) => code === TICKET_BUSY);

async function askDaemon(
  source: CibSource,
  { ticket, action }: Action,
  patienceMs = PATIENCE_MS,
): Promise<Done> {
  const deadline = performance.now() + patienceMs;
  for (;;) {
    const answer = await askCib(dirname(source.path), { kind: 'ticket', ticket, action });
    if (!answer.ok) return err([answer.error]);
    if (answer.value === null) return changeUnattended(source.path, { ticket, action });
    const done = changeAnswer(answer.value);
    if (done.ok) return done;
    if (!isBusy(done.error) || performance.now() >= deadline) return done;
    await sleep(ASK_AGAIN_MS);
  }
}

/** Without a daemon this command changes the file itself. */
async function changeUnattended(path: string, wanted: Action): Promise<Done> {
  const lock = await lockFolderOf(path, { what: 'cib', code: 'cib-locked' });
  if (!lock.ok) return err([lock.error]);
  try {
    const now = readSource(path, false);
    if (!now.ok) return now;
    const changed = changedRoot(now.value.root, wanted);
    if (!changed.ok) return err([changed.error]);
    const written = await writeCibFile(path, withStatusChange(changed.value));
    return written.ok ? ok([]) : written;
  } finally {
    await lock.value.release();
  }
}

function changedRoot(root: XmlElement, { ticket, action }: Action): Result<XmlElement, Problem> {
  if (action === 'forget') return ok(withoutTicket(root, ticket));
  const attributes = operatorStandby(action === 'standby');
  return withTickets(root, [{ ticket, attributes }], Date.now());
}
