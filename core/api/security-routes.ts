/** The requests with which `geo booth secure` and `geo doctor` see and close what is open at a member. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';
import { TicketName } from './documents.ts';

const closed = { additionalProperties: false };
const address = Type.String({ maxLength: 64 });

export const REMOVALS_MAX = 100;

export const Removal = Type.Object({
  address,
  epochMs: Type.Number({ description: 'its tokens from before this time have ended' }),
  keyFingerprint: orNull(Type.String({ maxLength: 64, description: 'of the key that it had' })),
  knewData: Type.Boolean({ description: 'it was a site, or could fetch the secrets of the data' }),
});
export type Removal = Static<typeof Removal>;

export const SecurityDocument = Type.Object(
  {
    removed: Type.Array(Removal, { maxItems: REMOVALS_MAX }),
    strangers: Type.Array(address, {
      description: "the hosts that have a member's token here, but are no members",
    }),
    administrators: Type.Array(address, {
      description: 'the members that can run programs on this host',
    }),
    otherTokens: Type.Integer({ description: 'the number of valid tokens from geo token create' }),
    keyFingerprint: orNull(Type.String()),
    formerKeyFingerprint: orNull(Type.String({ description: 'of a key that is still accepted' })),
    isUnconfirmed: Type.Boolean({ description: 'the configuration and the key may be reverted' }),
    lacksSiteKey: Type.Boolean({
      description: "the ring's key lets any member speak as a keeper of this site",
    }),
    cibKey: orNull(
      Type.Enum(['ring', 'corosync'], {
        description: 'the key that opens the secrets in the CIB of a Pacemaker site',
      }),
    ),
  },
  { title: 'Security' },
);
export type SecurityDocument = Static<typeof SecurityDocument>;

const SecurityChange = Type.Object(
  {
    strangers: Type.Array(address, { maxItems: 256, description: 'their tokens are withdrawn' }),
    createsSiteKey: Type.Boolean(),
    endsFormerKey: Type.Optional(
      Type.Boolean({
        description: 'refuse the former key from now on, if every member uses the new one',
      }),
    ),
  },
  { ...closed, title: 'SecurityChange' },
);
export type SecurityChange = Static<typeof SecurityChange>;

const CopyMark = Type.Object(
  { site: address, isBehind: Type.Boolean() },
  { ...closed, title: 'CopyMark' },
);

/** Rows of the table in `routes.ts`. */
export const securityRoutes = {
  security: {
    method: 'GET',
    url: '/security',
    need: 'read',
    summary: 'The members that were removed, and what is still open at this member',
    answers: { 200: SecurityDocument },
  },
  secure: {
    method: 'POST',
    url: '/security',
    need: 'administer',
    summary:
      'Withdraw the tokens of hosts that are no members, and give this site a key of its own',
    body: SecurityChange,
    bodyBytesMax: 32 << 10,
    answers: { 200: SecurityDocument },
  },
  markCopy: {
    method: 'PUT',
    url: '/tickets/:ticket/copies',
    need: 'data',
    summary: 'At the holder: record that the data of another site is behind, or current',
    params: TicketName,
    body: CopyMark,
    answers: { 200: CopyMark },
  },
} as const;
