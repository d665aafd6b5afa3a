/**
 * Numbers the versions of a ring's booth.conf, so that members can tell which one is newer. The number is kept beside the
 * journal: the file belongs to its owner, and booth and pcs read it too.
 */
export interface ConfigRevision {
  readonly revision: number;
  readonly fingerprint: string;
}

/** What a member has used, the latest first. */
export interface ConfigHistory {
  readonly versions: readonly ConfigRevision[];
  /** The fingerprints of the keys. */
  readonly keys: readonly string[];
}

/** `last`: what this member used before; null: nothing is known. `others`: what other members use. */
export function nextRevision(
  fingerprint: string,
  last: ConfigRevision | null,
  others: readonly ConfigRevision[],
): ConfigRevision {
  const same = highest(others.filter((one) => one.fingerprint === fingerprint));
  if (last === null || last.fingerprint === fingerprint) {
    const revision = Math.max(last?.revision ?? 1, same);
    return revision === last?.revision ? last : { revision, fingerprint };
  }
  // What another member uses has a number already, also if it is an older version that was put back.
  const revision = same > 0 ? same : Math.max(last.revision, highest(others)) + 1;
  return { revision, fingerprint };
}

const highest = (some: readonly ConfigRevision[]): number =>
  Math.max(0, ...some.map(({ revision }) => revision));

/** The revision of a file that the daemon may not have loaded yet; null: unknown. */
export function revisionOfFile(fingerprint: string, last: ConfigRevision | null): number | null {
  if (last === null) return null;
  return last.revision + (last.fingerprint === fingerprint ? 0 : 1);
}
