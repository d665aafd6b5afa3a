/** Schemas of the requests about tokens, and about the caller that presents one. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';
import { purposes, rights } from './caller-rights.ts';

const closed = { additionalProperties: false };
const right = Type.Enum(rights);

export const LIMITED_TICKETS_MAX = 50;
const limits = Type.Optional(
  Type.Object(
    {
      mayForce: Type.Boolean(),
      tickets: Type.Optional(
        Type.Array(Type.String({ minLength: 1, maxLength: 63 }), {
          minItems: 1,
          maxItems: LIMITED_TICKETS_MAX,
          description: 'absent: all tickets',
        }),
      ),
    },
    { ...closed, description: 'of the right operate; absent: it has none' },
  ),
);

export const CallerDocument = Type.Object(
  {
    user: Type.String(),
    rights: Type.Array(right),
    limits,
    server: Type.String(),
    release: Type.Optional(Type.String({ description: 'version of the programs that answer' })),
    epochMs: Type.Optional(Type.Number({ description: 'wall clock of the server' })),
    administrators: Type.Optional(
      Type.Array(Type.String(), { description: 'the members that can run programs on this host' }),
    ),
    members: Type.Optional(
      Type.Array(Type.String(), { description: 'the members that have a token of this host' }),
    ),
    withdrawn: Type.Optional(
      Type.Array(Type.String(), { description: 'the members whose token an operator has deleted' }),
    ),
    isVoteOnly: Type.Optional(
      Type.Boolean({ description: 'true: the token is an invitation with --vote-only' }),
    ),
  },
  { title: 'Caller' },
);
export type CallerDocument = Static<typeof CallerDocument>;

const purpose = Type.Enum(purposes, {
  description:
    'invitation: lets the member that is its user join the ring, once; member: of a member that has joined',
});

export const TokenRequest = Type.Object(
  {
    user: Type.String({ pattern: '^[A-Za-z0-9_.:@-]{1,64}$' }),
    rights: Type.Array(right, { minItems: 1, maxItems: rights.length, uniqueItems: true }),
    limits,
    lifetimeMs: Type.Optional(Type.Integer({ minimum: 1000, maximum: 315_360_000_000 })),
    isVoteOnly: Type.Optional(
      Type.Boolean({
        description: 'of an invitation: its member gets only the rights read and operate',
      }),
    ),
    purpose: Type.Optional(purpose),
  },
  { ...closed, title: 'TokenRequest' },
);
export type TokenRequest = Static<typeof TokenRequest>;

const tokenFields = {
  id: Type.String(),
  user: Type.String(),
  rights: Type.Array(right),
  limits,
  createdEpochMs: Type.Number(),
  expiresEpochMs: orNull(Type.Number()),
  purpose: Type.Optional(purpose),
};

export const DeletionQuery = Type.Object({
  keepsTrust: Type.Optional(
    Type.Literal('true', { description: 'the member may get a new token without an invitation' }),
  ),
});

export const TokenMade = Type.Object(
  { ...tokenFields, token: Type.String({ description: 'the secret token, shown only here' }) },
  { title: 'TokenMade' },
);
export type TokenMade = Static<typeof TokenMade>;

export const TokenListDocument = Type.Object(
  { tokens: Type.Array(Type.Object(tokenFields)) },
  { title: 'Tokens' },
);
export type TokenListDocument = Static<typeof TokenListDocument>;
