/** The operation that copies booth.conf and the key from another host. Only a token with the right `key` gets the key. */
import { existsSync } from 'node:fs';
import type { ConfigDocument } from '../../api/documents.ts';
import { routes } from '../../api/routes.ts';
import { fileBytes, fileText } from '../../base/file-text.ts';
import {
  err,
  ok,
  problem,
  unlessForced,
  warning,
  type Problem,
  type Result,
} from '../../base/problem.ts';
import type { ApiFailure } from '../../client/ask-api.ts';
import { pcsdConfig } from '../../client/ask-pcsd.ts';
import { readAuthFile, readConfigFile } from '../../client/here/config-file.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { fileFingerprint, replaceRing, type KeyFile } from '../../client/here/ring-files.ts';
import type { MemberHandle } from '../../client/member-handle.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import { memberAt, type OperationContext } from '../context.ts';
import type { Operation } from '../runner.ts';
import { replacementOf } from './config-operation.ts';
import { lostChange, type ConfigState } from './plan-versions.ts';
import { RELOAD_MS } from './send-config.ts';
import { ownConfig, surveyConfig } from './survey-config.ts';

export interface FetchedConfig extends ConfigDocument {
  /** null: the configuration names no key, or the key was not asked for, or the token may not read it. */
  readonly key: KeyFile | null;
}

/** The host may run geobooth or pcsd. The file is not checked. */
export async function fetchConfig(
  context: OperationContext,
  host: MemberHandle,
  isWithKey: boolean,
): Promise<Result<FetchedConfig, ApiFailure>> {
  const timeoutMs = context.requestTimeoutMs ?? RELOAD_MS;
  const peer = await host.peer();
  if (peer.ok && peer.value.kind === 'remote' && peer.value.isPcsd) {
    const name = configNameOf(context.here().configPath);
    const files = await pcsdConfig(peer.value, name, timeoutMs);
    if (!files.ok) return files;
    const { config, key } = files.value;
    return ok({ name, fingerprint: configFingerprint(config), text: fileText(config), key });
  }
  const config = await host.request(routes.config, { timeoutMs });
  if (!config.ok) return config;
  if (!isWithKey) return ok({ ...config.value, key: null });
  const key = await host.request(routes.key, { timeoutMs });
  if (!key.ok && key.error.problems.every(({ code }) => code !== 'api-denied')) return key;
  const { name, data } = key.ok ? key.value : { name: null, data: null };
  const isSent = name !== null && data !== null;
  return ok({ ...config.value, key: isSent ? { name, bytes: Buffer.from(data, 'base64') } : null });
}

interface PullSurvey {
  readonly fetched: FetchedConfig;
  /** null: unknown. */
  readonly theirs: ConfigState | null;
  readonly own: ConfigState;
}

export interface PullOperation extends Operation<PullSurvey, FetchedConfig> {
  /** null: nothing was stored. */
  readonly stored: () => { readonly isChanged: boolean; readonly key: KeyFile | null } | null;
}

export function pullOperation(
  context: OperationContext,
  node: string,
  isForced: boolean,
): PullOperation {
  let stored: ReturnType<PullOperation['stored']> = null;
  const { configPath } = context.here();
  return {
    name: 'pull',
    // A change of members may ask for this command while it holds the lock.
    needsNoLock: true,
    stored: () => stored,
    survey: async () => {
      const fetched = await fetchConfig(context, memberAt(context, node), true);
      if (!fetched.ok) return err(fetched.error.problems);
      const theirs = await surveyConfig(context, node);
      if (!theirs.ok) return err(theirs.error.problems);
      const own = ownConfig(context.here(), null);
      return ok({ fetched: fetched.value, theirs: theirs.value, own });
    },
    plan: ({ fetched, theirs, own }) => {
      const lost = theirs && lostChange(own, replacementOf(fetched, theirs), []);
      const message = `booth.conf or the key of ${node} is older than that of this host, and would undo: ${String(lost)}. To send the newer files to all members, run here: geo booth sync --activate`;
      return {
        steps: [{ what: `copy booth.conf from ${node}`, member: null, action: fetched }],
        problems:
          lost === null || isForced ? [] : [unlessForced(problem('config-older', message), false)],
      };
    },
    perform: async (fetched) => {
      const { text, key } = fetched;
      const replaced = await replaceRing(configPath, { config: fileBytes(text), key });
      if (!replaced.ok) return replaced.error;
      stored = { isChanged: replaced.value.isChanged, key };
      const doubts = key === null ? await keyDoubts(configPath, node, fetched) : [];
      return [...replaced.value.findings, ...doubts];
    },
  };
}

/** Warns if the key of this host is missing or differs. */
async function keyDoubts(
  path: string,
  node: string,
  { keyFingerprint: theirs = null }: ConfigDocument,
): Promise<readonly Problem[]> {
  const authFile = (await readConfigFile(path)).config?.authFile ?? null;
  if (authFile === null) return [];
  const remedy = `copy the file from ${node}, or pull again with a token that has the right "key"`;
  if (!existsSync(authFile)) {
    const message = `the key ${authFile} is missing, and ${node} did not send it: ${remedy}`;
    return [warning('authfile-missing', message)];
  }
  const file = await readAuthFile(authFile);
  const ours = file.ok ? fileFingerprint(file.value) : null;
  if (theirs === null || ours === null || ours === theirs) return [];
  const message = `the key ${authFile} differs from the key on ${node}, and members with different keys ignore each other: ${remedy}`;
  return [warning('authfile-differs', message)];
}
