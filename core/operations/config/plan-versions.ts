/**
 * Decides whether a copy of booth.conf or of the key would undo a change.
 *
 * Revision numbers alone cannot show that: a member that was away may have made a change of its own, and then has the same
 * number as the others, or a higher one. So a version may only be replaced by one that descends from it.
 */
import type { ConfigHistory, ConfigRevision } from '../../ring/config/revision.ts';
import { changeText } from '../../ring/view/config-differs.ts';

/** What a host has. Older releases report only their active version, and no keys. */
export interface ConfigState extends ConfigHistory {
  /** The fingerprint of booth.conf on disk; null: there is none. */
  readonly file: string | null;
  /** The fingerprint of the active booth.conf; null: no daemon runs. */
  readonly running: string | null;
  readonly text: string;
  /** The fingerprint of the key on disk; null: there is none. */
  readonly key: string | null;
  /** Releases up to 0.6.0 reject a request that names the expected state. */
  readonly checksExpected: boolean;
}

/** The files that would replace those of a host. */
export interface Replacement {
  readonly text: string;
  readonly fingerprint: string;
  /** The fingerprint of the key; null: the host keeps its own. */
  readonly key: string | null;
  /** The state from which they were derived. */
  readonly base: Pick<ConfigState, 'file' | 'text' | 'versions' | 'keys'>;
}

/** What `target` would lose; null: nothing. `histories`: those of other hosts, which fill the gaps in that of the base. */
export function lostChange(
  target: ConfigState,
  next: Replacement,
  histories: readonly ConfigHistory[],
): string | null {
  if (isNewer(target, next, histories)) return changeText(next.base.text, target.text);
  const { key, keys } = target;
  const isKeyOlder = next.key !== null && next.key !== key && keys.slice(1).includes(next.key);
  return isKeyOlder && !next.base.keys.includes(keys[0] ?? '') ? 'its newer key' : null;
}

function isNewer(
  { file, versions: [active] }: ConfigState,
  { fingerprint, base }: Replacement,
  histories: readonly ConfigHistory[],
): boolean {
  if (active === undefined) return false;
  const own = [fingerprint, base.file, base.versions[0]?.fingerprint];
  const ancestors = [base, ...histories].flatMap(({ versions }) => {
    const index = versions.findIndex((one) => own.includes(one.fingerprint));
    return index < 0 ? [] : versions.slice(index);
  });
  // No daemon has ever used these files, as on a host that only prepares them.
  if (ancestors.length === 0) return false;
  const numbers = ancestors.map(({ revision }) => revision);
  const [oldest, newest] = [Math.min(...numbers), Math.max(...numbers)];
  const isAncestor = (print: string | null): boolean =>
    own.includes(print) || ancestors.some((one) => one.fingerprint === print);
  // The first version is no change, and nothing is known about the time before the oldest ancestor.
  const isUnknown = !isAncestor(active.fingerprint) && active.revision >= Math.max(2, oldest);
  if (isUnknown || active.revision > newest) return true;
  // A file that no daemon has loaded is in no history. It is newer than a base that is itself unchanged.
  const isBaseEdited = ancestors.every((one) => one.fingerprint !== base.file);
  const isEdited = file !== null && file !== active.fingerprint && !isAncestor(file);
  return isEdited && !isBaseEdited && active.revision === newest;
}

/** The state whose booth.conf can replace all others; null: there is none, or they were changed independently. */
export function newestConfig(states: readonly ConfigState[]): ConfigState | null {
  const numberOf = ({ versions }: ConfigState): ConfigRevision['revision'] =>
    versions[0]?.revision ?? 0;
  const replacesAll = (base: ConfigState): boolean => {
    const next = { text: base.text, fingerprint: base.file ?? '', key: null, base };
    return states.every((target) => lostChange(target, next, states) === null);
  };
  const candidates = states.filter(({ file }) => file !== null);
  return candidates.toSorted((a, b) => numberOf(b) - numberOf(a)).find(replacesAll) ?? null;
}
