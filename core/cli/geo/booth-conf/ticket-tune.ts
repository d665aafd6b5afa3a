/** Runs `geo booth ticket tune TICKET [--failover TIME]`, which derives the times of a ticket and activates them at all members. */
import { setTimeout as pause } from 'node:timers/promises';
import { type Result, type Problem, err, ok, problem, warning } from '../../../base/problem.ts';
import { spanText, secondsText, spanMsOf } from '../../../base/span.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { type ExitCode, exitCode } from '../../../client/exit-code.ts';
import { readConfigFile } from '../../../client/here/config-file.ts';
import { configFingerprint } from '../../../client/here/replace-config.ts';
import { updateTicket } from '../../../ring/config/edit/ticket.ts';
import type { TicketConfig } from '../../../ring/config/model.ts';
import { unknownTicket } from '../../../ring/config/unknown-ticket.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import type { FailoverOutlook } from '../../../ring/readiness/outlook-document.ts';
import type { RingKnowledge } from '../../../ring/readiness/reachability.ts';
import {
  boundingCauses,
  tunedOptions,
  timeOptions,
  type TuningFacts,
  costOfDisksMs,
  haveSameTimes,
  effectOf,
  FAILOVER_MS_MAX,
} from '../../../ring/readiness/tuning.ts';
import { ticketIn } from '../../../ring/report/member-report.ts';
import { outlookText } from '../../../ring/view/outlook-text.ts';
import { freeAfterMs } from '../../../ring/view/watchdog-fit.ts';
import { USUAL_TIMEOUT_MS } from '../../../ring/witness/pace.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { ringWords, printJson, type Terminal, tellErrors, tell } from '../../terminal/terminal.ts';
import { ownKnowledge } from '../../../client/ring-knowledge.ts';
import { fileText } from '../../../base/file-text.ts';
import { filesToSync } from '../../../operations/config/files-to-sync.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { sendConfig } from './pull-and-sync.ts';
import { ringReadiness } from '../ring-queries/ring-from-http.ts';
import { measureRing, runsBooth } from '../../../operations/config/measure-ring.ts';
import { tuningDocument, tuningText, bestSeconds } from './tuning-text.ts';

interface Tuning {
  readonly call: Call;
  readonly terminal: Terminal;
  readonly knowledge: RingKnowledge;
  readonly facts: TuningFacts;
  readonly ticket: TicketConfig;
}

export async function ticketTune(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [name, surplus] = call.words;
  if (name === undefined || surplus !== undefined)
    return misusedBecause(call, terminal, 'name one ticket');
  const typed = call.flags.get('--failover');
  const wantedMs = typed === undefined ? undefined : (spanMsOf(typed) ?? Infinity);
  if ((wantedMs ?? 0) > FAILOVER_MS_MAX)
    return misusedBecause(
      call,
      terminal,
      `--failover must be a time of at most 1h, such as 5s or 2min, found "${typed ?? ''}"`,
    );
  const found = await survey(call, name);
  if (!found.ok) return tellErrors(terminal, found.error);
  const tuning = { call, terminal, ...found.value };
  if (wantedMs !== undefined) return tune(tuning, wantedMs);
  show(tuning, tuning.ticket, false);
  tellPresent(
    tuning,
    await presentOutlook(tuning),
    effectOf(tuning.ticket, tuning.facts).failoverMs,
  );
  return exitCode.success;
}

async function survey(
  call: Call,
  name: string,
): Promise<Result<Omit<Tuning, 'call' | 'terminal'>, readonly Problem[]>> {
  const ring = await call.here.ring();
  if (!ring.ok) return ring;
  const { tickets, members } = ring.value.config;
  const ticket = tickets.find((one) => one.name === name);
  if (ticket === undefined)
    return err([
      unknownTicket(
        name,
        tickets.map((one) => one.name),
      ),
    ]);
  if (ticket.mode === 'manual')
    return err([impossible(`ticket ${name} is manual, so it never fails over`)]);
  if (members.length < 3 || members.filter(({ role }) => role === 'site').length < 2)
    return err([
      impossible(
        'a failover needs two sites and a third member; add one with "geo booth member add"',
      ),
    ]);
  const knowledge = await ownKnowledge(call.here, call.requestTimeoutMs ?? REQUEST_MS);
  if (knowledge === null)
    return err([
      problem(
        'host-offline',
        'the daemon of this host does not answer; run the command with sudo, and see "geo status"',
      ),
    ]);
  const facts = await measureRing(ring.value, knowledge, ticket);
  if (!facts.ok) return err([facts.error]);
  const { bytes } = await call.here.usableFile();
  const own = configFingerprint(bytes ?? new Uint8Array());
  const other = knowledge.reports.members.find(
    ({ address, report }) => !isWitnessAddress(address) && (report?.config.running ?? own) !== own,
  );
  if (other === undefined) return ok({ knowledge, ticket, facts: facts.value });
  return err([
    problem(
      'sync-not-activated',
      `${other.address} does not use the booth.conf of this host; first run "geo booth sync --activate${ringWords(call.flags)}" on the host with the right file`,
    ),
  ]);
}

const impossible = (message: string): Problem => problem('failover-time-impossible', message);

async function tune(tuning: Tuning, wantedMs: number): Promise<ExitCode> {
  const { call, terminal, ticket, facts } = tuning;
  const tuned = tunedOptions(ticket, facts, wantedMs);
  if (tuned === null) {
    const best = bestSeconds(ticket, facts);
    return tellErrors(terminal, [
      impossible(
        `${ticket.name} cannot fail over within ${secondsText(wantedMs)}, because ${boundingCauses(ticket, facts)}; the best possible time is ${best} s: geo booth ticket tune ${ticket.name} --failover ${best}s${ringWords(call.flags)}`,
      ),
    ]);
  }
  const isSame = haveSameTimes(tuned, ticket) && !(await hasIgnoredTimes(tuning));
  const edited = await editedFile(tuning, tuned);
  if (!edited.ok) return tellErrors(terminal, edited.error);
  tellErrors(terminal, cautions(tuning, tuned, wantedMs));
  if (isSame || call.flags.has('--dry-run')) {
    show(tuning, tuned, false);
    tell(
      terminal,
      'info',
      isSame ? 'the ticket has these options already' : 'nothing was changed, because of --dry-run',
    );
    tellPresent(tuning, await presentOutlook(tuning), isSame ? wantedMs : Infinity);
    return exitCode.success;
  }
  const booths = boothMembers(tuning);
  const choices = { activates: true, skipOffline: false, isForced: false };
  const found = await filesToSync(contextOf(call, terminal), choices, null);
  if (!found.ok) return tellErrors(terminal, found.error);
  const { wanted } = found.value;
  const members = wanted.members.filter((one) => !booths.includes(one));
  const sent = { ...wanted, members, text: fileText(edited.value), key: null };
  const exit = await sendConfig(sent, { ...call, format: 'text' }, terminal);
  if (exit !== exitCode.success) return exit;
  show(tuning, tuned, true);
  if (booths.length === 0) return awaitEffect(tuning, wantedMs).then(() => exit);
  tellErrors(terminal, [
    problem(
      'sync-partly-activated',
      `booth cannot reload its configuration: copy ${call.here.configPath} to ${booths.join(', ')}, and restart the daemon there`,
    ),
  ]);
  return exitCode.partly;
}

/** Such a line has no effect on the options, but causes a warning until it is removed. */
async function hasIgnoredTimes({ call, ticket }: Tuning): Promise<boolean> {
  const { path, bytes } = await call.here.usableFile();
  const file = { path, bytes: bytes ?? new Uint8Array() };
  const unused = Object.entries(timeOptions(ticket)).filter(([, value]) => value === '');
  const edit = updateTicket(file, { name: ticket.name, options: new Map(unused) }, false);
  return edit.ok && edit.value.bytes.length < file.bytes.length;
}

const boothMembers = ({ knowledge }: Tuning): readonly string[] =>
  knowledge.reports.members.filter(runsBooth).map(({ address }) => address);

async function editedFile(
  tuning: Tuning,
  tuned: TicketConfig,
): Promise<Result<Uint8Array, readonly Problem[]>> {
  const { path, bytes } = await tuning.call.here.usableFile();
  const options = new Map(Object.entries(timeOptions(tuned)));
  const edit = updateTicket(
    { path, bytes: bytes ?? new Uint8Array() },
    { name: tuned.name, options },
    false,
  );
  if (!edit.ok) return edit;
  const { config } = await readConfigFile(path, { text: edit.value.bytes });
  return boothMembers(tuning).length > 0 && config?.leaseUnit !== tuning.knowledge.config.leaseUnit
    ? err([
        impossible(
          'the new times are whole seconds, but a running booth would read the leases as milliseconds; replace the booth members first',
        ),
      ])
    : ok(edit.value.bytes);
}

function cautions(
  { knowledge, facts }: Tuning,
  tuned: TicketConfig,
  wantedMs: number,
): readonly Problem[] {
  const watched = knowledge.reports.members.filter(
    ({ report }) => report?.lastResort === 'watchdog',
  );
  const texts = watched.map(
    ({ address }) =>
      `the watchdog of ${address} protects against a hanging host only if its timeout is at most ${spanText(freeAfterMs(tuned))}; check it there with "geo doctor"`,
  );
  if (facts.hasWitness && tuned.timeoutMs < USUAL_TIMEOUT_MS)
    texts.push(
      `each site will read the witness every ${secondsText(tuned.timeoutMs)}; check the prices and the rate limits of its store`,
    );
  const costMs = costOfDisksMs(tuned, facts, wantedMs);
  if (costMs > 0)
    texts.push(
      `disk flushes of ${String(facts.flushMs)} ms shorten the outage that the service survives by ${spanText(costMs)}; if a daemon has just started or a disk is unusually busy, run the command again later`,
    );
  return texts.map((text) => warning('failover-time-caution', text));
}

function show(
  { call, terminal, knowledge, facts }: Tuning,
  config: TicketConfig,
  isChanged: boolean,
): void {
  const [headroomMs = null] = knowledge.reports.members.flatMap(
    ({ report }) => ticketIn(report, config.name)?.headroomMs ?? [],
  );
  const document = tuningDocument(config, facts, call.flags.has('--failover') ? null : headroomMs);
  if (call.format === 'json') printJson(terminal, { ...document, isChanged });
  else terminal.out(tuningText(document));
}

const WAIT_MS_MAX = 30_000;
const ASK_EVERY_MS = 500;

/** Promises never shorten, so the new time holds only when those for the previous lease have ended. */
async function awaitEffect(tuning: Tuning, wantedMs: number): Promise<void> {
  let outlook = await presentOutlook(tuning);
  const leftMs = (): number => (outlook?.withinMs ?? 0) - wantedMs;
  if (leftMs() > 0 && leftMs() < WAIT_MS_MAX) {
    tell(
      tuning.terminal,
      'info',
      `waiting about ${spanText(leftMs())} for the previous lease to end`,
    );
    const endMs = performance.now() + WAIT_MS_MAX;
    while (leftMs() > 0 && performance.now() < endMs) {
      await pause(ASK_EVERY_MS);
      outlook = await presentOutlook(tuning);
    }
  }
  tellPresent(tuning, outlook, wantedMs);
}

/** undefined: no site holds the ticket, or the daemon does not say. */
async function presentOutlook({ call, ticket }: Tuning): Promise<FailoverOutlook | undefined> {
  const ring = await ringReadiness(call);
  return (ring.ok ? ring.value.tickets : []).find(
    (one) => one.ticket === ticket.name && one.holder !== null,
  )?.failover;
}

/** The options say what a healthy ring does. This warns if the ring would do worse at the moment. */
function tellPresent(
  { terminal, ticket }: Tuning,
  outlook: FailoverOutlook | undefined,
  wantedMs: number,
): void {
  if (
    outlook === undefined ||
    (outlook.withinMs !== null && outlook.withinMs <= Math.ceil(wantedMs / 1000) * 1000)
  )
    return;
  const why =
    outlook.obstacle === null ? ', for example because a longer lease has to end first' : '';
  tellErrors(terminal, [
    warning(
      'failover-time-caution',
      `at the moment, ${outlookText('the holder', outlook)}${why}; see "geo status ${ticket.name}"`,
    ),
  ]);
}
