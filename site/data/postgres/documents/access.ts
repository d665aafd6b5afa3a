/** How the sites of a database connect to each other. Every keeper stores it, and passes it on. */
import * as Type from 'typebox';
import type { Static } from 'typebox';

const path = Type.Optional(Type.String({ pattern: '^/[^\\x00-\\x1f]*$' }));
const addresses = Type.Array(Type.String(), { maxItems: 64 });

/** The operator's authority, and a client certificate with its key. Each host has its own files at these paths. */
export const TlsFiles = Type.Object({ ca: path, cert: path, key: path });
export type TlsFiles = Static<typeof TlsFiles>;

/** A database that has one replicates only over TLS, and only between its sites. */
export const AccessPolicy = Type.Object({
  /** The highest one counts. */
  version: Type.Number(),
  tls: TlsFiles,
  /** The operator allows these too, as ADDRESS or ADDRESS/BITS. */
  networks: addresses,
  /** For each site: the addresses under which others have seen it, although its host does not have them. */
  translated: Type.Record(Type.String(), addresses),
});
export type AccessPolicy = Static<typeof AccessPolicy>;

/** What an operator asks for. An absent value stays as it is, and `none` removes it. `networks` is a list with commas. */
export const AccessWish = Type.Object({
  ca: Type.Optional(Type.String()),
  cert: Type.Optional(Type.String()),
  key: Type.Optional(Type.String()),
  networks: Type.Optional(Type.String()),
});
export type AccessWish = Static<typeof AccessWish>;

export const AccessNote = Type.Object({
  policy: Type.Optional(AccessPolicy),
  /** The addresses from which its host reaches the other sites; absent: not known yet. */
  sources: Type.Optional(addresses),
  /** The version of the policy that its server enforces, and the addresses that it admits. */
  enforced: Type.Optional(
    Type.Object({ version: Type.Number(), admitted: Type.Array(Type.String()) }),
  ),
  /** Why its server does not enforce the policy. */
  failure: Type.Optional(Type.String()),
});
export type AccessNote = Static<typeof AccessNote>;

export const StoredAccess = Type.Object({
  policy: Type.Optional(AccessPolicy),
  /** For each site of the ring: the last sources that it has reported. */
  sites: Type.Record(Type.String(), addresses),
  /** Without a policy: a rule of the operator lets the role in with `trust` or `password`. */
  allowsWeakLogin: Type.Optional(Type.Boolean()),
});
export type StoredAccess = Static<typeof StoredAccess>;

export const AccessTask = Type.Union([
  /**
   * `check` changes nothing, and expects pg_hba.conf to allow the addresses in `used`. `offer` switches TLS on, `try` logs in to the
   * sites in `used` as the policy demands, and `require` puts the policy into force at all sites.
   */
  Type.Object({
    kind: Type.Literal('access'),
    stage: Type.Enum(['check', 'offer', 'try', 'require']),
    policy: AccessPolicy,
    used: Type.Array(Type.String()),
  }),
  /** For a new standby, which has no keeper yet. */
  Type.Object({ kind: Type.Literal('admit'), site: Type.String(), sources: addresses }),
]);
export type AccessTask = Static<typeof AccessTask>;
