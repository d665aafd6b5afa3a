/** Finds what a file wants of one site: it applies `at`, reads secrets, and puts addresses in place of names. */
import { isSameAddressText } from '../../base/address.ts';
import type { Problem, Result } from '../../base/problem.ts';
import { nearest } from '../../base/spelling.ts';
import { listed } from '../../cluster/cib/edit/document.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import { excerpt } from '../../ring/config/excerpt.ts';
import type { Values, WantedSite, WantedData } from '../model.ts';
import { type WantedResource, dataResourceId } from '../model.ts';
import { withoutEmpty, mapValues } from '../parts.ts';
import { faultsOfSetting } from '../site/local-settings.ts';
import { overridesOf } from './site-overrides.ts';
import type { Path } from './read-yaml.ts';
import type { RingFile } from './schema.ts';
import { type FileResource, type FileTicket, type KeyOfKind, type Value } from './schema.ts';

export interface ReadableKind extends KeyOfKind {
  /** `written` matches the schema, and is found at `path`. */
  readonly read: (
    written: unknown,
    place: { readonly ticket: string; readonly path: Path },
    scene: SiteScene,
  ) => WantedData;
}

export interface FileScene {
  readonly kinds: readonly ReadableKind[];
  readonly content: RingFile;
  /** Addresses by name. */
  readonly sites: ReadonlyMap<string, string>;
  /** By the name of a member. */
  readonly locations: ReadonlyMap<string, string>;
  readonly readSecret: (path: string) => Result<string, string>;
  readonly lineOf: (path: Path) => number;
  readonly refuse: (path: Path, message: string, code?: Problem['code']) => void;
}

export const listOf = (value: string | readonly string[] | undefined): string[] =>
  [value ?? []].flat().filter((one) => one !== '');

function unknownName(what: string, name: string, known: readonly string[]): string {
  const meant = nearest(name, known);
  const hint =
    meant === null
      ? known.length === 0
        ? ''
        : `; expected ${listed(known)}`
      : `; did you mean ${meant}?`;
  return `${excerpt(name)} is not ${what}${hint}`;
}

/** The addresses of its sites, in the order of its list; empty: the name is no location, or one without sites. */
const sitesInLocation = (name: string, { sites, locations }: FileScene): readonly string[] =>
  [...locations].flatMap(([label, location]) =>
    location === name ? (sites.get(label) ?? []) : [],
  );

function unknownPlace(name: string, scene: FileScene): string {
  const locations = new Set(
    [...scene.sites.keys()].flatMap((one) => scene.locations.get(one) ?? []),
  );
  const what =
    locations.size === 0 ? 'a site of this file' : 'a site of this file, or the location of one';
  return unknownName(what, name, [...scene.sites.keys(), ...locations]);
}

/** The address of that site, or those of the sites in that location. */
export function sitesNamed(name: string, path: Path, scene: FileScene): readonly string[] {
  const { sites, refuse } = scene;
  const address =
    sites.get(name) ?? [...sites.values()].find((one) => isSameAddressText(one, name));
  const found = address === undefined ? sitesInLocation(name, scene) : [address];
  if (found.length === 0) refuse(path, unknownPlace(name, scene));
  return found;
}

/** The keys of `at` that apply to the site, the weaker one first. */
const placesOf = ({ site, locations }: SiteScene): readonly string[] => [
  ...listOf(locations.get(site)),
  site,
];

export interface SiteScene extends FileScene {
  readonly site: string;
}

/** The kinds whose keys the ticket has. */
export const kindsIn = (ticket: FileTicket, { kinds }: FileScene): readonly ReadableKind[] =>
  kinds.filter(({ name }) => Object.hasOwn(ticket, name));

export const dataResourcesIn = (name: string, ticket: FileTicket, scene: FileScene): string[] =>
  kindsIn(ticket, scene).map((kind) => dataResourceId({ kind: kind.name, ticket: name }));

function dataOf(name: string, ticket: FileTicket, scene: SiteScene): readonly WantedData[] {
  const written: Readonly<Record<string, unknown>> = ticket;
  return kindsIn(ticket, scene).map((kind) => ({
    ...kind.read(written[kind.name], { ticket: name, path: ['tickets', name, kind.name] }, scene),
    kind: kind.name,
  }));
}

export function wantedSite(site: string, file: FileScene): WantedSite {
  const scene = { ...file, site };
  const { content } = file;
  const tickets = Object.entries(content.tickets ?? {});
  const own = overrideIn(content, [], scene);
  const taken = new Set(tickets.flatMap(([name, ticket]) => dataResourcesIn(name, ticket, scene)));
  const renamed = tickets.flatMap(([name, { was }]) => (was ? [[name, was] as const] : []));
  const resources = tickets.flatMap(([name, ticket]) => resourcesOf(name, ticket, taken, scene));
  return {
    tickets: tickets.map(([name]) => name),
    ...(renamed.length > 0 && { renamedTickets: Object.fromEntries(renamed) }),
    resources,
    databases: tickets.flatMap(([name, ticket]) => dataOf(name, ticket, scene)),
    properties: { ...content.properties, ...own?.properties },
    settings: settingsIn(content.settings ?? {}, own?.settings ?? {}, scene),
    handlers: tickets.flatMap(([, ticket]) =>
      listOf(ticket['before-acquire-handler']?.trim().split(/\s/, 1)),
    ),
    ignored: listOf(content.ignore),
    prunes: false,
    overrides: overridesOf(content, placesOf(scene), resources),
  };
}

/** What `at` says for the location of the site, and on top of that for the site itself. */
export function overrideIn<T extends object>(
  { at = {} }: { readonly at?: Readonly<Record<string, T>> },
  path: Path,
  scene: SiteScene,
): T | undefined {
  for (const name of Object.keys(at))
    if (!scene.sites.has(name) && sitesInLocation(name, scene).length === 0)
      scene.refuse([...path, 'at', name], unknownPlace(name, scene), 'apply-unknown-key');
  const [first, second] = placesOf(scene)
    .filter((name) => Object.hasOwn(at, name))
    .map((name) => at[name]);
  return first && second ? merged(first, second, 1) : first;
}

const isMap = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** `depth`: how many levels of maps below this one are merged too. Only operations have a second one. */
function merged<T extends object>(weaker: T, stronger: T, depth: number): T {
  const below = new Map<string, unknown>(depth > 0 ? Object.entries(weaker) : []);
  const maps = Object.entries(stronger).flatMap(([key, value]: [string, unknown]) => {
    const other = below.get(key);
    return isMap(other) && isMap(value)
      ? [[key, merged(other, value, Number(key === 'operations'))] as const]
      : [];
  });
  return { ...weaker, ...stronger, ...Object.fromEntries(maps) };
}

/** The path of the part of `at` that has set a value; empty: none has. */
function pathInOverrides<T>(
  { at = {} }: { readonly at?: Readonly<Record<string, T>> },
  scene: SiteScene,
  has: (part: T | undefined) => boolean,
): Path {
  const place = placesOf(scene).findLast((name) => has(at[name]));
  return place === undefined ? [] : ['at', place];
}

export function valuesIn(
  written: Readonly<Record<string, Value>>,
  pathOf: (name: string) => Path,
  { readSecret, refuse }: FileScene,
): Values {
  const found: Values = { values: {}, secrets: [], kept: [] };
  for (const [name, value] of Object.entries(written)) {
    if (typeof value === 'string') found.values[name] = value;
    else if (Object.keys(value).length !== 1)
      refuse(pathOf(name), `${name} needs either file or keep`);
    else if (value.file === undefined) found.kept.push(name);
    else {
      const secret = readSecret(value.file);
      if (secret.ok) found.values[name] = secret.value;
      else refuse(pathOf(name), `${name}: ${secret.error}`, 'apply-secret');
      found.secrets.push(name);
    }
  }
  return found;
}

function resourcesOf(
  ticket: string,
  fields: FileTicket,
  taken: Set<string>,
  scene: SiteScene,
): readonly WantedResource[] {
  const earlier = dataResourcesIn(ticket, fields, scene);
  return (fields.resources ?? []).flatMap((written, index) => {
    const path = ['tickets', ticket, 'resources', index];
    if (taken.has(written.name))
      scene.refuse(
        path,
        `there is already a resource ${excerpt(written.name)}; choose another name`,
        'apply-duplicate',
      );
    taken.add(written.name);
    const sites = listOf(written.sites ?? scene.site).flatMap((name) =>
      sitesNamed(name, [...path, 'sites'], scene),
    );
    if (!sites.includes(scene.sites.get(scene.site) ?? '')) return [];
    const resource = resourceOf({ after: earlier.slice(-1), ...written }, path, scene);
    const { name, after, meta } = resource;

    const type = resource.agent.replace(/^.*:geobooth:/, '');
    if (scene.kinds.some((kind) => kind.name === type))
      scene.refuse([...path, 'agent'], `use the key ${type} of the ticket instead of this agent`);
    for (const key of Object.keys(meta).filter((one) => one.startsWith('geobooth-')))
      scene.refuse([...path, 'meta', key], `geo apply sets ${key} itself`);
    for (const first of after.filter((one) => !earlier.includes(one)))
      scene.refuse(
        [...path, 'after'],
        unknownName(`a resource of ticket ${ticket} above ${name}`, first, earlier),
      );

    earlier.push(name);
    return { ...resource, ticket };
  });
}

function resourceOf(
  written: FileResource,
  path: Path,
  scene: SiteScene,
): Omit<WantedResource, 'ticket'> {
  const own = overrideIn(written, path, scene) ?? {};
  const { name, agent, clone, after, 'loss-policy': lossPolicy = null } = { ...written, ...own };
  const parameters = { ...written.parameters, ...own.parameters };
  const pathOf = (key: string): Path => [
    ...path,
    ...pathInOverrides(written, scene, (part) => part?.parameters?.[key] !== undefined),
    'parameters',
    key,
  ];
  const operations = mapValues({ ...written.operations, ...own.operations }, (options, action) => {
    const common = written.operations?.[action];
    return (
      Array.isArray(options) ? options : [{ ...(Array.isArray(common) ? {} : common), ...options }]
    ).map(withoutEmpty);
  });
  return {
    name,
    ...(written.was ? { was: written.was } : {}),
    agent,
    operations,
    lossPolicy,
    parameters: valuesIn(parameters, pathOf, scene),
    meta: withoutEmpty({ ...written.meta, ...own.meta }),
    clone: clone === undefined ? null : withoutEmpty({ ...written.clone, ...own.clone }),
    after: [...new Set(listOf(after))],
    line: scene.lineOf(path),
    parameterLines: mapValues(parameters, (_, key) => scene.lineOf(pathOf(key))),
  };
}

type Settings = NonNullable<RingFile['settings']>;

function settingsIn(common: Settings, own: Settings, scene: SiteScene): Values {
  const pathOf = (key: string): Path => [
    ...pathInOverrides(scene.content, scene, (part) => Object.hasOwn(part?.settings ?? {}, key)),
    'settings',
    key,
  ];
  const joined = mapValues<Value | string[], Value>({ ...common, ...own }, (value) =>
    Array.isArray(value) ? value.join('\n') : value,
  );
  const found = valuesIn(joined, pathOf, scene);
  const values = mapValues(found.values, (value, key) => {
    const lines = listOf(value.split('\n'))
      .map((line) => settingLine(key, line, pathOf(key), scene))
      .join('\n');
    for (const fault of faultsOfSetting(key, lines))
      scene.refuse(pathOf(key), fault.message, fault.code);
    return lines;
  });
  return { ...found, values };
}

/** Ansible and other tools of YAML 1.1 turn `on` into `true` when they write a file. */
function settingLine(key: string, line: string, path: Path, scene: SiteScene): string {
  const isOn = key === 'move-on-failure' || key === 'dead-man' ? parseBoolean(line) : null;
  if (isOn !== null) return isOn ? 'on' : 'off';
  const [first = '', ...rest] = line.trim().split(/\s+/);
  const tickets = [...Object.keys(scene.content.tickets ?? {}), ...listOf(scene.content.ignore)];
  if (['prefer', 'failover-sites', 'drill'].includes(key) && !tickets.includes(first))
    scene.refuse(
      path,
      `${key} must begin with a ticket name, but ${unknownName('a ticket of this file', first, tickets)}`,
    );
  const addressesOf = (word: string): readonly string[] => {
    const found = sitesNamed(word, path, scene);
    return found.length === 0 ? [word] : found;
  };
  // With addresses, the list stays right while a location is renamed.
  if (key === 'failover-sites') {
    const all = rest.flatMap(addressesOf);
    return [first, ...(all.length > rest.length ? new Set(all) : all)].join(' ');
  }
  const isSite = (word: string, index: number): boolean =>
    key === 'prefer' && index === 0 && sitesInLocation(word, scene).length === 0;
  return [
    first,
    ...rest.flatMap((word, index) => (isSite(word, index) ? addressesOf(word) : word)),
  ].join(' ');
}
