/** Ends the tokens of members that have left booth.conf, here or at another site while this member was away. */
import {
  bookAfter,
  emptyBook,
  hasEnded,
  RemovalBook,
  removalOf,
  strangersIn,
  withRemovals,
  type Membership,
} from '../../api/removals.ts';
import type { Removal } from '../../api/security-routes.ts';
import { isWithdrawn, withoutTokensOf, type TokenRecord } from '../../api/token.ts';
import { accessEvent, type Requester } from '../../base/access-event.ts';
import { ok, type Problem, type Result } from '../../base/problem.ts';
import { keptValue } from '../../host/kept-value.ts';
import { statePath } from '../../host/state-files.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { TokenStore } from './token-store.ts';

export interface SiteToAsk {
  readonly address: string;
  /** How long a request waits for its answer. */
  readonly limitMs: number;
}

export interface RingOfHost {
  /** null: no daemon runs, so only other sites know the members in force. */
  readonly membership: () => Membership | null;
  /** The change can still be rolled back, so the tokens are only refused. */
  readonly isChanging: () => boolean;
  /** The sites that may know of a removal which this host has missed. */
  readonly sitesToAsk: () => Promise<readonly SiteToAsk[]>;
  /** That site has the same booth.conf now. This is much cheaper to find out than its removals. */
  readonly agreesWith: (site: string) => Promise<boolean>;
}

export interface Removals {
  /** The store without the tokens that have ended. */
  readonly tokens: TokenStore;
  readonly book: () => RemovalBook;
  /** Takes note of the members in force, and deletes the tokens that have ended. Never rejects. */
  readonly follow: () => Promise<void>;
  /** Resolves when `sitesToAsk` have answered, or have had their time. `except`: the member whose token is in question. */
  readonly askSites: (except: string | null) => Promise<void>;
  /** Treats these hosts as removed now, unless they are members. */
  readonly withdraw: (
    strangers: readonly string[],
    requester: Requester,
  ) => Promise<Result<null, Problem>>;
}

interface RemovalsOptions {
  readonly stateDir: string;
  readonly store: TokenStore;
  readonly ring: RingOfHost;
  readonly log: Log;
  readonly epochMs: () => number;
  readonly onFinding: (found: Problem) => void;
  /** Empty: the site does not answer, or this host has no token for it. */
  readonly removalsAt: (site: SiteToAsk) => Promise<readonly Removal[]>;
}

const ASK_AGAIN_MS = 10_000;

export function openRemovals(options: RemovalsOptions): Removals {
  const { store, ring, epochMs } = options;
  const kept = keptValue(
    statePath(options.stateDir, 'removed-members.json'),
    RemovalBook,
    emptyBook,
  );
  let seen: Membership | null = null;
  const book = (): RemovalBook => {
    const now = ring.membership();
    if (now !== null && now !== seen) kept.set(bookAfter(kept.get(), now, store.list(), epochMs()));
    seen = now;
    return kept.get();
  };
  const tokens = withoutEnded(store, book);
  const learn = (news: readonly Removal[], by: Requester): Promise<Result<null, Problem>> => {
    kept.set(withRemovals(book(), news));
    return deleteEnded(options, book(), by);
  };
  const note = async (news: readonly Removal[], by: Requester): Promise<void> => {
    const deleted = await learn(news, by);
    if (!deleted.ok) options.onFinding(deleted.error);
  };
  const asked = new Map<string, { readonly atMs: number; readonly done: Promise<void> }>();
  const ask = (site: SiteToAsk): Promise<void> => {
    const [{ address }, atMs] = [site, performance.now()];
    const last = asked.get(address);
    if (last !== undefined && atMs - last.atMs < ASK_AGAIN_MS) return last.done;
    const by = { credential: 'the certificate of that site', address };
    // The tokens are refused at once, so nobody needs to wait for the disk or the cluster.
    const done = ring
      .agreesWith(address)
      .catch(() => false)
      .then(async (agrees) => (agrees ? [] : options.removalsAt(site)))
      .then((news) => void (news.length > 0 && note(news, by)));
    asked.set(address, { atMs, done });
    return done;
  };
  return {
    tokens,
    book,
    follow: async () => {
      if (book().removed.length > 0 && !ring.isChanging()) await note([], OWN_CONFIG);
    },
    askSites: async (except) => {
      const sites = await ring.sitesToAsk();
      await Promise.all(sites.filter(({ address }) => address !== except).map(ask));
    },
    withdraw: (named, requester) => {
      const found = strangersIn(tokens.list(), book()).filter((one) => named.includes(one));
      return learn(
        found.map((address) => removalOf(address, book(), store.list(), epochMs())),
        requester,
      );
    },
  };
}

const OWN_CONFIG: Requester = { credential: 'the active booth.conf', address: 'this host' };

function withoutEnded(store: TokenStore, book: () => RemovalBook): TokenStore {
  const isEnded = (token: TokenRecord): boolean => hasEnded(token, book());
  return {
    ...store,
    find: (presented) => {
      const found = store.find(presented);
      return found === null || isEnded(found) ? null : found;
    },
    list: () => withoutTokensOf(store.list(), isEnded),
  };
}

async function deleteEnded(
  { store, log }: RemovalsOptions,
  book: RemovalBook,
  by: Requester,
): Promise<Result<null, Problem>> {
  const ended = store.list().filter((token) => !isWithdrawn(token) && hasEnded(token, book));
  if (ended.length === 0) return ok(null);
  for (const member of new Set(ended.map(({ user }) => user))) {
    const text = `withdrew the tokens of ${member}, which is no longer a member`;
    log.write(accessEvent('member-withdrawn', text, by, { member }));
  }
  return store.withdrawAll(ended.map(({ id }) => id));
}
