/** Reads and checks the key `locations`. */
import { nameHint } from '../../base/spelling.ts';
import { excerpt } from '../../ring/config/excerpt.ts';
import { isMemberName, memberNameForm } from '../../ring/config/member-name.ts';
import type { RingFile } from './schema.ts';
import { listOf, type FileScene } from './wanted-site.ts';

export const WITNESS_LABEL = 'witness';

/** The location of each member that has one, by its key in the file, and in the order of the lists. */
export function locationsIn(
  { sites, arbitrators, witness, locations = {} }: RingFile,
  refuse: FileScene['refuse'],
): ReadonlyMap<string, string> {
  const labels = [
    ...Object.keys({ ...sites, ...arbitrators }),
    ...(witness ? [WITNESS_LABEL] : []),
  ];
  const taken = new Set(labels.map((one) => one.toLowerCase()));
  const found = new Map<string, string>();
  for (const [name, members] of Object.entries(locations)) {
    const path = ['locations', name];
    if (!isMemberName(name)) refuse(path, `${excerpt(name)} must be ${memberNameForm}`);
    else if (taken.has(name.toLowerCase()))
      refuse(
        path,
        `a member or another location is already called ${name}; rename one of them`,
        'apply-duplicate',
      );
    taken.add(name.toLowerCase());
    if (listOf(members).length === 0)
      refuse(path, `${excerpt(name)} has no members; list them, or remove it`);
    for (const label of listOf(members)) {
      const other = found.get(label);
      if (!labels.includes(label))
        refuse(
          path,
          `${excerpt(label)} is not the name of a member${nameHint(label, labels) || `; write a list of names, such as [${labels.slice(0, 2).join(', ')}]`}`,
        );
      else if (other === undefined) found.set(label, name);
      else refuse(path, `${label} is already in the location ${other}`, 'apply-duplicate');
    }
  }
  return found;
}
