/**
 * Runs `geo history`. The local history is read from the state directory, so that it is available
 * when the daemon is down. A passive node asks the daemon of its site, and `--node` another member.
 */
import { hostname } from 'node:os';
import { existsSync } from 'node:fs';
import { knownNames } from '../ring-queries/named-call.ts';
import { problem, type Problem, err, ok, type Result, warning } from '../../../base/problem.ts';
import { chooseRecords, LIMIT_MAX, type HistoryChoice } from '../../../ring/history/record.ts';
import type { RunElsewhere } from '../../../api/documents.ts';
import type { SiteHistory } from '../ring-queries/remote-history.ts';
import type { WholeHistory } from '../../../ring/history/verify-files.ts';
import { readHistory } from '../../../daemon/history/read-history.ts';
import { nodeFiles } from '../../../host/node-files.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import {
  printAnswerText,
  printJson,
  tell,
  type Terminal,
  tellErrors,
} from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { addressOfSite } from '../ticket/ticket-and-site.ts';
import { entryLines, historyCsv, historyLines } from './history-text.ts';
import { chooseEntries, historyEntries } from '../../../ring/history/entries.ts';
import type { Entry } from '../../../ring/history/entry.ts';
import { epochSNamed, TIME_FORM } from '../../../host/named-time.ts';
import { localTimeText } from '../../../host/local-time.ts';
import { waitingDrafts } from '../../../daemon/history/waiting-events.ts';
import { unknownTicket } from '../../../ring/config/unknown-ticket.ts';

const LIMIT = 100;

/** Prints the chosen events. A damaged history is an error, reported with file and line. */
export async function boothHistory(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket = null, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one ticket');
  const site = call.flags.get('--site');
  const choice = readChoice(call, {
    ticket,
    site: site === undefined ? null : await addressOfSite(site),
  });
  if (!choice.ok) return tellErrors(terminal, [choice.error]);
  const isFolded = call.format === 'text' && !call.flags.has('--full');
  // An entry needs all its records, also those of other sites and of earlier times.
  const all = { ticket, site: null, sinceEpochMs: null, limit: LIMIT_MAX };
  const found = await findHistory(call, isFolded ? all : choice.value);
  if (!found.ok) return tellErrors(terminal, found.error);
  const { records, faults } = found.value;
  const entries = isFolded ? chooseEntries(historyEntries(records), choice.value) : null;
  const elsewhere = found.value.elsewhere.filter(isShownWith(entries ?? records, choice.value));
  const more = elsewhere.length === 0 ? {} : { elsewhere };
  if (call.format === 'json') printJson(terminal, { events: records, faults, ...more });
  else if (call.format === 'csv') terminal.out(historyCsv(records));
  else await printLines(call, terminal, { records, entries, choice: choice.value });
  for (const run of elsewhere) tell(terminal, 'info', elsewhereText(run, call));
  tellErrors(terminal, found.value.doubts);
  return faults.length === 0 ? exitCode.success : tellErrors(terminal, faults);
}

interface Listing extends Pick<WholeHistory, 'records'> {
  /** null: the records are shown as they are stored. */
  readonly entries: readonly Entry[] | null;
  readonly choice: HistoryChoice;
}

async function printLines(call: Call, terminal: Terminal, listing: Listing): Promise<void> {
  const { records, entries, choice } = listing;
  if ((entries ?? records).length > 0) {
    const names = await knownNames(call);
    const text = entries === null ? historyLines(records, names) : entryLines(entries, names);
    return printAnswerText(terminal, text);
  }
  const hint = chooseRecords(records, choice).length === 0 ? '' : '; --full shows all records';
  tell(terminal, 'info', `${await emptyText(call, choice.ticket)}${hint}`);
}

/** Times before the first event of a list that was cut short do not matter. */
function isShownWith(
  events: readonly Pick<Entry, 'timeEpochMs'>[],
  { sinceEpochMs, limit }: HistoryChoice,
): (run: RunElsewhere) => boolean {
  const fromEpochMs = events.length === limit ? events[0]?.timeEpochMs : sinceEpochMs;
  return ({ untilEpochMs }) => untilEpochMs >= (fromEpochMs ?? 0);
}

const elsewhereText = ({ node, fromEpochMs, untilEpochMs }: RunElsewhere, { here }: Call): string =>
  `from ${localTimeText(fromEpochMs)} to ${localTimeText(untilEpochMs)} the daemon ran on ${node}; to see the events of that time, run there: geo history --state-dir ${here.stateDir}`;

async function emptyText({ here }: Call, ticket: string | null): Promise<string> {
  const known = (await here.file()).config?.tickets.map(({ name }) => name) ?? [];
  const isKnown = ticket === null || known.length === 0 || known.includes(ticket);
  const hint = isKnown ? '' : `: ${unknownTicket(ticket, known).message}`;
  return `the history has no such events${hint}`;
}

interface FoundHistory extends SiteHistory {
  readonly doubts: readonly Problem[];
}

async function findHistory(
  call: Call,
  choice: HistoryChoice,
): Promise<Result<FoundHistory, readonly Problem[]>> {
  const active = call.flags.has('--node') ? null : await call.here.activeNode();
  if (call.flags.has('--node') || active?.ok === true) {
    const { askRemoteHistory } = await import('../ring-queries/remote-history.ts');
    const asked = await askRemoteHistory(call, choice);
    return asked.ok ? ok({ ...asked.value, doubts: [] }) : asked;
  }
  const own = await ownHistory(call, choice);
  if (!own.ok) return active === null ? own : err([active.error]);
  const { readNodeCopy } = await import('../../../client/here/site-state-store.ts');
  const { emptySiteState, runsElsewhere } = await import('../../../api/site-state.ts');
  const state = readNodeCopy(call.here.stateDir)?.state ?? emptySiteState;
  const doubts = active === null ? [] : [onlyThisNode(active.error)];
  return ok({ ...own.value, elsewhere: runsElsewhere(state, hostname()), doubts });
}

const onlyThisNode = ({ code, message }: Problem): Problem =>
  warning(code, `this is only what was recorded while the daemon ran on this node; ${message}`);

async function ownHistory(
  call: Call,
  choice: HistoryChoice,
): Promise<Result<WholeHistory, readonly Problem[]>> {
  const whole = await readHistory(nodeFiles, call.here.stateDir);
  if (!whole.ok) return err([whole.error]);
  const { bytes, isStateDirTold, stateDir } = call.here;
  // Without booth.conf the state folder is a guess, and an empty one says nothing of the ring.
  if (!bytes.ok && !isStateDirTold && whole.value.records.length === 0) return err([bytes.error]);
  if (!existsSync(stateDir) && whole.value.records.length === 0) {
    const message = `there is no history, because ${stateDir} does not exist; if the daemon uses another state folder, name it with --state-dir`;
    return err([problem('history-missing', message)]);
  }
  const last = whole.value.records.at(-1)?.number ?? 0;
  const waiting = waitingDrafts(stateDir).map((one, index) => ({
    ...one,
    number: last + index + 1,
  }));
  const records = chooseRecords([...whole.value.records, ...waiting], choice);
  return ok({ ...whole.value, records });
}

function readChoice(
  { flags }: Call,
  about: Pick<HistoryChoice, 'ticket' | 'site'>,
): Result<HistoryChoice, Problem> {
  const since = flags.get('--since');
  const sinceEpochS = since === undefined ? null : epochSNamed(since);
  const sinceEpochMs = sinceEpochS === null ? null : sinceEpochS * 1000;
  if (since !== undefined && sinceEpochMs === null) {
    const message = `--since must be ${TIME_FORM}, got "${since}"`;
    return err(problem('usage', message));
  }
  const limit = Number(flags.get('--limit') ?? LIMIT);
  if (Number.isInteger(limit) && limit >= 1 && limit <= LIMIT_MAX)
    return ok({ ...about, sinceEpochMs, limit });
  const message = `--limit must be a number from 1 to ${String(LIMIT_MAX)}, got "${flags.get('--limit') ?? ''}"`;
  return err(problem('usage', message));
}
