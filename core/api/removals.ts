/** Decides which tokens end when members are removed. A removal ends all tokens that its address had until then. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';
import { Removal, REMOVALS_MAX } from './security-routes.ts';
import { membersIn, type TokenRecord } from './token.ts';
import { exceedsVoting } from './caller-rights.ts';

/** The hosts of the ring, and their key. */
const Membership = Type.Object({
  members: Type.Array(Type.Object({ address: Type.String(), isSite: Type.Boolean() })),
  keyFingerprint: orNull(Type.String()),
});
export type Membership = Static<typeof Membership>;

export const RemovalBook = Type.Object({
  version: Type.Literal(1),
  last: Membership,
  removed: Type.Array(Removal),
});
export type RemovalBook = Static<typeof RemovalBook>;

export const emptyBook: RemovalBook = {
  version: 1,
  last: { members: [], keyFingerprint: null },
  removed: [],
};

export const isListed = ({ members }: Membership, address: string): boolean =>
  members.some((one) => one.address === address);

export const hasEnded = (token: TokenRecord, { removed }: RemovalBook): boolean =>
  removed.some(({ address, epochMs }) => token.user === address && token.createdEpochMs <= epochMs);

/** Keeps the latest removal of each address. */
export function withRemovals(book: RemovalBook, news: readonly Removal[]): RemovalBook {
  const all = [...book.removed, ...news].toSorted((one, other) => one.epochMs - other.epochMs);
  const latest = new Map(all.map((one) => [one.address, one]));
  return {
    ...book,
    removed: all.filter((one) => latest.get(one.address) === one).slice(-REMOVALS_MAX),
  };
}

/** The host has had the key that was in use when it was last seen among the members. */
export const removalOf = (
  address: string,
  { last }: RemovalBook,
  tokens: readonly TokenRecord[],
  epochMs: number,
): Removal => ({
  address,
  epochMs,
  keyFingerprint: last.keyFingerprint,
  knewData:
    last.members.some((one) => one.address === address && one.isSite) ||
    tokens.some(
      (one) =>
        one.user === address &&
        (one.isRestricted || (exceedsVoting(one.rights) && one.purpose !== 'invitation')),
    ),
});

/** A host that is listed again, as after a rollback, is no longer removed. */
export function bookAfter(
  book: RemovalBook,
  now: Membership,
  tokens: readonly TokenRecord[],
  epochMs: number,
): RemovalBook {
  const isBack = ({ address }: Removal): boolean =>
    isListed(now, address) && !isListed(book.last, address);
  return withRemovals(
    { ...book, last: now, removed: book.removed.filter((one) => !isBack(one)) },
    book.last.members
      .filter(({ address }) => !isListed(now, address))
      .map(({ address }) => removalOf(address, book, tokens, epochMs)),
  );
}

/** A release before 0.9.0 has removed them, or they have joined and are not listed yet. */
export const strangersIn = (tokens: readonly TokenRecord[], { last }: RemovalBook): string[] =>
  membersIn(tokens).filter((address) => !isListed(last, address));
