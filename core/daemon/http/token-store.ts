/** Stores the tokens of this member in one file of the state directory that only its owner can read. */
import { randomBytes } from 'node:crypto';
import * as Type from 'typebox';
import { Check } from 'typebox/schema';
import { voterRights } from '../../api/caller-rights.ts';
import {
  digestOf,
  findToken,
  ID_BYTES,
  isOver,
  isWithdrawn,
  matchToken,
  SECRET_BYTES,
  withoutTokensOf,
  type Credential,
  type TokenRecord,
} from '../../api/token.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { StoredTokens, TOKENS_MAX } from '../../api/stored-tokens.ts';
import { statePath } from '../../host/state-files.ts';
import { loadText } from '../../host/owned-files.ts';

export interface TokenStore {
  /** The presented token if it is valid now, else null. */
  readonly find: (presented: Credential | null) => TokenRecord | null;
  /** The invitation that was presented, if it has expired or is used up, else null. */
  readonly findOver: (presented: Credential | null) => TokenRecord | null;
  readonly list: () => readonly TokenRecord[];
  /** Resolves with the secret once the token is on disk. An invitation replaces the earlier one of its member. */
  readonly make: (
    wanted: WantedToken,
  ) => Promise<Result<{ readonly record: TokenRecord; readonly credential: Credential }, Problem>>;
  /** Invalid at once; resolves when that is on disk. false: there is no token with this id. */
  readonly remove: (id: string) => Promise<Result<boolean, Problem>>;
  /** Like `remove`, but the token is remembered, so that its user is told why it is refused. */
  readonly useUp: (id: string) => Promise<Result<null, Problem>>;
  /** Like `useUp`, but the token stays invalid even if that cannot be stored. */
  readonly withdraw: (id: string) => Promise<Result<null, Problem>>;
  /** Like `withdraw` for the tokens of members, and like `remove` for the others. */
  readonly withdrawAll: (ids: readonly string[]) => Promise<Result<null, Problem>>;
  /** Leaves the member only `voterRights`, and ends an invitation that would give it more. */
  readonly restrict: (member: string) => Promise<Result<null, Problem>>;
  /** Takes over the tokens of the whole site. They are valid at once; resolves when they are on disk. */
  readonly replaceAll: (tokens: readonly TokenRecord[]) => Promise<Result<null, Problem>>;
}

type WantedToken = Pick<TokenRecord, 'user' | 'rights' | 'purpose' | 'isVoteOnly' | 'limits'> & {
  readonly lifetimeMs: number | null;
};

export const tokensPath = (stateDir: string): string => statePath(stateDir, 'api-tokens.json');

/** How long an invitation is remembered after its end. */
const REMEMBERED_MS = 7 * 86_400_000;

const TokenFile = Type.Object({ version: Type.Literal(1), tokens: StoredTokens });

/** Reads the file; no file means no tokens. A damaged file is an error, and no token is accepted. */
export async function openTokens(
  stateDir: string,
  epochMs: () => number,
): Promise<Result<TokenStore, Problem>> {
  const path = tokensPath(stateDir);
  const read = await readTokens(path);
  return read.ok ? ok(tokenStore(path, read.value, epochMs)) : read;
}

async function readTokens(path: string): Promise<Result<readonly TokenRecord[], Problem>> {
  try {
    const parsed: unknown = JSON.parse(await loadText(path));
    if (Check(TokenFile, parsed)) return ok(parsed.tokens);
    return err(damaged(path, 'it is damaged, or was written by a newer release'));
  } catch (thrown) {
    return errnoCode(thrown) === 'ENOENT' ? ok([]) : err(damaged(path, errnoText(thrown)));
  }
}

const damaged = (path: string, reason: string): Problem =>
  problem(
    'api-tokens',
    `HTTPS is off, because the tokens in ${path} cannot be read: ${reason}; remove the file, restart the daemon and create new tokens with "geo token create"`,
  );

/** Accepts and makes no token, so that nothing of a damaged file is lost. */
export const withoutTokens = (found: Problem): TokenStore => ({
  find: () => null,
  findOver: () => null,
  list: () => [],
  make: () => Promise.resolve(err(found)),
  remove: () => Promise.resolve(err(found)),
  useUp: () => Promise.resolve(err(found)),
  withdraw: () => Promise.resolve(err(found)),
  withdrawAll: () => Promise.resolve(err(found)),
  restrict: () => Promise.resolve(err(found)),
  replaceAll: () => Promise.resolve(err(found)),
});

function tokenStore(
  path: string,
  found: readonly TokenRecord[],
  epochMs: () => number,
): TokenStore {
  let tokens = found;
  let writing: Promise<unknown> = Promise.resolve();
  const write = (): Promise<Result<null, Problem>> => {
    const written = writing.then(() => save(path, tokens));
    writing = written;
    return written;
  };
  return {
    find: (presented) => findToken(tokens, presented, epochMs()),
    findOver: (presented) => {
      const found = matchToken(tokens, presented);
      return found?.purpose === 'invitation' && isOver(found, epochMs()) ? found : null;
    },
    list: () => tokens,
    make: async (wanted) => {
      const now = epochMs();
      const kept = tokens.filter((token) => isKept(token, now) && !isReplaced(token, wanted));
      const dropped = tokens.filter((token) => !kept.includes(token));
      if (kept.length >= TOKENS_MAX) return err(tooMany);
      const credential = newCredential();
      const record = recordOf(credential, wanted, now);
      tokens = [...kept, record];
      const written = await write();
      if (!written.ok) tokens = [...dropped, ...tokens.filter(({ id }) => id !== record.id)];
      return written.ok ? ok({ record, credential }) : written;
    },
    remove: async (id) => {
      const rest = tokens.filter((token) => token.id !== id);
      if (rest.length === tokens.length) return ok(false);
      tokens = rest;
      const written = await write();
      return written.ok ? ok(true) : written;
    },
    useUp: async (id) => {
      const before = tokens.find((one) => one.id === id);
      const replace = (by: (one: TokenRecord) => TokenRecord): void => {
        tokens = tokens.map((one) => (one.id === id ? by(one) : one));
      };
      // Without rights, release 0.1.0-first does not accept it either.
      replace((one) => ({ ...one, rights: [], isUsed: true }));
      const written = await write();
      if (!written.ok) replace((one) => before ?? one);
      return written;
    },
    withdraw: (id) => {
      tokens = tokens.map((one) => (one.id === id ? { ...one, rights: [], isUsed: true } : one));
      return write();
    },
    withdrawAll: (ids) => {
      tokens = withoutTokensOf(tokens, ({ id }) => ids.includes(id));
      return write();
    },
    restrict: (member) => {
      tokens = tokens.flatMap((one) => (one.user === member ? restricted(one) : one));
      return write();
    },
    replaceAll: (all) => {
      tokens = all;
      return write();
    },
  };
}

function restricted(token: TokenRecord): readonly TokenRecord[] {
  if (token.purpose === 'invitation')
    return token.isUsed === true || token.isVoteOnly === true ? [token] : [];
  const rights = token.rights.filter((right) => voterRights.includes(right));
  return [rights.length < token.rights.length ? { ...token, rights, isRestricted: true } : token];
}

const isKept = ({ expiresEpochMs: end, purpose }: TokenRecord, now: number): boolean =>
  end === null || end + (purpose === 'invitation' ? REMEMBERED_MS : 0) > now;

const isReplaced = (token: TokenRecord, by: WantedToken): boolean =>
  (token.purpose === 'invitation' || isWithdrawn(token)) &&
  by.purpose === token.purpose &&
  by.user === token.user;

const tooMany = problem(
  'api-tokens-full',
  `there are already ${String(TOKENS_MAX)} tokens, which is the limit; delete one with "geo token delete ID"`,
);

/** The id never begins with `-`, because `geo token delete` would read it as an option. */
export function newCredential(draw: (bytes: number) => Buffer = randomBytes): Credential {
  const id = draw(ID_BYTES).toString('base64url');
  if (id.startsWith('-')) return newCredential(draw);
  return { id, secret: draw(SECRET_BYTES).toString('base64url') };
}

const recordOf = (
  { id, secret }: Credential,
  { user, rights: held, lifetimeMs, purpose, isVoteOnly, limits }: WantedToken,
  now: number,
): TokenRecord => ({
  id,
  user,
  ...(limits === undefined
    ? { rights: held }
    : { rights: held.filter((right) => right !== 'operate'), limits }),
  digest: digestOf(secret),
  createdEpochMs: now,
  expiresEpochMs: lifetimeMs === null ? null : now + lifetimeMs,
  ...(purpose === undefined ? {} : { purpose }),
  ...(isVoteOnly === true ? { isVoteOnly } : {}),
});

async function save(path: string, tokens: readonly TokenRecord[]): Promise<Result<null, Problem>> {
  try {
    await writeFileAtomic(path, `${JSON.stringify({ version: 1, tokens }, null, 1)}\n`, 0o600);
    return ok(null);
  } catch (thrown) {
    const message = `cannot write the tokens to ${path}: ${errnoText(thrown)}`;
    return err(problem('api-tokens-write', message));
  }
}
