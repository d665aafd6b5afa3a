/** The keys of the file that describes a ring. The reader and the JSON Schema for editors are both made from this. */
import * as Type from 'typebox';
import type {
  Static,
  TArray,
  TObject,
  TOptional,
  TProperties,
  TRecord,
  TSchema,
  TString,
  TUnion,
} from 'typebox';
import { keywords, type TicketKey } from '../../ring/config/keywords-and-defaults.ts';
import { type LocalKey, localKeys } from '../../ring/config/local-config.ts';

export const closed = <P extends TProperties>(properties: P, description: string): TObject<P> =>
  Type.Object(properties, { additionalProperties: false, description });

export const text = (description: string): TOptional<TString> =>
  Type.Optional(Type.String({ description }));

export const mapOf = <S extends TSchema>(
  value: S,
  description: string,
): TOptional<TRecord<'^.*$', S>> =>
  Type.Optional(Type.Record(Type.String(), value, { description }));

const oneOrMore = <S extends TSchema>(item: S, description: string): TUnion<[S, TArray<S>]> =>
  Type.Union([item, Type.Array(item)], { description });

export const names = (description: string): TOptional<TUnion<[TString, TArray<TString>]>> =>
  Type.Optional(oneOrMore(Type.String(), description));

const Secret = closed(
  {
    file: text('a file on the host that runs geo apply, which only its owner can read'),
    keep: Type.Optional(Type.Enum(['true'], { description: 'leave the value that the site has' })),
  },
  'a value that is not written in this file',
);

export const Value = Type.Union([Type.String(), Secret]);
export type Value = Static<typeof Value>;

const Operation = closed(
  {
    timeout: text('how long it may take, such as 20s'),
    interval: text('how often a monitor runs'),
    role: text('the role in which a monitor runs'),
    'on-fail': text('what the cluster does after a failure'),
    enabled: text('false: it does not run'),
    'start-delay': text('the delay before the first run'),
    'interval-origin': text('the time from which the interval counts'),
    'record-pending': text('whether the cluster records it while it runs'),
    description: text('for people'),
    OCF_CHECK_LEVEL: text('how thorough a monitor is'),
  },
  'the options of an operation',
);

const resourceFields = {
  agent: text('such as ocf:heartbeat:apache or systemd:nginx'),
  parameters: mapOf(Value, 'as in "geo resource describe AGENT"'),
  operations: mapOf(
    oneOrMore(
      Operation,
      'changes what the agent recommends; a list of several replaces it; []: none',
    ),
    'by action, such as stop',
  ),
  meta: mapOf(Type.String(), 'meta attributes, such as kill-at-deadline'),
  clone: mapOf(Type.String(), 'makes it a clone with these meta attributes, such as promotable'),
  'loss-policy': Type.Optional(
    Type.Enum(['stop', 'demote', 'fence', 'freeze'], {
      description: 'what the loss of the ticket does',
    }),
  ),
  after: names('the resources that it needs; default: the one above it'),
};

export const overrides = <P extends TProperties>(
  fields: P,
): TOptional<TRecord<'^.*$', TObject<P>>> =>
  mapOf(closed(fields, 'what differs at this site'), 'by the name of a site');

const FileResource = closed(
  {
    name: Type.String({ description: 'the id of the resource' }),
    was: text('its previous name, to rename it'),
    ...resourceFields,
    agent: Type.String({ description: 'such as ocf:heartbeat:apache or systemd:nginx' }),
    sites: names('the sites that have it; default: all'),
    at: overrides(resourceFields),
  },
  'a resource that follows the ticket',
);
export type FileResource = Static<typeof FileResource>;

const option = (key: TicketKey): TOptional<TString> => text(keywords[key].help);

const ticketFields = {
  was: text('its previous name, to rename it'),
  failover: text('the longest time until another site takes over, such as 30s'),
  'start-at': text('the site that gets the ticket if it was never granted'),
  expire: option('expire'),
  'short-lease': text('replaces expire while a failover is possible'),
  'short-renewal': text('replaces renewal-freq if the ticket has a short-lease'),
  'renewal-freq': option('renewal-freq'),
  timeout: option('timeout'),
  retries: option('retries'),
  'acquire-after': option('acquire-after'),
  'before-acquire-handler': option('before-acquire-handler'),
  'attr-prereq': names(keywords['attr-prereq'].help),
  mode: option('mode'),
  weights: names(keywords.weights.help),
};
const resources = Type.Optional(
  Type.Array(FileResource, { description: 'they start in this order' }),
);

/** Without the keys of the kinds of data. */
const FileTicket = Type.Object({ ...ticketFields, resources });
export type FileTicket = Static<typeof FileTicket>;

const helpOf = (key: LocalKey): string => localKeys[key].replace(/^only in the file[^:]*: /, '');

/** The other keys of NAME.local.conf decide how a host is reached, so they must be set before it joins. */
const settingFields = {
  prefer: names(helpOf('prefer')),
  'failover-sites': names(helpOf('failover-sites')),
  drill: names(helpOf('drill')),
  'health-check': names(helpOf('health-check')),
  'move-on-failure': text(helpOf('move-on-failure')),
  'handler-dry-run': text(helpOf('handler-dry-run')),
  'check-listen': text(helpOf('check-listen')),
  'api-certificate': text(helpOf('api-certificate')),
  'api-certificate-key': text(helpOf('api-certificate-key')),
  'trusted-proxy': text(helpOf('trusted-proxy')),
  watchdog: text(helpOf('watchdog')),
  'self-fence': text(helpOf('self-fence')),
  'dead-man': text(helpOf('dead-man')),
  'event-agent': text(helpOf('event-agent')),
  webhook: Type.Optional(Type.Union([Type.String(), Secret], { description: helpOf('webhook') })),
  'webhook-secret': text(helpOf('webhook-secret')),
  'webhook-ca': text(helpOf('webhook-ca')),
};
export const settingKeys: readonly string[] = Object.keys(settingFields);

const siteFields = {
  settings: Type.Optional(closed(settingFields, 'lines of NAME.local.conf')),
  properties: mapOf(Type.String(), 'properties of the cluster, as in "geo property set"'),
};

/** The type of a file. Files are read with `ringFileSchema`. */
export const RingFile = Type.Object({
  $schema: text('for editors'),
  sites: Type.Record(Type.String(), Type.String(), {
    description: 'the address of each site, by its name',
  }),
  arbitrators: mapOf(Type.String(), 'the address of each arbitrator, by its name'),
  witness: Type.Optional(
    closed(
      {
        url: Type.String({ description: 'https://HOST/BUCKET/KEY' }),
        credentials: text('a file on the host that runs geo apply, which only its owner can read'),
        region: text('default: from the URL, else us-east-1'),
      },
      'an object in S3 or Azure as the third vote',
    ),
  ),
  locations: mapOf(
    oneOrMore(Type.String(), 'the names of its members'),
    'members that can fail together, by the name of their location',
  ),
  tickets: mapOf(FileTicket, 'by name'),
  ...siteFields,
  at: overrides(siteFields),
  ignore: names('what you manage by hand, so that geo diff does not report it'),
});
export type RingFile = Static<typeof RingFile>;

export interface KeyOfKind {
  readonly name: string;
  /** What may follow its key in a ticket. */
  readonly schema: TSchema;
}

export function ringFileSchema(kinds: readonly KeyOfKind[]): TObject {
  const data = Object.fromEntries(kinds.map(({ name, schema }) => [name, Type.Optional(schema)]));
  const ticket = closed({ ...ticketFields, ...data, resources }, 'the right to run a service');
  return Type.Object(
    { ...RingFile.properties, tickets: mapOf(ticket, 'by name') },
    {
      additionalProperties: false,
      patternProperties: { '^x-': {} },
      title: 'A ring of geobooth, for geo apply',
    },
  );
}
