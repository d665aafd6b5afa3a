/** Turns a file into what it wants of the ring and of each site, and checks what its schema cannot. */
import { isSameAddressText } from '../../base/address.ts';
import { invisibleHint } from '../../base/invisible.ts';
import { type Result, problem, type Problem, err, ok } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import { spanMsOf } from '../../base/span.ts';
import { harmsOf, partsOfAnyHost } from '../../cluster/cib/harmful-probe.ts';
import { printSpan } from '../../ring/config/duration.ts';
import { excerpt } from '../../ring/config/excerpt.ts';
import { MEMBERS_MAX, keywords, type TicketKey } from '../../ring/config/keywords-and-defaults.ts';
import { memberNameForm, isMemberName } from '../../ring/config/member-name.ts';
import { FAILOVER_MS_MAX } from '../../ring/readiness/tuning.ts';
import type { WantedSite } from '../model.ts';
import { nothingWanted } from '../model.ts';
import {
  faultsOfStanza,
  ticketKeys,
  type TicketOptions,
  timeKeys,
} from '../ring/ticket-stanzas.ts';
import { harmfulResources } from '../site/harmful-resources.ts';
import { locationsIn } from './locations.ts';
import type { ReadFile } from './read-file.ts';
import { fileLimits, type Path, lineOf } from './read-yaml.ts';
import { checkRenames } from './renames.ts';
import type { RingFile } from './schema.ts';
import { type FileTicket } from './schema.ts';
import { wantedSite, type FileScene, kindsIn, listOf, sitesNamed } from './wanted-site.ts';

export interface WantedMember {
  /** Its key in the file, which is its address if it is to get no name. */
  readonly label: string;
  /** An address or a host name, for booth.conf. */
  readonly written: string;
  readonly address: string;
  readonly role: MemberRole;
  readonly site: WantedSite;
}

export interface WantedTicket {
  readonly name: string;
  /** Its previous name. */
  readonly was: string | null;
  readonly options: TicketOptions;
  readonly failoverMs: number | null;
  /** An address. */
  readonly startAt: string | null;
  readonly line: number;
}

export interface WantedRing {
  readonly path: string;
  readonly members: readonly WantedMember[];
  /** By the key of a member. */
  readonly locations: ReadonlyMap<string, string>;
  readonly witness: (NonNullable<RingFile['witness']> & { readonly line: number }) | null;
  readonly tickets: readonly WantedTicket[];
  readonly ignored: readonly string[];
}

export interface Surroundings extends Pick<FileScene, 'kinds'> {
  /** null: it is neither an address nor a host name that resolves. */
  readonly addressOf: (written: string) => string | null;
  readonly readSecret: (path: string) => Result<string, string>;
  readonly prunes: boolean;
}

export function wantedRing(
  { path: file, content, tree }: ReadFile,
  around: Surroundings,
): Result<WantedRing, readonly Problem[]> {
  // A mistake in a resource is found once for each site.
  const problems = new Map<string, Problem>();
  const refuse: FileScene['refuse'] = (path, message, code = 'apply-value') => {
    const line = lineOf(tree, path);
    problems.set(`${line} ${message}`, problem(code, message, { file, line }));
  };
  const members = membersIn(content, around, refuse);
  const sites = new Map(
    members.flatMap(({ label, address, role }) => (role === 'site' ? [[label, address]] : [])),
  );
  const scene: FileScene = {
    kinds: around.kinds,
    content,
    sites,
    locations: locationsIn(content, refuse),
    refuse,
    readSecret: around.readSecret,
    lineOf: (path) => lineOf(tree, path),
  };
  checkSize(scene);
  if (problems.size > 0) return err([...problems.values()]);
  checkRenames(scene);
  const ring: WantedRing = {
    path: file,
    locations: scene.locations,
    tickets: Object.entries(content.tickets ?? {}).map(([name, ticket]) =>
      ticketIn(name, ticket, scene),
    ),
    members: members.map((member) => ({
      ...member,
      site:
        member.role === 'site'
          ? { ...wantedSite(member.label, scene), prunes: around.prunes, mayChangeTickets: true }
          : nothingWanted,
    })),
    witness:
      content.witness === undefined
        ? null
        : { ...content.witness, line: lineOf(tree, ['witness']) },
    ignored: listOf(content.ignore),
  };
  const anyHost = partsOfAnyHost(members);
  for (const { site } of ring.members)
    for (const found of harmfulResources(site, (resource) => harmsOf(resource, anyHost)))
      problems.set(`${found.where?.line} ${found.message}`, {
        ...found,
        where: { file, ...found.where },
      });
  return problems.size === 0 ? ok(ring) : err([...problems.values()]);
}

function membersIn(
  content: RingFile,
  { addressOf }: Surroundings,
  refuse: FileScene['refuse'],
): readonly Omit<WantedMember, 'site'>[] {
  const all = (['site', 'arbitrator'] as const).flatMap((role) =>
    Object.entries(content[`${role}s`] ?? {}).map(([label, written]) => ({
      label,
      written,
      role,
      address: addressOf(written) ?? '',
    })),
  );
  if (all.length > MEMBERS_MAX) {
    refuse(['sites'], `a ring has at most ${MEMBERS_MAX} members`, 'apply-limit');
    return [];
  }
  for (const [index, { label, written, role, address }] of all.entries()) {
    const path = [`${role}s`, label];
    const same = all
      .slice(0, index)
      .find(
        (one) =>
          isSameAddressText(one.address, address) ||
          one.label.toLowerCase() === label.toLowerCase(),
      );
    if (label !== written && !isMemberName(label))
      refuse(path, `${excerpt(label)} must be ${memberNameForm}`);
    if (address === '')
      refuse(
        path,
        `${excerpt(written)} is neither an IP address nor a host name that resolves${invisibleHint(written)}`,
      );
    else if (same !== undefined)
      refuse(path, `${label} has the same name or address as ${same.label}`, 'apply-duplicate');
  }
  if (Object.keys(content.sites).length < 2) refuse(['sites'], 'a ring needs at least two sites');
  if (content.witness !== undefined && all.some(({ role }) => role === 'arbitrator'))
    refuse(
      ['witness'],
      'a ring cannot have both a witness and arbitrators',
      'witness-beside-arbitrator',
    );
  return all;
}

function checkSize({ content, refuse }: FileScene): void {
  const tickets = Object.values(content.tickets ?? {});
  const counts = {
    tickets: tickets.length,
    resources: tickets.flatMap(({ resources = [] }) => resources).length,
  };
  for (const what of ['tickets', 'resources'] as const)
    if (counts[what] > fileLimits[what])
      refuse(
        ['tickets'],
        `the file has ${counts[what]} ${what}; at most ${fileLimits[what]} are allowed`,
        'apply-limit',
      );
}

function ticketIn(name: string, ticket: FileTicket, scene: FileScene): WantedTicket {
  const path = ['tickets', name];
  const options = ticketKeys.flatMap((key) => optionsOf(key, listOf(ticket[key])));
  for (const { key, found } of faultsOfStanza(name, options))
    scene.refuse([...path, key], found.message, found.code);
  const start = ticket['start-at'];
  const isManual = ticket.mode?.toLowerCase() === 'manual';
  const kinds = kindsIn(ticket, scene).map((kind) => kind.name);
  for (const key of [...(ticket.failover === undefined ? [] : ['failover']), ...kinds])
    if (isManual) scene.refuse([...path, key], `${key} needs an automatic ticket`);
  // The ring has one record of copies for each ticket.
  for (const key of kinds.slice(1))
    scene.refuse([...path, key], `a ticket can have only one of ${kinds.join(' and ')}`);
  return {
    name,
    was: ticket.was || null,
    options,
    failoverMs: failoverIn(ticket, [...path, 'failover'], scene),
    startAt:
      start === undefined ? null : (sitesNamed(start, [...path, 'start-at'], scene)[0] ?? ''),
    line: scene.lineOf([...path, 'failover']),
  };
}

/** booth.conf knows only seconds and milliseconds. */
function optionsOf(key: TicketKey, values: readonly string[]): TicketOptions {
  const lines = key === 'weights' && values.length > 0 ? [values.join(',')] : values;
  return lines.map((value) => {
    const spanMs = keywords[key].value.kind === 'span' ? spanMsOf(value) : null;
    return [key, spanMs === null ? value : printSpan(spanMs)];
  });
}

function failoverIn(ticket: FileTicket, path: Path, { content, refuse }: FileScene): number | null {
  if (ticket.failover === undefined) return null;
  const failoverMs = spanMsOf(ticket.failover) ?? Infinity;
  const derived = timeKeys.filter((key) => ticket[key] !== undefined);
  const hosts = Object.keys({ ...content.sites, ...content.arbitrators });
  if (failoverMs > FAILOVER_MS_MAX)
    refuse(
      path,
      `failover must be a time of at most 1h, such as 30s, but is ${excerpt(ticket.failover)}`,
    );
  if (derived.length > 0)
    refuse(
      path,
      `failover cannot be combined with ${derived.join(' and ')}; remove one or the other`,
    );
  if (hosts.length < 3 && content.witness === undefined)
    refuse(
      path,
      'a failover needs a third vote; add an arbitrator or a witness',
      'failover-time-impossible',
    );
  return failoverMs;
}
