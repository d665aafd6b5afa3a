/** The PgBouncer instances of a database, and the record of their last pause. Every keeper stores both, and passes them on. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { withPort } from '../../../../core/base/address.ts';
import { TlsFiles } from './access.ts';

export const POOLERS_MAX = 32;

export const Pooler = Type.Object({
  /** A path is the folder of its Unix socket. */
  host: Type.String(),
  port: Type.Integer(),
  user: Type.String(),
  /** Empty: its console asks for none. */
  password: Type.String(),
  /** `any`: the operator allows MD5 and clear text too. Absent: a release before 0.9.0 has added it, which allowed them. */
  login: Type.Optional(Type.Enum(['scram', 'any'])),
  tls: Type.Optional(TlsFiles),
  /** Empty: those of the included file, or else all. */
  databases: Type.Array(Type.String()),
  /** The site on whose host it runs; absent: the keeper of the primary looks after it. */
  site: Type.Optional(Type.String()),
  include: Type.Optional(Type.String()),
  /** The databases that the included file had when it was added, for sites that cannot read it. */
  listed: Type.Optional(Type.Array(Type.String())),
});
export type Pooler = Static<typeof Pooler>;

export const PoolerPause = Type.Object({
  /** A later pause has a higher one. */
  serial: Type.Number(),
  /** The id of the move or the restart, and the run of the keeper that has begun the pause for it. */
  purpose: Type.String(),
  run: Type.String(),
  /** A primary is open again, so the poolers that lead to it are resumed. */
  isOver: Type.Boolean(),
  /** Why all poolers are resumed, wherever they lead. */
  failure: Type.Optional(Type.String()),
  /** By name: the poolers that hold their clients or cannot be reached, and those that were resumed since. */
  settled: Type.Array(Type.String()),
  resumed: Type.Array(Type.String()),
});
export type PoolerPause = Static<typeof PoolerPause>;

export const PoolerRecord = Type.Object({
  /** The list with the highest one counts. */
  version: Type.Number(),
  poolers: Type.Array(Pooler, { maxItems: POOLERS_MAX }),
  pause: Type.Optional(PoolerPause),
  /**
   * For each pooler that this keeper looks after and has found in order: the site of the primary at that check.
   * It is never stored. Releases before 0.8.0 do not report it.
   */
  leadsTo: Type.Optional(Type.Record(Type.String(), Type.String())),
});
export type PoolerRecord = Static<typeof PoolerRecord>;

/** A site, and where other hosts reach its server. */
export const SiteServer = Type.Object({ address: Type.String(), host: Type.String() });
export type SiteServer = Static<typeof SiteServer>;

/** Only its own host reaches it. That includes a Unix socket. */
export const isLoopbackHost = (host: string): boolean =>
  /^(?:localhost|127\.[\d.]+|::1|\/.*)$/.test(host);

/** Each site may have a pooler at the same loopback address. */
export const poolerName = ({
  host,
  port,
  site = '',
}: Pick<Pooler, 'host' | 'port' | 'site'>): string =>
  `${withPort(host, port)}${isLoopbackHost(host) ? ` at ${site}` : ''}`;
