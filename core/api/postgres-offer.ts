/** What a site needs to know to become a standby of the PostgreSQL server that follows a ticket. It includes a password. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { AuthKey } from '../ring/wire/authentication.ts';

const size = Type.String({ pattern: '^[0-9]{1,6} ?[A-Za-z]{1,3}$' });

export const PostgresOffer = Type.Object(
  {
    version: Type.Integer({ minimum: 14, description: 'major version of PostgreSQL' }),
    port: Type.Integer({ minimum: 1, maximum: 65_535 }),
    password: Type.String({
      pattern: '^[A-Za-z0-9_-]{32,64}$',
      description: 'of the role geobooth',
    }),
    isConfigInData: Type.Boolean({ description: 'postgresql.conf is in the data directory' }),
    keepWal: size,
    maxLag: Type.Optional(size),
  },
  { title: 'PostgresOffer' },
);
export type PostgresOffer = Static<typeof PostgresOffer>;

/** `sealed`: the offer in the last report of the keeper. null: this site has no server for the ticket. */
export type FindOffer = (site: {
  readonly ticket: string;
  readonly stateDir: string;
  readonly sealed: string | undefined;
  readonly key: AuthKey | null;
}) => PostgresOffer | null;
