/** Reads a SAS token of Azure, and decides when its end is near enough for a warning. */

export interface SasToken {
  readonly kind: 'sas';
  readonly query: string;
  /** null: the token does not say. */
  readonly startsEpochMs: number | null;
  /** null: the token does not say, because a stored access policy has its end. */
  readonly expiresEpochMs: number | null;
}

const DAY_MS = 86_400_000;
const DELEGATION_KEY_MS_MAX = 7 * DAY_MS;
const WARNED_BEFORE_MS_MAX = 14 * DAY_MS;

/** null: the text is not the query of a SAS URL. */
export function sasTokenOf(text: string): SasToken | null {
  const query = text.replace(/^\?/, '');
  const fields = new URLSearchParams(query);
  if (!/^[!-~]+$/.test(query) || !fields.has('sig') || query.includes('://')) return null;
  const timesOf = (...names: readonly string[]): readonly number[] =>
    names.map((name) => Date.parse(fields.get(name) ?? '')).filter((ms) => !Number.isNaN(ms));
  // A user delegation SAS is valid only while its key is, from `skt` to `ske`.
  const ends = timesOf('se', 'ske');
  const starts = [
    ...timesOf('st', 'skt'),
    ...timesOf('ske').map((ms) => ms - DELEGATION_KEY_MS_MAX),
  ];
  return {
    kind: 'sas',
    query,
    startsEpochMs: starts.length === 0 ? null : Math.max(...starts),
    expiresEpochMs: ends.length === 0 ? null : Math.min(...ends),
  };
}

/** The start of the last third of the token's lifetime, but at most 14 days before its end. null: the end is unknown. */
export function warningTimeOf({ startsEpochMs, expiresEpochMs }: SasToken): number | null {
  if (expiresEpochMs === null) return null;
  const lifetimeMs = expiresEpochMs - (startsEpochMs ?? -Infinity);
  return expiresEpochMs - Math.min(WARNED_BEFORE_MS_MAX, Math.round(lifetimeMs / 3));
}
