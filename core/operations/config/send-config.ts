/** Performs the steps that send booth.conf and the key to a host. */
import { REVERT_AFTER_MS } from '../../api/config-limits.ts';
import type { ConfigPushed, ConfigReloaded } from '../../api/documents.ts';
import { routes } from '../../api/routes.ts';
import { fileBytes } from '../../base/file-text.ts';
import { ok, problem, type Problem, type Result } from '../../base/problem.ts';
import type { ApiFailure } from '../../client/ask-api.ts';
import { sendToPcsd } from '../../client/ask-pcsd.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { fileFingerprint, type KeyFile } from '../../client/here/ring-files.ts';
import { awaitTool } from '../../host/system-tool.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import { memberAt, pollUntil, type OperationContext } from '../context.ts';
import { problemsAt, type ConfigAction, type ConfigChoices } from './plan-config.ts';
import type { ConfigState } from './plan-versions.ts';

export interface SentFiles {
  readonly text: string;
  /** null: the hosts keep their key. */
  readonly key: KeyFile | null;
}

export interface WantedConfig extends SentFiles, ConfigChoices {
  /** The addresses of the members that get the files. */
  readonly members: readonly string[];
  /** The other nodes of this host's cluster, which only store the files. */
  readonly nodes: readonly string[];
  /** The address of the member whose cluster the nodes belong to. */
  readonly self?: string;
  /** The state from which `text` was derived. The default is the booth.conf of this host. */
  readonly base?: ConfigState;
  /** The files are not those of this host, so pcs cannot send them. */
  readonly isDetached?: boolean;
}

/** The answers by host. The output of the commands is derived from them. */
export interface ConfigAnswers {
  readonly activated: Map<string, Result<ConfigReloaded, ApiFailure>>;
  readonly copied: Map<string, Result<ConfigPushed, ApiFailure>>;
}

/** Long, because the daemon asks its cluster about every new ticket. pcs waits as long. */
export const RELOAD_MS = 60_000;
const PCS_MS = 120_000;
/** The time until a member reverts, in timeouts: the activation, two confirmations, and a reserve. */
const TIMEOUTS_TO_CONFIRM = 4;

export interface ConfigSender extends ConfigAnswers {
  readonly trial: (host: string) => Promise<Result<ConfigReloaded, ApiFailure>>;
  readonly perform: (action: ConfigAction) => Promise<readonly Problem[]>;
}

interface Sending extends ConfigAnswers, SentFiles {
  readonly context: OperationContext;
  readonly fingerprint: string;
  readonly timeoutMs: number;
}

export function configSender(context: OperationContext, { text, key }: SentFiles): ConfigSender {
  const longestMs = REVERT_AFTER_MS.maximum / TIMEOUTS_TO_CONFIRM;
  const timeoutMs = Math.min(context.requestTimeoutMs ?? RELOAD_MS, longestMs);
  const answers: ConfigAnswers = { activated: new Map(), copied: new Map() };
  const fingerprint = configFingerprint(fileBytes(text));
  const sending = { ...answers, context, text, key, fingerprint, timeoutMs };
  const body = { ...bodyOf(sending), isTrial: true };
  return {
    ...answers,
    trial: (host) => memberAt(context, host).request(routes.reloadConfig, { body, timeoutMs }),
    perform: (action) => perform(action, sending),
  };
}

const bodyOf = ({ text, key }: SentFiles) =>
  key === null
    ? { text }
    : { text, key: { name: key.name, data: Buffer.from(key.bytes).toString('base64') } };

const failuresOf = (host: string, answer: Result<unknown, ApiFailure>): readonly Problem[] =>
  answer.ok ? [] : problemsAt(host, { ...answer.error, kind: 'refused' }, false);

async function perform(action: ConfigAction, sending: Sending): Promise<readonly Problem[]> {
  if (action.kind === 'copy-by-pcs') return copyByPcs(action.nodes, sending);
  const { kind, host, ...expectation } = action;
  if (kind === 'confirm') return confirm(host, sending);
  if (kind === 'revert') return revert(host, sending);
  const { context, timeoutMs, key, text } = sending;
  const member = memberAt(context, host);
  const body = { ...bodyOf(sending), ...expectation };
  if (kind !== 'copy') {
    const revertAfterMs = Math.max(REVERT_AFTER_MS.minimum, timeoutMs * TIMEOUTS_TO_CONFIRM);
    const input = { body: kind === 'activate' ? { ...body, revertAfterMs } : body, timeoutMs };
    const answer = await member.request(routes.reloadConfig, input);
    sending.activated.set(host, answer);
    return failuresOf(host, answer);
  }
  const peer = await member.peer();
  const ring = configNameOf(context.here().configPath);
  const answer =
    peer.ok && peer.value.kind === 'remote' && peer.value.isPcsd
      ? await sendToPcsd(peer.value, ring, { config: fileBytes(text), key }, timeoutMs).then(
          (sent) => (sent.ok ? ok(copiedByPcs(sending)) : sent),
        )
      : await member.request(routes.pushConfig, { body, timeoutMs });
  sending.copied.set(host, answer);
  return failuresOf(host, answer);
}

/** Neither pcs nor pcsd says more than that it has succeeded. */
const copiedByPcs = ({ fingerprint }: Sending): ConfigPushed => ({
  fingerprint,
  isChanged: true,
  isActive: false,
  backup: null,
  findings: [],
});

/** After a failure, the nodes keep the answer of the survey: that geo does not trust them. */
async function copyByPcs(nodes: readonly string[], sending: Sending): Promise<readonly Problem[]> {
  const { context, copied } = sending;
  const args = ['booth', 'sync', '--name', configNameOf(context.here().configPath)];
  const { code, isInstalled, said } = await awaitTool('pcs', args, { timeoutMs: PCS_MS });
  if (code === 0) for (const node of nodes) copied.set(node, ok(copiedByPcs(sending)));
  else if (isInstalled) context.inform(`"pcs booth sync" has failed: ${said}`);
  return [];
}

/** The fingerprint of the key identifies a change of the key alone. */
function namingInput({ fingerprint, key, timeoutMs }: Sending) {
  const keyFingerprint = key === null ? null : fileFingerprint(key.bytes);
  return {
    body: { fingerprint, ...(keyFingerprint === null ? {} : { keyFingerprint }) },
    timeoutMs,
  };
}

async function confirm(host: string, sending: Sending): Promise<readonly Problem[]> {
  const send = () =>
    memberAt(sending.context, host).request(routes.confirmConfig, namingInput(sending));
  if ((await send()).ok || (await send()).ok) return [];
  const message = `no confirmation from ${host}: without it a member returns to the old configuration automatically. Repeat the command once all members are reachable`;
  return [problem('sync-not-confirmed', message)];
}

async function revert(host: string, sending: Sending): Promise<readonly Problem[]> {
  const before = sending.activated.get(host);
  if (before?.ok === false && before.error.kind === 'refused') return [];
  const member = memberAt(sending.context, host);
  let failures: readonly Problem[] = [];
  // A site cannot drop a ticket that it has just added until its cluster has stored that ticket.
  const limit = { limitMs: REQUEST_MS, signal: new AbortController().signal };
  await pollUntil(sending.context, limit, async () => {
    failures = failuresOf(host, await member.request(routes.revertConfig, namingInput(sending)));
    return failures.every(({ code }) => code !== 'reload-ticket-in-use');
  });
  // A member that has activated the files has nothing to revert only if another command has built on them.
  const isUnchanged =
    !before?.ok && failures.some(({ code }) => code === 'reload-nothing-to-revert');
  return isUnchanged ? [] : failures;
}
