/** Asks hosts which booth.conf and key they have, and which they had before. */
import { routes } from '../../api/routes.ts';
import { fileText } from '../../base/file-text.ts';
import { ok, type Result } from '../../base/problem.ts';
import type { ApiFailure } from '../../client/ask-api.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { readConfigHistory } from '../../client/here/config-revision.ts';
import type { Here } from '../../client/here/here.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { memberAt, type OperationContext } from '../context.ts';
import type { ConfigState } from './plan-versions.ts';

/** The value null: the host cannot be compared, because it runs pcsd, or the token lacks the right `read`. */
export type SurveyedConfig = Result<ConfigState | null, ApiFailure>;

export async function surveyConfig(
  context: OperationContext,
  host: string,
): Promise<SurveyedConfig> {
  const member = memberAt(context, host);
  const peer = await member.peer();
  if (peer.ok && peer.value.kind === 'remote' && peer.value.isPcsd) return ok(null);
  const input = { timeoutMs: context.requestTimeoutMs ?? REQUEST_MS };
  const [prints, config] = await Promise.all([
    member.request(routes.fingerprint, input),
    member.request(routes.config, input),
  ]);
  if (!prints.ok)
    return prints.error.problems.some(({ code }) => code === 'api-denied') ? ok(null) : prints;
  const { file, running, history } = prints.value;
  if (!config.ok && file !== null) return config;
  const { fingerprint = null, text = '', revision, keyFingerprint } = config.ok ? config.value : {};
  // Older releases number a file that they have not loaded one higher than the active one.
  const versions =
    running === null || revision === undefined
      ? []
      : [{ fingerprint: running, revision: revision - Number(running !== fingerprint) }];
  return ok({
    ...(history ?? { versions, keys: [] }),
    file: fingerprint,
    running,
    text,
    key: keyFingerprint ?? null,
    checksExpected: history !== undefined,
  });
}

/** The files of this host. `site`: the state of the daemon of this member, which may run on another node. */
export function ownConfig({ bytes, stateDir }: Here, site: ConfigState | null): ConfigState {
  const file = bytes.ok ? configFingerprint(bytes.value) : null;
  const stored = readConfigHistory(stateDir);
  // The daemon of an older release reports less than it has stored.
  const isStored =
    site?.checksExpected !== true && site?.running === stored.versions[0]?.fingerprint;
  const { versions, keys } = site === null || site.running === null || isStored ? stored : site;
  // A passive node may have missed the latest versions of its site.
  const missed = site?.file === file ? 0 : versions.findIndex((one) => one.fingerprint === file);
  return {
    versions: site === null ? versions : versions.slice(Math.max(0, missed)),
    keys,
    file,
    running: null,
    text: bytes.ok ? fileText(bytes.value) : '',
    key: keys[0] ?? null,
    checksExpected: false,
  };
}
