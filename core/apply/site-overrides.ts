/** Removes from a comparison of two sites the differences that the ring file asks for. */
import type { Difference, FoundCluster } from './model.ts';

/** `sites`: the two clusters that were compared. */
export function withoutOverrides(
  differences: readonly Difference[],
  sites: readonly (FoundCluster | undefined)[],
): readonly Difference[] {
  return differences.flatMap((difference) => {
    const { kind, name, ticket, state, details } = difference;
    if (kind !== 'resource' || ticket === null) return difference;
    const notes = sites.flatMap((site) => site?.overrides?.[ticket] ?? []);
    const omitted = notes.flatMap((one) => one.omitted);
    if (state !== 'changed') return omitted.includes(name) ? [] : difference;
    const keys = new Set(
      notes.flatMap((one) => (Object.hasOwn(one.keys, name) ? (one.keys[name] ?? []) : [])),
    );
    // By default a resource comes after the one above it, which another site may not have.
    const followsOmitted = ({ key, from, to }: Difference['details'][number]): boolean =>
      key === 'after' &&
      [from, to].some((ids) => ids?.split(', ').some((id) => omitted.includes(id)));
    const left = details.filter((one) => !keys.has(one.key) && !followsOmitted(one));
    return left.length === 0 ? [] : { ...difference, details: left };
  });
}
