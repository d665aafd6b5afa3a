/** Decides whether the rules of pg_hba.conf let the other sites in. */

export interface ClientRule {
  readonly type: string;
  readonly databases: readonly string[];
  readonly users: readonly string[];
  /** It applies to every address. */
  readonly isForAll: boolean;
  readonly method: string;
}

/** `missing`: no rule names the role. `hidden`: an earlier rule keeps it out. Narrower rules of an operator are left as they are. */
export function accessOf(
  rules: readonly ClientRule[],
  role: string,
): 'allowed' | 'missing' | 'hidden' {
  const states = new Set(
    ['replication', 'postgres'].map((database) => {
      const matching = rules.filter(
        ({ type, databases }) =>
          type !== 'local' &&
          // The keyword `all` does not match replication.
          (databases.includes(database) || (database === 'postgres' && databases.includes('all'))),
      );
      const own = matching.findIndex(({ users }) => users.includes(role));
      if (own < 0) return 'missing';
      const first = matching
        .slice(0, own + 1)
        .find(
          ({ type, users, isForAll }) =>
            type === 'host' && isForAll && (users.includes('all') || users.includes(role)),
        );
      return /^(?:scram-sha-256|md5|password|trust)$/.test(first?.method ?? 'trust')
        ? 'allowed'
        : 'hidden';
    }),
  );
  return states.has('missing') ? 'missing' : states.has('hidden') ? 'hidden' : 'allowed';
}
