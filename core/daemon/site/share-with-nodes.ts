/**
 * Keeps certificate, tokens, moves and drills of this node in step with the other nodes of its Pacemaker site: at the
 * start, after each change, and regularly, because other nodes and pushed configurations change the CIB too.
 */
import type { SiteState } from '../../api/site-state.ts';
import { problem, type Problem, err, type Result, warning } from '../../base/problem.ts';
import { errnoText } from '../../host/errno.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import type { TokenStore } from '../http/token-store.ts';
import { mergeFiles, type FileMerge } from './merge-files.ts';

export interface SharingOptions extends Pick<
  FileMerge,
  'stateDir' | 'ring' | 'daemonNode' | 'acceptedKeys'
> {
  /** The ring's key at this moment. A failure means that this host has no usable ring yet. */
  readonly key: () => Promise<Result<AuthKey | null, Problem>>;
  readonly onFinding: (found: Problem) => void;
  /** The occasion of the first merge. */
  readonly first: FileMerge['occasion'];
}

export interface Sharing {
  /** Resolves when the cluster has the files of this node, or when the failure is logged. It is retried later. */
  readonly share: () => Promise<void>;
  /** Gives the site a key of its own, unless it has one. False: the cluster has not stored it yet. */
  readonly createSiteKey: () => Promise<boolean>;
  /** Includes the tokens from now on. The returned store resolves a change only after it has been shared. */
  readonly withTokens: (tokens: TokenStore) => TokenStore;
  /** The state after the last successful merge; null: there has been none. */
  readonly state: () => SiteState | null;
  readonly close: () => Promise<void>;
}

const POLL_MS = 10_000;

/** Resolves after the first merge. */
export async function shareWithNodes(options: SharingOptions): Promise<Sharing> {
  let tokens: TokenStore | null = null;
  let state: SiteState | null = null;
  let logged = '';
  let last = Promise.resolve();
  let waiting: Promise<void> | null = null;
  const mergeOnce = async (occasion: FileMerge['occasion']): Promise<void> => {
    const key = await options.key();
    if (!key.ok) return;
    const merged = await mergeFiles({ ...options, key: key.value, tokens, occasion }).catch(failed);
    if (merged.ok) state = merged.value;
    // A cluster without cibadmin has no way to share anything, which the daemon has logged already.
    const reason = merged.ok || merged.error.cause === 'ENOENT' ? '' : merged.error.message;
    if (reason !== '' && reason !== logged) options.onFinding(notShared(reason, occasion));
    logged = reason;
  };
  // Requests that arrive during a merge are served together by the next one.
  const merge = (occasion: FileMerge['occasion']): Promise<void> => {
    waiting ??= last.then(() => {
      waiting = null;
      return mergeOnce(occasion);
    });
    last = waiting;
    return last;
  };
  await merge(options.first);
  const timer = setInterval(() => void merge('poll'), POLL_MS).unref();
  const share = (): Promise<void> => merge('change');
  return {
    share,
    createSiteKey: async () => {
      await (last = last.then(() => mergeOnce('close')));
      return logged === '' && state?.siteKey !== undefined;
    },
    withTokens: (store) => {
      tokens = store;
      return sharedStore(store, share);
    },
    state: () => state,
    close: () => {
      clearInterval(timer);
      return last;
    },
  };
}

function sharedStore(store: TokenStore, share: () => Promise<void>): TokenStore {
  const shared = async <T>(change: Promise<T>): Promise<T> => {
    const outcome = await change;
    await share();
    return outcome;
  };
  return {
    ...store,
    make: (wanted) => shared(store.make(wanted)),
    remove: (id) => shared(store.remove(id)),
    useUp: (id) => shared(store.useUp(id)),
    withdraw: (id) => shared(store.withdraw(id)),
    withdrawAll: (ids) => shared(store.withdrawAll(ids)),
    restrict: (member) => shared(store.restrict(member)),
  };
}

const failed = (thrown: unknown): Result<never, Problem> =>
  err(problem('site-not-shared', errnoText(thrown)));

/** Only a daemon that starts takes over the work of another node. */
const notShared = (reason: string, occasion: FileMerge['occasion']): Problem =>
  warning(
    'site-not-shared',
    occasion === 'takeover'
      ? `cannot take over the state of this site from the node that last ran the daemon: ${reason}; trying again every 10 s for the certificate and the tokens, but you must repeat any planned drill or unfinished move`
      : `the other nodes of this site may lack its newest certificate, tokens, moves and drills: ${reason}; trying again every 10 s`,
  );
