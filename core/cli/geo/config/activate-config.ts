/**
 * Runs `geo booth sync --activate`: makes booth.conf and key active on all members or on none, because members
 * with different files cannot agree.
 *
 * 1. Every member checks the files without using them.
 * 2. Every member activates them. If one fails, all others return to the old files.
 * 3. Every member gets a confirmation. A member without one returns to the old files by itself, which
 *    also happens if this command is killed.
 */
import { REVERT_AFTER_MS } from '../../../api/config-limits.ts';
import {
  ConfigReloaded,
  FingerprintDocument,
  type ConfigReload,
  type ConfigRevert,
} from '../../../api/documents.ts';
import {
  problem,
  warning,
  type Problem,
  err,
  ok,
  type Result,
  receivedCode,
} from '../../../base/problem.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { fileFingerprint, type KeyFile } from '../../../client/here/ring-files.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { askApi, type ApiFailure, type ApiPeer } from '../../../client/ask-api.ts';
import { ringBody } from '../../../client/fetch-ring.ts';
import { reloadedText } from './booth-reload.ts';

export interface Activation {
  readonly text: string;
  /** null: no key is sent. */
  readonly key: KeyFile | null;
  readonly members: readonly ActivatedMember[];
  readonly timeoutMs: number;
  /** Skip unreachable members. */
  readonly skipOffline: boolean;
  readonly isJson: boolean;
  /** Sends the files to the other nodes of this host's cluster, where no daemon runs. */
  readonly sendToNodes: () => Promise<SentToNodes>;
}

export interface SentToNodes {
  /** The outcomes for JSON. */
  readonly nodes: readonly object[];
  /** Prints the outcomes. */
  readonly tell: () => ExitCode;
}

export interface ActivatedMember {
  readonly member: RingMember;
  readonly peer: Result<ApiPeer, Problem>;
  /** True for the member on this host. */
  readonly isHere?: boolean;
}

type Outcome = Result<ConfigReloaded, ApiFailure>;

interface Answer extends ActivatedMember {
  readonly outcome: Outcome;
}

/** Checks, activates and confirms, or takes the change back. */
export async function activateEverywhere(
  wanted: Activation,
  terminal: Terminal,
): Promise<ExitCode> {
  const activation = { ...wanted, timeoutMs: Math.min(wanted.timeoutMs, TIMEOUT_MS_MAX) };
  const { text, key, members, skipOffline } = activation;
  const sent = ringBody(text, key);
  const trials = await askAll(members, { ...sent, isTrial: true }, activation);
  const isSkipped = ({ outcome }: Answer): boolean =>
    !outcome.ok && outcome.error.kind === 'offline' && skipOffline;
  for (const trial of trials.filter(isSkipped)) tellFailure(trial, terminal, 'warning');
  const able = trials.filter((trial) => !isSkipped(trial));
  const unable = able.filter(({ outcome }) => !outcome.ok);
  if (unable.length > 0 || able.length === 0) {
    for (const trial of unable) tellFailure(trial, terminal, skipOffline ? 'error' : 'skippable');
    return end(activation, trials, terminal, nothingDone);
  }
  const revertAfterMs = Math.max(REVERT_MS_MIN, activation.timeoutMs * TIMEOUTS_TO_CONFIRM);
  const answers = await askAll(able, { ...sent, revertAfterMs }, activation);
  const failed = answers.filter(({ outcome }) => !outcome.ok);
  if (failed.length === 0) {
    const unconfirmed = await confirm(answers, activation);
    if (unconfirmed.length > 0)
      return end(activation, answers, terminal, notConfirmed(unconfirmed));
    const { nodes, tell } = await activation.sendToNodes();
    end({ ...activation, nodes }, answers.map(withoutNodes), terminal, null);
    return tell() === exitCode.success ? exitCode.success : exitCode.partly;
  }
  for (const answer of failed) tellFailure(answer, terminal, 'error');
  const left = await takeBack(answers, trials, activation);
  const now = answers.map((answer) => withActivity(answer, left));
  return end(activation, now, terminal, left.length === 0 ? nothingDone : stillNew(left));
}

/** Drops the local daemon's finding that the other nodes need the files, because they just got them. */
function withoutNodes(answer: Answer): Answer {
  const { outcome, isHere } = answer;
  if (!outcome.ok || isHere !== true) return answer;
  const findings = outcome.value.findings.filter(({ code }) => code !== 'config-of-other-nodes');
  return { ...answer, outcome: ok({ ...outcome.value, findings }) };
}

const nothingDone = problem(
  'sync-not-activated',
  'nothing was activated: all members keep their old configuration',
);

const stillNew = (members: readonly string[]): Problem =>
  problem(
    'sync-partly-activated',
    `${members.join(', ')} may have kept the new configuration, all others use the old one: repeat the command when all members are reachable`,
  );

/** Time until a member returns to the old files, in timeouts: activation, two confirmations, and a reserve. */
const TIMEOUTS_TO_CONFIRM = 4;
const CONFIRM_ATTEMPTS = 2;
/** Limits that members accept for the time until they return to the old files. */
const REVERT_MS_MIN = REVERT_AFTER_MS.minimum;
const TIMEOUT_MS_MAX = REVERT_AFTER_MS.maximum / TIMEOUTS_TO_CONFIRM;

const notConfirmed = (members: readonly string[]): Problem =>
  problem(
    'sync-not-confirmed',
    `no confirmation from ${members.join(', ')}: without it a member returns to the old configuration automatically. Repeat the command once all members are reachable`,
  );

/** Confirms the new files to all members; returns the members that may not have received it. */
async function confirm(
  answers: readonly Answer[],
  { key, timeoutMs }: Activation,
): Promise<readonly string[]> {
  const unconfirmed = await Promise.all(
    answers.map(async ({ member, peer, outcome }) => {
      if (!peer.ok || !outcome.ok) return [];
      const body = named(outcome.value.fingerprint, key);
      const question = { method: 'POST', path: '/config/confirm', body } as const;
      for (let attempt = 0; attempt < CONFIRM_ATTEMPTS; attempt += 1) {
        const told = await askApi(peer.value, {
          ...question,
          timeoutMs,
          answer: FingerprintDocument,
        });
        if (told.ok) return [];
      }
      return [member.address.text];
    }),
  );
  return unconfirmed.flat();
}

/** Identifies the files by their fingerprints. The key's is needed if only the key has changed. */
function named(fingerprint: string, key: KeyFile | null): ConfigRevert {
  const keyFingerprint = key === null ? null : fileFingerprint(key.bytes);
  return keyFingerprint === null ? { fingerprint } : { fingerprint, keyFingerprint };
}

function askAll(
  members: readonly ActivatedMember[],
  body: ConfigReload,
  { timeoutMs }: Activation,
): Promise<Answer[]> {
  const question = { method: 'POST', path: '/config/reload', body, timeoutMs } as const;
  return Promise.all(
    members.map(async (member) => {
      const { peer } = member;
      const outcome: Outcome = peer.ok
        ? await askApi(peer.value, { ...question, answer: ConfigReloaded })
        : err({ kind: 'offline', problems: [peer.error] });
      return { ...member, outcome };
    }),
  );
}

/**
 * Makes all members return to the old files, except those that refused the new ones. Returns the members
 * that may still use the new files.
 */
async function takeBack(
  answers: readonly Answer[],
  trials: readonly Answer[],
  { key, timeoutMs }: Activation,
): Promise<readonly string[]> {
  const [fingerprint = ''] = trials.flatMap(({ outcome }) =>
    outcome.ok ? [outcome.value.fingerprint] : [],
  );
  const changed = answers.filter(({ outcome }) => outcome.ok || outcome.error.kind !== 'refused');
  const body = named(fingerprint, key);
  const question = { method: 'POST', path: '/config/revert', body, timeoutMs } as const;
  const left = await Promise.all(
    changed.map(async ({ member, peer }) => {
      if (!peer.ok) return [];
      const done = await askApi(peer.value, { ...question, answer: ConfigReloaded });
      const isBack = done.ok || done.error.problems.some(({ code }) => code === NOT_IN_FORCE);
      return isBack ? [] : [member.address.text];
    }),
  );
  return left.flat();
}

/** Corrects an answer after `takeBack`: only members in `left` still use the new files. */
const withActivity = (answer: Answer, left: readonly string[]): Answer => {
  const { member, outcome } = answer;
  if (!outcome.ok) return answer;
  const isActive = left.includes(member.address.text);
  return { ...answer, outcome: ok({ ...outcome.value, isActive }) };
};

/** Code of a member that has never used the new files. */
const NOT_IN_FORCE = 'reload-nothing-to-revert';

function tellFailure(
  { member, outcome }: Answer,
  terminal: Terminal,
  as: 'error' | 'warning' | 'skippable',
): void {
  if (outcome.ok) return;
  const { kind, problems } = outcome.error;
  const address = member.address.text;
  const named = problems.map((found): Problem => {
    const message = found.message.includes(address)
      ? found.message
      : `${address}: ${found.message}`;
    if (as === 'warning') return warning(found.code, message);
    const isSkippable = as === 'skippable' && kind === 'offline';
    return { ...found, message, ...(isSkippable ? { override: '--skip-offline' } : {}) };
  });
  tellErrors(terminal, named);
}

/** Prints the result. `found`: the reason why the files are not active on all members; null: they are. */
function end(
  { isJson, nodes = [] }: Pick<Activation, 'isJson'> & Partial<Pick<SentToNodes, 'nodes'>>,
  answers: readonly Answer[],
  terminal: Terminal,
  found: Problem | null,
): ExitCode {
  if (isJson) {
    const members = answers.map(({ member, outcome }) => ({
      member: member.address.text,
      ...(outcome.ok ? outcome.value : { problems: outcome.error.problems }),
    }));
    const isActive = found === null;
    printJson(terminal, { isActive, members, ...(nodes.length === 0 ? {} : { nodes }) });
  }
  if (found !== null) {
    tellErrors(terminal, [found]);
    return found === nothingDone ? exitCode.failure : exitCode.partly;
  }
  for (const { member, outcome } of answers) {
    if (!outcome.ok) continue;
    if (!isJson) terminal.err(`${member.address.text}: ${reloadedText(outcome.value)}\n`);
    tellErrors(
      terminal,
      outcome.value.findings.map(({ code, message }) =>
        warning(receivedCode(code), `${member.address.text}: ${message}`),
      ),
    );
  }
  return exitCode.success;
}
