/** The rights of a token, and the check whether a caller may send a request. No right implies another. */

/** On the unix socket: who called sudo. It only names the caller in log and history, and gives no right. */
export const SUDO_USER_HEADER = 'geobooth-sudo-user';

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
 * invitation; `data`: the right `key`, but an invitation is not enough; `local`: the unix socket of the daemon, as no token is enough.
 */
export type Need = Right | 'none' | 'known' | 'invited' | 'data' | 'local';

/** Narrows the right `operate`. */
export interface OperateLimits {
  readonly mayForce: boolean;
  /** Absent: all tickets. */
  readonly tickets?: string[];
}

/** The sender of a request. */
export type Caller =
  | { readonly kind: 'stranger' }
  /** Over the unix socket, which only the daemon's user and root can open, or from root on another node of the site. */
  | { readonly kind: 'local'; readonly isOtherNode?: boolean; readonly sudoUser?: string }
  | {
      readonly kind: 'token';
      readonly id: string;
      readonly user: string;
      readonly rights: readonly Right[];
      readonly purpose?: Purpose;
      readonly isVoteOnly?: boolean;
      readonly limits?: OperateLimits;
    };

/** `denied`: the token lacks the right; `unknown`: the request has no valid token. */
export type Verdict = 'allowed' | 'denied' | 'unknown';

/** Decides whether the caller may send a request with this requirement. */
export function judge(caller: Caller, need: Need): Verdict {
  if (need === 'none') return 'allowed';
  if (caller.kind === 'stranger') return 'unknown';
  if (need === 'invited') return isInvited(caller) ? 'allowed' : 'denied';
  if (caller.kind === 'local' || need === 'known') return 'allowed';
  if (need === 'data') return isInvited(caller) ? 'denied' : judge(caller, 'key');
  return need !== 'local' && caller.rights.includes(need) ? 'allowed' : 'denied';
}

/** Why the limits of a token forbid this use of the right `operate`; null: they do not. `ticket` undefined: it is unknown. */
export function beyondLimits(
  caller: Caller,
  { ticket, isForced }: { readonly ticket: string | undefined; readonly isForced: boolean },
): string | null {
  const { mayForce = true, tickets } = (caller.kind === 'token' && caller.limits) || {};
  if (tickets !== undefined && (ticket === undefined || !tickets.includes(ticket)))
    return `the token may operate only ${tickets.join(', ')}`;
  return isForced && !mayForce ? 'the token may not force a change' : null;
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

interface LimitedRights {
  readonly rights: readonly Right[];
  readonly limits?: OperateLimits | undefined;
}

/** Why a token cannot have these limits; null: it can. */
export function faultOfLimits({ rights: held, limits }: LimitedRights): string | null {
  if (limits === undefined) return null;
  if (!held.includes('operate'))
    return 'only the right operate can be limited, and the token lacks it';
  return exceedsVoting(held)
    ? 'a token with the right administer or key cannot be limited, because either right allows everything'
    : null;
}

/** Such as `read operate (only db, without force)`. */
export function rightsText({ rights: held, limits }: LimitedRights, separator = ' '): string {
  const parts = [
    ...(limits?.tickets === undefined ? [] : [`only ${limits.tickets.join(' ')}`]),
    ...(limits?.mayForce === false ? ['without force'] : []),
  ];
  return `${held.join(separator)}${parts.length === 0 ? '' : ` (${parts.join(', ')})`}`;
}
