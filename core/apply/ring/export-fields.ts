/** Writes what the sites have in common once, and the rest below `at`. */
import type { Value } from '../file/schema.ts';
import type { Texts } from '../model.ts';
import { mapValues, filterValues } from '../parts.ts';
import type { RingSurvey } from './plan.ts';

export type Fields = Readonly<Record<string, unknown>>;

export interface Exporting {
  readonly survey: RingSurvey;
  readonly isSecret: (name: string, value: string) => boolean;
  readonly ignored: Set<string>;
  readonly omissions: Set<string>;
}

export function leaveOut(name: string, why: string, { ignored, omissions }: Exporting): void {
  ignored.add(name);
  omissions.add(`${name}, because ${why}`);
}

const isMapping = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** For these keys, an empty value means something else than no value. */
const MEANINGFUL: ReadonlySet<string> = new Set(['after', 'clone']);

export const withoutBlanks = (fields: Fields): Fields =>
  filterValues(
    fields,
    (value, key) =>
      value !== undefined &&
      (typeof value !== 'object' || MEANINGFUL.has(key) || Object.keys(value ?? {}).length > 0),
  );

const isEqual = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

const commonTo = ([first = {}, ...others]: readonly Fields[]): Fields =>
  filterValues(first, (value, key) => others.every((one) => isEqual(one[key], value)));

export function withOverrides(
  sites: readonly (readonly [label: string, fields: Fields])[],
): Fields {
  const all = sites.map(([, fields]) => fields);
  const common = withoutBlanks(
    mapValues(all[0] ?? {}, (_, key) => {
      const values = all.map((one) => one[key]);
      return values.every(isMapping) ? commonTo(values) : commonTo(all)[key];
    }),
  );
  const restOf = (fields: Fields): Fields =>
    withoutBlanks(
      mapValues(fields, (value, key) => {
        const shared = common[key];
        if (isEqual(value, shared)) return undefined;
        return isMapping(value) && isMapping(shared)
          ? filterValues(value, (_, name) => !Object.hasOwn(shared, name))
          : value;
      }),
    );
  return withoutBlanks({
    ...common,
    at: withoutBlanks(Object.fromEntries(sites.map(([label, fields]) => [label, restOf(fields)]))),
  });
}

export const hideSecrets = (
  values: Texts,
  { owner, secrets }: { readonly owner: string; readonly secrets: readonly string[] },
  { isSecret, omissions }: Exporting,
): Record<string, Value> =>
  mapValues(values, (value, name): Value => {
    if (!secrets.includes(name) && !isSecret(name, value)) return value;
    omissions.add(
      `the secret ${name} of ${owner}; a new site needs { file: PATH } instead of { keep: true }`,
    );
    return { keep: 'true' };
  });
