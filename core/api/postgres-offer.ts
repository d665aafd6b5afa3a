/** What a site needs to know to become a standby of the PostgreSQL server that follows a ticket. It includes a password. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { AuthKey } from '../ring/wire/authentication.ts';

const size = Type.String({ pattern: '^[0-9]{1,6} ?[A-Za-z]{1,3}$' });

const secret = (description: string): Type.TString =>
  Type.String({ pattern: '^[A-Za-z0-9_-]{32,64}$', description });

export const SharedSecret = Type.Object({
  serial: Type.Integer({
    minimum: 0,
    description: 'a later password has a higher one; 0: the first one, without a key',
  }),
  password: secret('of the role geobooth'),
  key: Type.Optional(secret('seals what the keepers exchange; absent: the password does')),
});
export type SharedSecret = Static<typeof SharedSecret>;

export const PostgresOffer = Type.Object(
  {
    version: Type.Integer({ minimum: 14, description: 'major version of PostgreSQL' }),
    port: Type.Integer({ minimum: 1, maximum: 65_535 }),
    ...SharedSecret.properties,
    serial: Type.Optional(SharedSecret.properties.serial),
    next: Type.Optional({ ...SharedSecret, description: 'what is about to replace these secrets' }),
    isConfigInData: Type.Boolean({ description: 'postgresql.conf is in the data directory' }),
    keepWal: size,
    maxLag: Type.Optional(size),
    distantLag: Type.Optional({ ...size, description: 'the max-lag of `replication: nearby`' }),
    keepsLag: Type.Optional(
      Type.Boolean({
        description: 'true: the lag is that from before a release, so each site keeps its own',
      }),
    ),
  },
  { title: 'PostgresOffer' },
);
export type PostgresOffer = Static<typeof PostgresOffer>;

/** `sealed`: the offer in the last report of the keeper. null: this site has no server for the ticket. */
export type FindOffer = (site: {
  readonly ticket: string;
  readonly stateDir: string;
  readonly sealed: string | undefined;
  /** That of the ring. */
  readonly key: AuthKey | null;
  /** Those that only the hosts of this site have. */
  readonly siteKeys?: readonly (AuthKey | null)[];
}) => PostgresOffer | null;
