/** Reduces resources, tickets and settings to named facts, so that one comparison serves all of them. */
import { createHash } from 'node:crypto';
import { problem, type Problem } from '../base/problem.ts';
import type { Part, Difference, Texts, FoundCluster, Values } from './model.ts';
import { type DataResource, kindFor, type TiedResource } from './model.ts';

export const partOf = (
  kind: string,
  name: string,
  facts: Texts,
  ticket: string | null = null,
): Part => ({ kind, name, ticket, facts, secrets: [] });

/** One part for each name. */
export const valueParts = (
  kind: string,
  values: Texts,
  secrets: readonly string[] = [],
): readonly Part[] =>
  Object.entries(values).map(([name, value]) => ({
    ...partOf(kind, name, { value }),
    secrets: secrets.includes(name) ? ['value'] : [],
  }));

export const mapValues = <A, B>(
  all: Readonly<Record<string, A>>,
  map: (value: A, key: string) => B,
): Record<string, B> =>
  Object.fromEntries(Object.entries(all).map(([key, value]) => [key, map(value, key)]));

export const filterValues = <A>(
  all: Readonly<Record<string, A>>,
  keep: (value: A, key: string) => boolean,
): Record<string, A> =>
  Object.fromEntries(Object.entries(all).filter(([key, value]) => keep(value, key)));

/** In the file, as in the commands, an empty value means that the name is not set. */
export const withoutEmpty = (values: Texts): Texts => filterValues(values, (value) => value !== '');

const prefixed = (prefix: string, values: Texts): Texts =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`${prefix} ${name}`, value]));

export const operationsText = (all: readonly Texts[]): string =>
  all
    .map(
      (options) =>
        Object.entries(options)
          .map((pair) => pair.join('='))
          .toSorted()
          .join(' ') || 'defaults',
    )
    .toSorted()
    .join('; ');

export const resourcePart = (resource: TiedResource): Part => ({
  ...partOf(
    'resource',
    resource.name,
    withoutEmpty({
      agent: resource.agent,
      ticket: resource.ticket,
      after: resource.after.toSorted().join(', '),
      'loss-policy': resource.lossPolicy ?? '',
      clone: resource.clone === null ? '' : 'true',
      ...prefixed('parameter', resource.parameters),
      'parameters from files': resource.secrets.toSorted().join(', '),
      ...prefixed('operation', mapValues(resource.allOperations, operationsText)),
      ...prefixed('meta', resource.meta),
      ...prefixed('clone', resource.clone ?? {}),
    }),
    resource.ticket,
  ),
  secrets: resource.secrets.map((name) => `parameter ${name}`),
});

export const dataSettingParts = (
  { title }: Pick<DataResource, 'title'>,
  ticket: string,
  settings: Texts,
  secrets: readonly string[] = [],
): readonly Part[] =>
  valueParts(`${title} setting of ${ticket}:`, settings, secrets).map((part) => ({
    ...part,
    ticket,
  }));

/** What a file can express. */
export const clusterParts = (
  { resources, databases, properties }: FoundCluster,
  kinds: readonly DataResource[],
): readonly Part[] => [
  ...databases.flatMap((data) => {
    const kind = kindFor(kinds, data);
    if (kind === undefined) return [];
    const facts = {
      ...kind.comparedFacts(data.parameters),
      'settings from files': data.secrets.toSorted().join(', '),
    };
    return partOf(kind.noun, data.ticket, withoutEmpty(facts), data.ticket);
  }),
  ...resources.map(resourcePart),
  ...valueParts('property', properties),
];

/** Identifies the resources of these tickets, so that a site can refuse a step that was planned for others. */
export function definitionDigest(
  { resources }: FoundCluster,
  scope: readonly (string | null)[],
): string {
  const tickets = new Set(scope);
  const parts = resources.filter(({ ticket }) => tickets.has(ticket)).map(resourcePart);
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex');
}

export const keyOfPart = ({ kind, name }: Pick<Part, 'kind' | 'name'>): string => `${kind} ${name}`;

export function differencesOf(
  before: readonly Part[],
  after: readonly Part[],
): readonly Difference[] {
  const old = new Map(before.map((part) => [keyOfPart(part), part]));
  const kept = new Set(after.map(keyOfPart));
  return [
    ...after.flatMap((part) => {
      const was = old.get(keyOfPart(part));
      const details = detailsOf(was ?? { ...part, facts: {} }, part);
      if (was === undefined) return differenceAbout(part, 'created', details);
      return details.length === 0 ? [] : differenceAbout(part, 'changed', details);
    }),
    ...before
      .filter((part) => !kept.has(keyOfPart(part)))
      .map((part) => differenceAbout(part, 'removed')),
  ];
}

export const differenceAbout = (
  { kind, name, ticket }: Part,
  state: Difference['state'],
  details: Difference['details'] = [],
): Difference => ({ kind, name, ticket, state, details });

const detailsOf = (before: Part, after: Part): Difference['details'] =>
  Object.keys({ ...after.facts, ...before.facts }).flatMap((key) => {
    const [from = null, to = null] = [before.facts[key], after.facts[key]];
    return from === to
      ? []
      : { key, from, to, isSecret: [before, after].some(({ secrets }) => secrets.includes(key)) };
  });

/** The wanted values, with those that the site keeps. `missing`: what it should keep, and does not have. */
export function withKept(
  { values, kept }: Values,
  present: Texts,
): { readonly values: Texts; readonly missing: readonly string[] } {
  const own = filterValues(present, (_, name) => kept.includes(name));
  return {
    values: { ...values, ...own },
    missing: kept.filter((name) => !Object.hasOwn(own, name)),
  };
}

export const nothingToKeep = (name: string): Problem =>
  problem(
    'apply-secret',
    `there is no value of "${name}" to keep; write { file: PATH } instead of { keep: true }`,
  );
