/** The format in which a member stores its tokens. */
import * as Type from 'typebox';
import { purposes, rights } from './caller-rights.ts';

export const TOKENS_MAX = 256;

export const StoredTokens = Type.Array(
  Type.Object({
    id: Type.String({ pattern: '^[A-Za-z0-9_-]{12}$' }),
    user: Type.String(),
    rights: Type.Array(Type.Enum(rights)),
    digest: Type.String({ pattern: '^[0-9a-f]{64}$' }),
    createdEpochMs: Type.Number(),
    expiresEpochMs: Type.Union([Type.Number(), Type.Null()]),
    purpose: Type.Optional(Type.Enum(purposes)),
    isUsed: Type.Optional(Type.Boolean()),
    isVoteOnly: Type.Optional(Type.Boolean()),
    isRestricted: Type.Optional(Type.Boolean()),
    limits: Type.Optional(
      Type.Object({ mayForce: Type.Boolean(), tickets: Type.Optional(Type.Array(Type.String())) }),
    ),
  }),
  { maxItems: TOKENS_MAX },
);
