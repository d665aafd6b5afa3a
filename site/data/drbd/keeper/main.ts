/** The program geobooth-drbd: the keeper of one DRBD resource. It observes, calls `stepKeeper`, and carries out the result. */
import { statSync, watch } from 'node:fs';
import { runBounded } from '../../../../core/host/bounded-program.ts';
import { systemLog } from '../../../../core/host/system-log.ts';
import { stableReportText, type KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import { reasonOf } from '../../any-kind/reason.ts';
import {
  newMemory,
  type DiskHistory,
  type KeeperFacts,
  type KeeperMemory,
} from '../decide/facts.ts';
import { isConfirmed } from '../decide/refusal.ts';
import type { Repair } from '../decide/repair.ts';
import { faultTexts, type Fault } from '../decide/settings.ts';
import { isAheadIn, type DrbdState } from '../decide/state.ts';
import { afterStored, PAUSE_MS, stepKeeper, VALID_MS, type KeeperStep } from '../decide/step.ts';
import * as notes from '../host/notes.ts';
import {
  ask,
  configurationOf,
  helperFault,
  pollState,
  runningFaults,
  versionOfDrbd,
} from '../host/tools.ts';
import { failWrites, resumeWrites } from './fail-writes.ts';
import { hereOf, linkToRing, type RingLink } from './ring-link.ts';
import { restoreDeletedVolume, runRepair, type Damaged } from './run-repair.ts';

const CHECK_SETTINGS_MS = 60_000;

interface Keeper extends notes.Setup {
  readonly stateDir: string;
  readonly link: RingLink;
  readonly program: string;
  memory: KeeperMemory;
  report: KeeperReport | null;
  settings: {
    readonly dueMs: number;
    readonly faults: readonly Fault[];
    readonly failure: string | null;
  };
  failure: string | null;
  observation: Promise<DrbdState | null> | null;
  isRepairing: boolean;
  repairFailures: Partial<Record<'attach' | 'connect', string>>;
}

const log = systemLog('geobooth-drbd');
const lastSaid = new Map<string, string>();

/** A text that repeats the last one on its subject is left out. */
function say({ resource }: Pick<Keeper, 'resource'>, subject: string, text: string): void {
  if (lastSaid.get(subject) === text) return;
  lastSaid.set(subject, text);
  if (text !== '')
    log.write({ level: 'info', event: subject, message: `${resource}: ${text}`, fields: {} });
}

let wake = (): void => undefined;
let isWoken = false;
function onNews(): void {
  isWoken = true;
  wake();
}

function identityOfProgram(): string {
  const found = statSync(process.argv[1] ?? '', { throwIfNoEntry: false });
  return [found?.ino, found?.size, found?.mtimeMs].join();
}

function checkSettings(keeper: Keeper, drbd: DrbdState | null, nowMs: number): void {
  if (nowMs < keeper.settings.dueMs || drbd === null || drbd.suspension !== null) return;
  let [faults, failure]: [readonly Fault[], string | null] = [[], null];
  try {
    faults = runningFaults(keeper.resource);
    faults = [...faults, ...configurationOf(keeper.resource).faults];
    failure = helperFault();
  } catch (thrown) {
    failure = reasonOf(thrown);
  }
  const isSafe = faults.length === 0 && failure === null;
  keeper.settings = {
    dueMs: nowMs + (isSafe ? CHECK_SETTINGS_MS : PAUSE_MS.calm),
    faults,
    failure,
  };
}

/** The first report must cover the settings, and so must the one after `geo drbd protect` has changed them. */
function checkNewSettings(keeper: Keeper, drbd: DrbdState | null, nowMs: number): void {
  const isAdjusted = notes.readNote(keeper.resource, 'adjusted') !== null;
  if (isAdjusted) keeper.settings = { ...keeper.settings, dueMs: 0 };
  if (keeper.settings.dueMs === 0) checkSettings(keeper, drbd, nowMs);
  if (isAdjusted) notes.writeNote(keeper.resource, 'adjusted', null);
}

function diskFacts(
  { resource, stateDir }: Keeper,
  drbd: DrbdState | null,
): DiskHistory & Pick<KeeperFacts, 'isAhead'> {
  const history = {
    isProven: notes.isProven(stateDir, resource),
    isIntact: notes.readNote(resource, 'intact') !== null,
    isConfirmed: notes.readNote(resource, 'confirmed') !== null,
  };
  const isNeeded =
    (drbd?.disk === 'UpToDate' || drbd?.disk === 'Consistent') && !isConfirmed(drbd, history);
  try {
    return { ...history, isAhead: isNeeded && isAheadIn(ask('drbdadm', 'get-gi', resource)) };
  } catch {
    // `checkSettings` reports why drbdadm fails, and the rest of the round must work without it.
    return { ...history, isAhead: false };
  }
}

const differs = (sent: KeeperReport | null, report: KeeperReport): boolean =>
  sent === null || stableReportText(sent) !== stableReportText(report);

/** Returns the pause before the next one. */
async function round(keeper: Keeper): Promise<number> {
  const { resource, report: sent } = keeper;
  // A keeper that has stopped deciding must fall silent.
  keeper.report = null;
  const ring = await keeper.link.exchange(sent).then(
    (record) => (say(keeper, 'daemon', ''), record),
    (thrown: unknown) => (say(keeper, 'daemon', reasonOf(thrown)), null),
  );
  const [nowMs, handlers] = [notes.sinceBootMs(), notes.waitingHandlers(resource)];
  const phase = notes.readNote(resource, 'phase') || 'standby';
  restoreDeletedVolume(resource);
  keeper.observation = pollState(resource);
  const drbd = await keeper.observation;
  checkNewSettings(keeper, drbd, nowMs);
  const { settings, repairFailures } = keeper;
  const isReleased = notes.readNote(resource, 'released') !== null;
  const facts: KeeperFacts = {
    ...keeper,
    nowMs,
    epochMs: Date.now(),
    version: versionOfDrbd(),
    phase: phase === 'standby' || phase === 'promoted' ? phase : 'promote',
    drbd,
    ring,
    isFenceAsked: handlers.length > 0,
    isReleased,
    ...faultTexts(settings.faults),
    ...(isReleased ? { misconfiguration: 'its release has not finished' } : {}),
    unreadable: settings.failure,
    ...diskFacts(keeper, drbd),
    isReplacing: nowMs < Number(notes.readNote(resource, 'replace')),
    attachFailure: repairFailures.attach ?? null,
    failures: [keeper.failure, drbd?.link === 'alone' && repairFailures.connect].filter(
      (one) => typeof one === 'string',
    ),
  };
  const step = stepKeeper(keeper.memory, facts);
  [keeper.memory, keeper.report] = [step.memory, step.report];
  publish(keeper, step, phase);
  if (step.fence !== null) for (const note of handlers) notes.writeNote(resource, note, step.fence);
  await perform(keeper, step, facts);
  // It takes long on a busy host, so after the first time it comes last, and only while nobody waits.
  if (step.change === null && step.pauseMs !== PAUSE_MS.urgent) checkSettings(keeper, drbd, nowMs);
  if (step.change !== null || (ring !== null && differs(sent, step.report))) onNews();
  return step.pauseMs;
}

function publish(keeper: Keeper, { verdict, report, memory }: KeeperStep, phase: string): void {
  const { resource } = keeper;
  const [reason = ''] = report.obstacles.map(({ message }) => message.replaceAll('\n', ' '));
  const { role } = report.summary.database;
  // After an upgrade, it keeps working until it is replaced.
  const untilS =
    identityOfProgram() === keeper.program ? Math.ceil((notes.sinceBootMs() + VALID_MS) / 1000) : 0;
  notes.writeNote(resource, 'state', [process.pid, untilS, verdict, phase, role, reason].join(' '));
  notes.writeNote(resource, 'stops', memory.stopsAtMs === null ? null : String(memory.stopsAtMs));
  say(keeper, 'obstacle', reason.replace(/, and is \d+ %.*/, ''));
  say(keeper, 'outage', report.outage ?? '');
}

async function perform(keeper: Keeper, step: KeeperStep, facts: KeeperFacts): Promise<void> {
  const { resource, drbd, version } = facts;
  const { history, change, writes, repair } = step;
  noteHistory(history, facts);
  if (drbd === null) return;
  if (repair !== null) void repairInBackground(keeper, repair, { version, drbd });
  if (writes === 'resume') resumeWrites(drbd.volumes.map(({ minor }) => minor));
  if (writes === 'fail') {
    say(
      keeper,
      'writes',
      'killing the users of the device and failing the suspended writes, so that the service can stop',
    );
    await failWrites(resource, version, drbd, () => publish(keeper, step, facts.phase));
  } else say(keeper, 'writes', '');
  if (change !== null) {
    await keeper.link.change(change, step.memory.token);
    keeper.memory = afterStored(keeper.memory, change);
  }
  if (history.isProven === facts.isProven) return;
  await notes.storeProven(keeper.stateDir, resource, history.isProven);
  onNews();
}

function noteHistory(history: DiskHistory, before: KeeperFacts): void {
  const { resource } = before;
  if (history.isConfirmed !== before.isConfirmed)
    notes.writeNote(resource, 'confirmed', history.isConfirmed ? '' : null);
  if (history.isIntact !== before.isIntact) notes.writeNote(resource, 'intact', null);
}

async function repairInBackground(
  keeper: Keeper,
  repair: Repair,
  { version, drbd }: Pick<Damaged, 'version' | 'drbd'>,
): Promise<void> {
  const { resource } = keeper;
  const subject = repair.endsWith('attach') ? 'attach' : 'connect';
  keeper.isRepairing = true;
  if (repair === 'connect-and-discard')
    say(
      keeper,
      'connect',
      'connecting; in a split brain, the writes that only this site has are discarded',
    );
  try {
    const untilUnobserved = (): Promise<unknown> => Promise.allSettled([keeper.observation]);
    await runRepair(repair, { resource, version, drbd, untilUnobserved });
    keeper.repairFailures = { ...keeper.repairFailures, [subject]: undefined };
  } catch (thrown) {
    keeper.repairFailures = { ...keeper.repairFailures, [subject]: reasonOf(thrown) };
    say(keeper, subject, reasonOf(thrown));
  }
  keeper.isRepairing = false;
  onNews();
}

/** Changes are only hints to look sooner, so nothing depends on them. */
function watchForChanges(resource: string): void {
  try {
    watch(notes.NOTES, (_, name) => {
      if (name === `${resource}@phase` || name?.startsWith(`${resource}@fence.`) === true) onNews();
    }).on('error', () => undefined);
  } catch {
    // The host has run out of inotify instances.
  }
  const args = ['-c', 'exec drbdsetup events2 "$0" >&2', resource];
  const program = {
    file: '/bin/sh',
    args,
    environment: process.env,
    timeoutMs: Infinity,
    graceMs: 0,
  };
  runBounded({ ...program, endsWithCaller: true, onStderr: onNews }, () => undefined);
}

async function keep(setup: notes.Setup): Promise<void> {
  const stops = notes.readNote(setup.resource, 'stops');
  const keeper: Keeper = {
    ...setup,
    stateDir: hereOf(setup).stateDir,
    link: linkToRing(setup),
    program: identityOfProgram(),
    memory: newMemory(stops === null ? null : Number(stops)),
    report: null,
    settings: { dueMs: 0, faults: [], failure: null },
    failure: null,
    observation: null,
    isRepairing: false,
    repairFailures: {},
  };
  watchForChanges(setup.resource);
  while (notes.setupOf(setup.resource) !== null) {
    isWoken = false;
    const pauseMs = await round(keeper).then(
      (ms) => ((keeper.failure = null), ms),
      (thrown: unknown) => (
        (keeper.failure = reasonOf(thrown)),
        (isWoken = false),
        PAUSE_MS.urgent
      ),
    );
    say(keeper, 'failure', keeper.failure ?? '');
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, isWoken ? 0 : pauseMs);
      wake = () => (clearTimeout(timer), resolve());
    });
  }
}

async function main(resource: string): Promise<number> {
  const setup = notes.setupOf(resource);
  try {
    if (setup === null) throw new Error('only the agent ocf:geobooth:drbd starts this program');
    await keep(setup);
    return 0;
  } catch (thrown) {
    process.stderr.write(`geobooth-drbd: ${reasonOf(thrown)}\n`);
    say({ resource }, 'failure', `the keeper has ended: ${reasonOf(thrown)}`);
    await log.flush();
    return 1;
  }
}

void main(process.argv[2] ?? '').then((code) => process.exit(code));
