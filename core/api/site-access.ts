/**
 * Lets the passive node of a site use the HTTP interface of the site's daemon without a token. The daemon says on the
 * ring's port, where answers are authenticated, how to reach it over HTTPS.
 */
import { createHmac } from 'node:crypto';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { AuthKey } from '../ring/wire/authentication.ts';
import type { Credential } from './token.ts';

/** Sent with a member's report. */
export const SiteAccess = Type.Object({
  port: Type.Integer({ minimum: 1, maximum: 65_535 }),
  /** From `api-listen`; null: the address at which the member has answered. */
  address: Type.Union([Type.String(), Type.Null()]),
  fingerprint: Type.String({ pattern: '^[0-9a-f]{64}$' }),
  /** Random for each run of the daemon. */
  challenge: Type.String(),
  /** The name of the host that runs the daemon. */
  node: Type.String(),
});
export type SiteAccess = Static<typeof SiteAccess>;

/** A key for one purpose, which tells nothing about the ring's key. */
export const derivedKey = (key: AuthKey | null, purpose: string): Buffer =>
  createHmac('sha256', key?.secret ?? 'a ring without a key')
    .update(purpose)
    .digest();

export const RING_KEY_ID = '-by-ring-key';

/** Proves access to the ring's port and key. It gives the rights that these give anyway: to read and to operate. */
export const keyCredential = (key: AuthKey | null, challenge: string): Credential => ({
  id: RING_KEY_ID,
  secret: derivedKey(key, `geobooth site access ${challenge}`).toString('base64url'),
});

/** The id of the site's secret. Ids of tokens never begin with `-`. */
export const NODE_ID = '-by-own-node';

/** Proves access to the site's CIB and to the ring's key. It gives the same rights as the daemon's socket. */
export const nodeCredential = (secret: string): Credential => ({ id: NODE_ID, secret });
