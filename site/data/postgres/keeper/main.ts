/** The program geobooth-keeper. It observes, lets `stepKeeper` decide, and carries that out, until the agent ends it. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lastLines } from '../server/programs.ts';
import { reasonOf } from '../server/failure.ts';
import { processFile } from '../server/server.ts';
import { KEEPER_NAME } from '../../../io/kill/find-processes.ts';
import { actionTable, type KeeperAction, type Outcome } from '../decide/actions.ts';
import type { KeeperFacts } from '../decide/facts.ts';
import { newKeeperMemory } from '../decide/memory.ts';
import { bounded } from '../decide/report.ts';
import { needsExactWal, stepKeeper, type KeeperStep } from '../decide/step.ts';
import { HEARTBEAT_MS } from '../decide/supervision.ts';
import { latestTimeline } from '../decide/wal.ts';
import {
  becomeFindable,
  ensureSupervisor,
  identityOfFile,
  identityOfProgram,
  writeKeeperState,
  type KeeperState,
} from '../agent/keeper-process.ts';
import { controlPoolers, newPoolerControl } from '../poolers/tend.ts';
import { type Resource, resourceOf, readRuntimeFile } from '../agent/resource.ts';
import { keepLogsSmall, openLog } from './log.ts';
import { keeperMail } from './mail.ts';
import { observeServer, watchServer, type Observed, type Watched } from './observe.ts';
import { protectFromOomKiller } from './oom-policy.ts';
import { demotionOf, writeAwaitedSenders } from '../agent/demotion.ts';
import { pauseForDemotion } from './pause-for-demotion.ts';
import { performAction, type KeeperParts } from './perform.ts';
import { retire, retirementCheck } from './retirement.ts';
import { linkToRing } from './ring-link.ts';
import { orNullAfter } from './session.ts';
import { noteOwnTimeline } from './start-server.ts';
import {
  controlSecrets,
  newSecretControl,
  secretsSeen,
  type SecretsState,
} from './tend-secrets.ts';
import { upstreamAsker } from '../server/upstream.ts';
import { watchHost, type ObserveHost } from './host-watch.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import { recordOwner } from '../../../../core/host/recorded-owner.ts';
import { accessWeaknesses, outdatedSites } from '../decide/access-policy.ts';
import { checkPolicy, controlAccess, newAccessControl } from './access-control.ts';

const RETRY_MS = 500;

/** The agent replaces its shell with a program, and a process has no command line during that moment. */
function isPromoteAction(pid: number): boolean {
  const line = processFile(pid, 'cmdline');
  return line === '' ? /^VmSize:/m.test(processFile(pid, 'status')) : line.endsWith('\0promote\0');
}

function intentOf(resource: Resource): KeeperFacts['intent'] {
  const phase = readRuntimeFile(resource, 'phase');
  if (phase === null) return 'stopped';
  if (phase === 'promoted') return 'primary';
  const [, pid] = /^promote (\d+)$/.exec(phase) ?? [];
  if (pid === undefined) return 'standby';
  if (isPromoteAction(Number(pid))) return 'promote';
  // The action may have succeeded between the two reads.
  return readRuntimeFile(resource, 'phase') === phase ? 'standby' : intentOf(resource);
}

/** A wake-up during a step is not lost, but ends the next pause. */
function alarmClock(): {
  readonly wake: () => void;
  readonly sleep: (spanMs: number) => Promise<void>;
} {
  let [isWoken, ring] = [false, (): void => undefined];
  return {
    wake: () => {
      isWoken = true;
      ring();
    },
    sleep: async (spanMs) => {
      await orNullAfter(
        isWoken ? 0 : spanMs,
        new Promise<void>((resolve) => {
          ring = resolve;
        }),
      );
      isWoken = false;
    },
  };
}

function stateOf(
  { resource, started }: Watched,
  { memory: { failure }, condition, refusal }: KeeperStep,
  { server }: Observed,
): KeeperState {
  const canPromote = refusal === null;
  if (failure === null) return { condition, canPromote, reason: '' };
  const complaint =
    server === null && started !== null && existsSync(resource.log)
      ? ` (${started.complaint()})`
      : '';
  return {
    condition: 'failed',
    canPromote,
    reason: canPromote ? `${failure}${complaint}; see ${resource.log}` : failure,
  };
}

const AWAITED_BY_CLIENTS: ReadonlySet<KeeperAction['kind']> = new Set([
  'start',
  'follow',
  'find-timeline',
  'change-record',
  'promote',
  'wait-for',
]);

function startAction(
  place: KeeperParts,
  action: KeeperAction,
  data: Observed['data'],
  done: (outcome: Outcome) => void,
): void {
  const { kind, ...details } = action;
  const [, does] = actionTable[kind];
  // The values of settings may be secret.
  const isQuiet =
    kind === 'ask-primary' ||
    kind === 'obey' ||
    kind === 'take-settings' ||
    kind === 'advance-slot' ||
    kind === 'read-wal' ||
    kind === 'append-wal' ||
    (action.kind === 'change-record' && action.wanted.kind === 'next-floor');
  if (!isQuiet)
    place.say(
      `${does} ${JSON.stringify(details, (key, value: unknown) => (key === 'branches' ? undefined : value))}`,
      AWAITED_BY_CLIENTS.has(kind),
    );
  performAction(place, action, data).then(
    (result) => done({ action, ...result }),
    (thrown: unknown) => {
      place.say(`cannot ${does}: ${reasonOf(thrown)}`);
      done({ action, failure: reasonOf(thrown) });
    },
  );
}

/** What a report has room for beside the other warnings. */
const POOLER_WARNINGS_MAX = 7;

/** Adds to the findings of the step those about the access, the secrets and the poolers, which this also tends. */
function allFindings(
  { watched, access, poolers }: KeeperParts,
  { report }: KeeperStep,
  secrets: SecretsState,
  facts: Parameters<typeof controlPoolers>[1],
): Pick<KeeperReport, 'warnings'> & Pick<SecretsState, 'weaknesses'> {
  const further = bounded([...secrets.warnings, ...controlPoolers(poolers, facts)]);
  return {
    warnings: [
      ...report.warnings,
      ...outdatedSites(access.access, facts.ring),
      ...further.slice(0, POOLER_WARNINGS_MAX),
    ],
    weaknesses: [
      ...(watched.resource.isPresent
        ? accessWeaknesses(access.access, access.failure, poolers.record.poolers)
        : []),
      ...secrets.weaknesses,
    ],
  };
}

/** Returns the function that tells the agent what it needs from a step. */
function stateWriter(
  resource: Resource,
  say: KeeperParts['say'],
): (state: KeeperState, senders: KeeperStep['awaitedSenders']) => void {
  let written = { text: '', atMs: 0 };
  return (state, senders) => {
    const [text, atMs] = [JSON.stringify([state, senders]), performance.now()];
    if (text === written.text && atMs - written.atMs < HEARTBEAT_MS) return;
    writeAwaitedSenders(resource, senders);
    writeKeeperState(resource, state);
    if (state.reason !== '') say(state.reason);
    written = { text, atMs };
  };
}

/** Returns the function that makes one step. */
function stepper(place: KeeperParts, observeHost: ObserveHost): () => Promise<KeeperStep> {
  const { watched, link, say, poolers, secrets, access } = place;
  const { resource } = watched;
  const mail = keeperMail(secrets.own, link);
  const setup = { ...resource, resource: resource.id, run: randomUUID() };
  const finished: Outcome[] = [];
  const writeState = stateWriter(resource, say);
  let [memory, codes] = [newKeeperMemory, ''];
  return async () => {
    const given = { ...mail.read(), intent: intentOf(resource), outcomes: [...finished] };
    const observed = await observeServer(watched, {
      isExact: needsExactWal(given),
      isUrgent: Boolean(given.ring?.move),
      isPassive: given.intent === 'stopped',
    });
    const accessNote = controlAccess(access, { ...given, ...observed, host: mail.host() });
    const nowMs = performance.now();
    const step = stepKeeper(memory, {
      ...given,
      ...observed,
      inspectionFailure: watched.inspectionFailure && lastLines(watched.inspectionFailure),
      host: observeHost(watched.target, given),
      setup,
      nowMs,
      epochMs: Date.now(),
      poolers: poolers.record,
    });
    finished.splice(0, given.outcomes.length);
    ({ memory } = step);
    for (const action of step.actions)
      startAction(place, action, observed.data, (outcome) => {
        finished.push(outcome);
        watched.wake();
      });
    const facts = {
      epochMs: Date.now(),
      run: setup.run,
      ring: given.ring,
      isOpenPrimary: step.role === 'primary',
      host: mail.host(),
      holdFor: step.holdFor,
    };
    const kept = controlSecrets(secrets, secretsSeen(watched, given, observed, step));
    const { warnings, weaknesses } = allFindings(place, step, kept, facts);
    const secretsEpochMs = secrets.own.keyring?.current.serial ?? 0;
    const summary = { ...step.report.summary, weaknesses, secretsEpochMs };
    mail.send(
      { ...step.report, warnings, summary },
      { ...step.note, ...kept.note, poolers: poolers.record, access: accessNote },
    );
    const findings = [...step.report.obstacles, ...warnings];
    for (const { code, message } of findings) if (!codes.includes(code)) say(message, true);
    codes = findings.map(({ code }) => code).join();
    writeState(stateOf(watched, step, observed), step.awaitedSenders);
    if (step.role === 'primary' && 'wal' in observed.data)
      noteOwnTimeline(resource, observed.data, latestTimeline(observed.data.wal).timeline);
    // What a server logs after it has opened says little about a later crash.
    if (observed.server?.role === 'primary' || observed.server?.isStreaming === true)
      watched.started = null;
    return step;
  };
}

function logPredecessor(say: KeeperParts['say']): void {
  const predecessor = process.env['GEOBOOTH_PREDECESSOR'];
  if (!predecessor) return;
  const fate = predecessor === 'hung' ? 'hung' : 'has ended';
  say(`the last keeper ${fate}, so the supervisor has started this one`);
}

/** Releases before 0.9.0, and resources that were created by hand, have no record. A stopped resource may just have been released. */
function recordOwnerOnce(resource: Resource, say: KeeperParts['say']): void {
  try {
    if (resource.isPresent && intentOf(resource) !== 'stopped')
      recordOwner(resource.pgdata, resource.owner);
  } catch (thrown) {
    say(`cannot record the owner of the server: ${reasonOf(thrown)}`);
  }
}

/** Starts the supervisor, and again whenever that ends or hangs. */
function keepSupervisor(resource: Resource, version: string, say: KeeperParts['say']): void {
  const ensure = (): void => {
    try {
      if (isWanted(resource)) ensureSupervisor(resource, version);
    } catch (thrown) {
      say(`cannot start the supervisor: ${reasonOf(thrown)}`);
    }
  };
  ensure();
  setInterval(ensure, HEARTBEAT_MS);
}

/** A keeper that was started twice gets the lock only after the agent has ended the other one. */
const isWanted = (resource: Resource): boolean =>
  readRuntimeFile(resource, 'keeper') === String(process.pid);

const isIdle = (step: KeeperStep | undefined): boolean => step?.isIdle === true;

/** News can wait for the end of that action, or for the next regular step. A step in between would only slow the action down. */
const isChangingRole = (step: KeeperStep | undefined): boolean =>
  ['start', 'promote'].includes(step?.memory.running.main?.kind ?? '');

/** Ends if the data directory or this program is replaced. The supervisor then starts a new keeper. */
async function keep(resource: Resource): Promise<void> {
  const { wake, sleep } = alarmClock();
  process.on('SIGUSR2', wake);
  if (!becomeFindable(resource, KEEPER_NAME)) return;
  const hasNoWork = intentOf(resource) === 'stopped' ? retirementCheck(resource) : () => false;
  if (hasNoWork()) return isWanted(resource) ? retire(resource) : undefined;
  const say = openLog(resource);
  process.on('uncaughtExceptionMonitor', (thrown) => say(String(thrown.stack)));
  logPredecessor(say);
  void protectFromOomKiller(say);
  recordOwnerOnce(resource, say);
  const installed = (): string => identityOfProgram(process.argv[1] ?? '');
  const [data, program] = [identityOfFile(resource.pgdata), installed()];
  const isReplaced = (): boolean => ![program, ''].includes(installed());
  keepSupervisor(resource, [data, program].join(), say);
  keepLogsSmall(resource);
  let last: KeeperStep | undefined;
  const link = linkToRing(resource, () => (isChangingRole(last) ? undefined : wake()), say);
  await link.refresh();
  const watched = watchServer(resource, wake);
  const access = newAccessControl(watched, say);
  const parts: KeeperParts = {
    watched,
    access,
    link,
    say,
    poolers: newPoolerControl(resource, wake, say),
    secrets: newSecretControl(resource, wake, say),
    askPrimary: upstreamAsker(resource),
  };
  const observeHost = await watchHost(resource, wake, say, () => checkPolicy(access));
  let step = stepper(parts, observeHost);
  while (identityOfFile(resource.pgdata) === data && isWanted(resource)) {
    if (hasNoWork()) return retire(resource);
    if (await pauseForDemotion(parts, { isIdle: isIdle(last), observeHost, sleep }))
      step = stepper(parts, observeHost);
    // News that arrives during the step must end the next pause.
    last = undefined;
    last = await step().catch(
      (thrown: unknown) => void say(`cannot observe the server: ${reasonOf(thrown)}`),
    );
    if (isIdle(last) && demotionOf(resource) !== null) wake();
    if (isIdle(last) && isReplaced() && intentOf(resource) !== 'promote') return;
    await sleep(last?.pauseMs ?? RETRY_MS);
  }
}

void keep(resourceOf(process.env)).then(() => process.exit(0));
