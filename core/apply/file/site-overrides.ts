/** Lists how a file wants one site to differ from the others, so that comparisons of sites can skip exactly that. */
import type { SiteOverrides } from '../../cluster/cib/edit/apply-notes.ts';
import type { WantedResource } from '../model.ts';
import { mapValues } from '../parts.ts';
import type { FileResource, RingFile } from './schema.ts';

/** By ticket. `places`: the site and its location. `present`: the resources that the site gets. */
export function overridesOf(
  { tickets = {} }: RingFile,
  places: readonly string[],
  present: readonly WantedResource[],
): Record<string, SiteOverrides> {
  const names = new Set(present.map(({ name }) => name));
  return mapValues(tickets, ({ resources = [] }) => ({
    keys: Object.fromEntries(
      resources
        .filter(({ name }) => names.has(name))
        .map(
          (resource) =>
            [
              resource.name,
              [...new Set(places.flatMap((one) => keysAt(resource, one)))].toSorted(),
            ] as const,
        )
        .filter(([, keys]) => keys.length > 0),
    ),
    omitted: resources.map(({ name }) => name).filter((name) => !names.has(name)),
  }));
}

/** The keys are those of `resourcePart`. */
function keysAt({ at = {}, clone: common }: FileResource, site: string): string[] {
  const { parameters, operations, meta, clone, ...plain } = at[site] ?? {};
  const prefixed = (prefix: string, values: object = {}): readonly string[] =>
    Object.keys(values).map((name) => `${prefix} ${name}`);
  return [
    ...Object.keys(plain),
    ...prefixed('parameter', parameters),
    ...prefixed('operation', operations),
    ...prefixed('meta', meta),
    ...prefixed('clone', clone),
    ...(clone !== undefined && common === undefined ? ['clone'] : []),
  ];
}
