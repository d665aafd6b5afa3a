/**
 * The statement of a site that holds a ticket without a lease (R22). It has the form of a stop that never ends, so earlier
 * releases pause their failover too, and it is marked by a fencing token that no election issues.
 */
import type { Statement } from './handover.ts';

const TOKENS = {
  /** An operator has granted the ticket there without a quorum. */
  serving: 0xffff_ffff,
  /** The same, but the service has been stopped since. The site may have the only current data. */
  revoked: 0xffff_fffe,
  /** The booth.conf of that site makes the ticket manual. */
  manual: 0xffff_fffd,
} as const;

export type Leaseless = keyof typeof TOKENS;

export const leaselessFields = (
  kind: Leaseless,
): Pick<Statement, 'state' | 'token' | 'overrunMs'> => ({
  state: 'stopping',
  token: TOKENS[kind],
  overrunMs: Infinity,
});

/** null: it is an ordinary statement. */
export function leaselessKind(statement: Statement | undefined): Leaseless | null {
  if (statement?.overrunMs !== Infinity) return null;
  return (
    (['serving', 'revoked', 'manual'] as const).find((kind) => TOKENS[kind] === statement.token) ??
    null
  );
}

export const isLeaseless = (statement: Statement | undefined): boolean =>
  leaselessKind(statement) !== null;

export const servesWithoutLease = (statement: Statement | undefined): boolean =>
  isLeaseless(statement) && leaselessKind(statement) !== 'revoked';
