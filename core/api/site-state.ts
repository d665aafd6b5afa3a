/**
 * What the nodes of a Pacemaker site share, so that the site stays the same for its clients when the daemon moves.
 */
import { createHash, X509Certificate } from 'node:crypto';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { RunElsewhere } from './documents.ts';
import { StoredTokens, TOKENS_MAX } from './stored-tokens.ts';

const textOrNull = Type.Union([Type.String(), Type.Null()]);

export const SiteState = Type.Object({
  version: Type.Literal(1),
  /** Private key and certificate for HTTPS. The higher revision replaces the lower one. */
  certificate: Type.Object({ revision: Type.Integer(), pem: textOrNull }),
  /** A caller that presents it to the daemon is root on a node of the site. */
  secret: textOrNull,
  /** Signs the requests of keepers. Absent: the site is from a release before 0.9.0, and has not been secured since. */
  siteKey: Type.Optional(Type.String()),
  tokens: StoredTokens,
  /** Ids of deleted tokens, so that no node brings them back. */
  deleted: Type.Array(Type.String()),
  /** What a daemon leaves to the next one, by name: unfinished moves and drills, removals, and the fingerprints of its keys. */
  work: Type.Record(Type.String(), Type.String()),
  /** The nodes that have run the daemon, oldest first. */
  runs: Type.Array(Type.Object({ node: Type.String(), sinceEpochMs: Type.Number() })),
});
export type SiteState = Static<typeof SiteState>;

export const emptySiteState: SiteState = {
  version: 1,
  certificate: { revision: -1, pem: null },
  secret: null,
  tokens: [],
  deleted: [],
  work: {},
  runs: [],
};

/** The fingerprint of the site's certificate; null: it shares none. */
export const siteFingerprint = ({ certificate: { pem } }: SiteState): string | null =>
  pem === null ? null : createHash('sha256').update(new X509Certificate(pem).raw).digest('hex');

const DELETED_MAX = 1000;

/**
 * Combines the state of this node with the stored one. Nodes may do this in any order, and an old copy of the CIB undoes
 * nothing. `work` and `runs` are those of `stored`: only the daemon changes them.
 */
export function mergeSiteStates(own: SiteState, stored: SiteState): SiteState {
  const deleted = new Set([...stored.deleted, ...own.deleted]);
  const tokens = new Map(stored.tokens.map((token) => [token.id, token]));
  // A token can lose rights, but never gain any.
  for (const token of own.tokens)
    if (
      token.isUsed === true ||
      token.rights.length < (tokens.get(token.id)?.rights.length ?? Infinity)
    )
      tokens.set(token.id, token);
  const isNewer = own.certificate.revision > stored.certificate.revision;
  return {
    ...stored,
    certificate: isNewer ? own.certificate : stored.certificate,
    // A site gets a new secret with its key, because earlier copies of the CIB were sealed with the ring's key.
    ...(stored.siteKey === undefined && own.siteKey !== undefined
      ? { secret: own.secret, siteKey: own.siteKey }
      : { secret: stored.secret ?? own.secret }),
    tokens: [...tokens.values()].filter(({ id }) => !deleted.has(id)).slice(0, TOKENS_MAX),
    deleted: [...deleted].slice(-DELETED_MAX),
  };
}

/** The finished runs of the daemon on nodes other than this one. */
export const runsElsewhere = ({ runs }: SiteState, here: string): readonly RunElsewhere[] =>
  runs.flatMap(({ node, sinceEpochMs: fromEpochMs }, index) => {
    const untilEpochMs = runs[index + 1]?.sinceEpochMs;
    return node === here || untilEpochMs === undefined ? [] : [{ node, fromEpochMs, untilEpochMs }];
  });
