/** Accepts the credentials with which other nodes of this site prove themselves, in addition to the stored tokens. */
import { keyCredential, nodeCredential } from '../../api/site-access.ts';
import { digestOf, matchToken, type Credential, type TokenRecord } from '../../api/token.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import type { TokenStore } from './token-store.ts';

export interface OwnCredentials {
  readonly key: () => AuthKey | null;
  readonly challenge: string;
}

/** `secret`: that of the site's nodes, if there is one. */
export const withOwnCredentials = (
  store: TokenStore,
  own: OwnCredentials | undefined,
  secret: () => string | null,
): TokenStore => ({
  ...store,
  find: (presented) =>
    presented?.id.startsWith('-') === true
      ? matchToken(recordsOf(own, secret()), presented)
      : store.find(presented),
});

function recordsOf(
  own: OwnCredentials | undefined,
  ofNodes: string | null,
): readonly TokenRecord[] {
  return [
    ...(own === undefined ? [] : [recordOf(keyCredential(own.key(), own.challenge))]),
    ...(ofNodes === null ? [] : [recordOf(nodeCredential(ofNodes))]),
  ];
}

/** `check-caller.ts` gives a node all rights. */
const recordOf = ({ id, secret }: Credential): TokenRecord => ({
  id,
  user: 'ring-key',
  rights: ['read', 'operate'],
  digest: digestOf(secret),
  createdEpochMs: 0,
  expiresEpochMs: null,
});
