/** Tells which Pacemaker runs a cluster, as versions decide some things differently. */
import type { Cib } from '../../cib/model.ts';

export type Version = readonly [major: number, minor: number, patch: number];

/** Null when the CIB does not say it, as before the first start of a cluster. */
export function versionOf({ properties }: Cib): Version | null {
  const found = /^(\d+)\.(\d+)\.(\d+)/.exec(properties.get('dc-version') ?? '');
  return found === null ? null : [Number(found[1]), Number(found[2]), Number(found[3])];
}

export function isBefore(version: Version, other: Version): boolean {
  const at = version.findIndex((number, index) => number !== other[index]);
  return at >= 0 && (version[at] ?? 0) < (other[at] ?? 0);
}
