/** Merges the files of this node once with the state that its Pacemaker site keeps in the CIB. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm, rename } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { emptySiteState, mergeSiteStates, type SiteState } from '../../api/site-state.ts';
import { SECRET_BYTES } from '../../api/token.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import {
  readNodeCopy,
  readStateInCib,
  writeNodeCopy,
  writeStateToCib,
  type NodeCopy,
} from '../../client/here/site-state-store.ts';
import { newSiteKey, writeSiteKey } from '../../client/here/site-key.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoCode } from '../../host/errno.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import { identityPath, nodeIdentityPath } from '../http/load-certificate.ts';
import type { TokenStore } from '../http/token-store.ts';
import { statePath } from '../../host/state-files.ts';
import { loadText } from '../../host/owned-files.ts';

export interface FileMerge {
  readonly stateDir: string;
  readonly ring: string;
  readonly key: AuthKey | null;
  /** The name of this node if the daemon runs here; null: `geo host serve` does. */
  readonly daemonNode: string | null;
  /** The fingerprints of the ring's keys that the daemon accepts now. */
  readonly acceptedKeys?: () => readonly string[];
  /** null: they are not loaded yet. */
  readonly tokens: TokenStore | null;
  /**
   * `restart`, `takeover`: the daemon starts and has not read its unfinished work yet; it last ran on this node, or did
   * not. `change`: this node has changed something. `close`: the site is to get a key of its own.
   */
  readonly occasion: 'restart' | 'takeover' | 'change' | 'close' | 'poll';
}

const WORK_FILES = ['moves.json', 'drills.json'] as const;
/** Unlike unfinished work, the file of this node is better than none. */
const REMOVALS_FILE = 'removed-members.json';
const ACCEPTED_KEYS = 'accepted-keys';
const RUNS_MAX = 50;

/** Resolves with the merged state. Rejects if a file cannot be read or written. */
export async function mergeFiles(merge: FileMerge): Promise<Result<SiteState, Problem>> {
  const { ring, key, daemonNode, occasion } = merge;
  // They may be long finished or cancelled, so they must be gone even if the cluster does not answer.
  if (occasion === 'takeover')
    for (const name of WORK_FILES) await rm(statePath(merge.stateDir, name), { force: true });
  const found = await readStateInCib(ring, key);
  if (!found.ok) return found;
  const opened = typeof found.value === 'string' ? null : found.value;
  const merged = await mergeWith(opened?.state ?? null, merge, found.value === 'none');
  if (!merged.ok) return merged;
  const shared = key === null ? withoutSecrets(merged.value) : merged.value;
  // While the key is being changed, nodes with different keys must not overwrite each other again and again.
  const isWaiting = found.value === 'other-key' && daemonNode === null && occasion === 'poll';
  // Pacemaker limits the time of a start, and the next merge follows at once.
  if (
    isStart(merge) ||
    isWaiting ||
    isDeepStrictEqual(opened, { state: shared, isOutdated: false })
  )
    return merged;
  const written = await writeStateToCib(ring, key, shared);
  return written.ok ? merged : written;
}

/** Brings the files of this node up to date. `inCib` null: the CIB has no state that this node can read. */
async function mergeWith(
  inCib: SiteState | null,
  merge: FileMerge,
  isCibEmpty: boolean,
): Promise<Result<SiteState, Problem>> {
  const { stateDir, daemonNode, tokens } = merge;
  const copy = readNodeCopy(stateDir);
  const last = copy ?? { state: emptySiteState, tokenIds: [] };
  const stored = inCib ?? last.state;
  const isFirstRun = merge.occasion === 'restart' && stored.runs.length === 0;
  if (isFirstRun) await restoreOwnCertificate(stateDir);
  const pem = await textOf(identityPath(stateDir));
  const work = daemonNode === null ? {} : await workOf(daemonNode, inCib, merge);
  // Nothing may be awaited between reading and replacing the tokens, or a new one could be lost.
  const own = {
    ...last.state,
    ...secretsOf(pem, last.state, isFirstRun ? stored : null),
    ...firstKeyOf(last.state, merge, isCibEmpty && copy === null),
    ...tokensOf(tokens, last),
  };
  const state = { ...mergeSiteStates(own, stored), ...work };
  const isSame = tokens === null || isDeepStrictEqual(state.tokens, tokens.list());
  const replaced = isSame ? ok(null) : await tokens.replaceAll(state.tokens);
  if (!replaced.ok) return replaced;
  await storeSecrets(stateDir, state, { own: pem, last: last.state.certificate.pem });
  const next = {
    state,
    tokenIds: tokens === null ? last.tokenIds : state.tokens.map(({ id }) => id),
  };
  if (!isDeepStrictEqual(next, copy)) await writeNodeCopy(stateDir, next);
  return ok(state);
}

/** A new site has its key from the start. */
const firstKeyOf = (
  { siteKey }: SiteState,
  { key, occasion }: FileMerge,
  isNew: boolean,
): Partial<Pick<SiteState, 'secret' | 'siteKey'>> =>
  siteKey === undefined && key !== null && (isNew || occasion === 'close')
    ? { secret: newSecret(), siteKey: newSiteKey() }
    : {};

const newSecret = (): string => randomBytes(SECRET_BYTES).toString('base64url');

async function storeSecrets(
  stateDir: string,
  { certificate: { pem }, siteKey }: SiteState,
  { own, last }: Readonly<Record<'own' | 'last', string | null>>,
): Promise<void> {
  if (siteKey !== undefined) await writeSiteKey(stateDir, siteKey);
  // A file that was deleted is not restored: the operator wants the next start to make a new one.
  if (pem !== null && pem !== own && pem !== last) await adoptCertificate(stateDir, pem, own);
}

const isStart = ({ occasion }: FileMerge): boolean =>
  occasion === 'restart' || occasion === 'takeover';

const withoutSecrets = ({ siteKey: _, ...state }: SiteState): SiteState => ({
  ...state,
  certificate: emptySiteState.certificate,
  secret: null,
});

/** After an upgrade, `geo host serve` may have shared the certificate of a passive node first. */
async function restoreOwnCertificate(stateDir: string): Promise<void> {
  const kept = nodeIdentityPath(stateDir);
  if (existsSync(kept)) await rename(kept, identityPath(stateDir));
}

/**
 * A certificate that has changed since the last merge was replaced on purpose. `outranked`: the state of a site whose
 * daemon has never shared anything, but has run here before, so that its clients trust the certificate of this node.
 */
function secretsOf(
  pem: string | null,
  { certificate: last, secret }: SiteState,
  outranked: SiteState | null,
): Pick<SiteState, 'certificate' | 'secret'> {
  // A node that shares for the first time does so with revision 0, perhaps at this very moment.
  const revision =
    1 + Math.max(last.revision, outranked === null ? -1 : 0, outranked?.certificate.revision ?? -1);
  const isNew = pem !== null && (pem !== last.pem || outranked !== null);
  return {
    certificate: isNew ? { revision, pem } : last,
    secret: secret ?? newSecret(),
  };
}

function tokensOf(
  store: TokenStore | null,
  { state, tokenIds }: NodeCopy,
): Partial<Pick<SiteState, 'tokens' | 'deleted'>> {
  if (store === null) return {};
  const tokens = store.list().map((token) => ({ ...token, rights: [...token.rights] }));
  const gone = tokenIds.filter((id) => tokens.every((token) => token.id !== id));
  return { tokens, deleted: [...state.deleted, ...gone] };
}

/** A daemon that starts takes over what the last one has left on another node. From then on its own files count. */
async function workOf(
  node: string,
  inCib: SiteState | null,
  merge: FileMerge,
): Promise<Pick<SiteState, 'work' | 'runs'>> {
  const { stateDir, occasion } = merge;
  const previous = occasion === 'takeover' ? inCib : null;
  const keys =
    occasion === 'takeover' ? previous?.work[ACCEPTED_KEYS] : merge.acceptedKeys?.().join(' ');
  const work: Record<string, string> = keys === undefined ? {} : { [ACCEPTED_KEYS]: keys };
  for (const name of [...WORK_FILES, REMOVALS_FILE] as const) {
    const left = previous?.work[name];
    if (left !== undefined) await writeFileAtomic(statePath(stateDir, name), left, 0o600);
    const text = await textOf(statePath(stateDir, name));
    if (text !== null) work[name] = text;
  }
  // Later, an old copy of the CIB must not shorten the list.
  const known = previous ?? readNodeCopy(stateDir)?.state;
  const runs = known?.runs ?? [];
  const run = runs.at(-1)?.node === node ? [] : [{ node, sinceEpochMs: Date.now() }];
  return { work, runs: [...runs, ...run].slice(-RUNS_MAX) };
}

/** Whether the last daemon of the site had stopped accepting that key. Ask right after the merge of a takeover. */
export const wasKeyEnded = ({ work }: SiteState, fingerprint: string): boolean =>
  work[ACCEPTED_KEYS]?.split(' ').includes(fingerprint) === false;

/** Other hosts may trust this node under its own name, so `geo host serve` keeps the certificate that it had. */
async function adoptCertificate(stateDir: string, site: string, own: string | null): Promise<void> {
  const kept = nodeIdentityPath(stateDir);
  if (own !== null && !existsSync(kept)) await writeFileAtomic(kept, own, 0o600);
  await writeFileAtomic(identityPath(stateDir), site, 0o600);
}

async function textOf(path: string): Promise<string | null> {
  try {
    return await loadText(path);
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    throw thrown;
  }
}
