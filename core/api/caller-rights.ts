/** The rights of a token, and the check whether a caller may send a request. No right implies another. */

export const rights = ['read', 'operate', 'administer', 'key'] as const;

/**
 * `read`: see ring, tickets, events and configuration. `operate`: grant, revoke and move tickets.
 * `administer`: replace the configuration, which names programs that run as the daemon's user. `key`:
 * read the shared key, with which any program can vote and grant as a member of the ring.
 */
export type Right = (typeof rights)[number];

/** `invitation`: lets the member that is its user join the ring, once. `member`: of a member that has joined. */
export const purposes = ['invitation', 'member'] as const;
export type Purpose = (typeof purposes)[number];

/**
 * What a request requires: one of the rights; `none`: nothing; `known`: any valid token; `invited`: an
 * invitation; `local`: the unix socket of the daemon, as no token is enough.
 */
export type Need = Right | 'none' | 'known' | 'invited' | 'local';

/** The sender of a request. */
export type Caller =
  | { readonly kind: 'stranger' }
  /** Over the unix socket, which only the daemon's user and root can open, or from root on another node of the site. */
  | { readonly kind: 'local' }
  | {
      readonly kind: 'token';
      readonly id: string;
      readonly user: string;
      readonly rights: readonly Right[];
      readonly purpose?: Purpose;
      readonly isVoteOnly?: boolean;
    };

/** `denied`: the token lacks the right; `unknown`: the request has no valid token. */
export type Verdict = 'allowed' | 'denied' | 'unknown';

/** Decides whether the caller may send a request with this requirement. */
export function judge(caller: Caller, need: Need): Verdict {
  if (need === 'none') return 'allowed';
  if (caller.kind === 'stranger') return 'unknown';
  if (need === 'invited') return isInvited(caller) ? 'allowed' : 'denied';
  if (caller.kind === 'local' || need === 'known') return 'allowed';
  return need !== 'local' && caller.rights.includes(need) ? 'allowed' : 'denied';
}

const isInvited = (caller: Caller): boolean =>
  caller.kind === 'token' && caller.purpose === 'invitation';

/** The right of that name, or null. */
export const rightNamed = (word: string): Right | null =>
  rights.find((right) => right === word) ?? null;

/**
 * The ring's key gives these anyway. The right `key` is left out too, because it also gives the password with which
 * a database server can be told to run programs.
 */
export const voterRights: readonly Right[] = ['read', 'operate'];

export const exceedsVoting = (held: readonly Right[]): boolean =>
  held.some((right) => !voterRights.includes(right));
