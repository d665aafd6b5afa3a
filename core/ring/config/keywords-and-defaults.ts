/**
 * The table of all keys of booth.conf. Parser, checks, printer, `--help` and manual use
 * it, so that they cannot disagree.
 */

/** Allowed values. Durations are in milliseconds here; in the file, in seconds or with `ms`. */
export type ValueRule =
  | { readonly kind: 'words'; readonly words: readonly string[]; readonly byDefault: string }
  | {
      readonly kind: 'integer';
      readonly min: number;
      readonly max: number;
      readonly byDefault: number;
    }
  | { readonly kind: 'span'; readonly minMs: number; readonly defaultMs: number | null }
  | { readonly kind: 'text'; readonly form: string; readonly maxBytes: number };

export interface Keyword {
  /** `global` keys may stand anywhere; `ticket` keys only below a ticket line. */
  readonly scope: 'global' | 'ticket';
  readonly value: ValueRule;
  /** What a second line with this key does: replace the first, add to it, or cause an error. */
  readonly repeated: 'replaces' | 'adds' | 'refused';
  /** Whether later tickets inherit it from `__defaults__`; null for global keys. */
  readonly inDefaults: 'inherited' | 'ignored' | null;
  readonly help: string;
}

/** The longest key and the longest value, in bytes. Some values may only be shorter. */
export const WORD_BYTES_MAX = 64;

/**
 * The longest duration, in milliseconds.
 *
 * Differs from booth: durations above 2147483 s are refused. booth stores milliseconds in 32 bits without a
 * range check, so that it turns a larger number into another one, or refuses it by chance.
 */
export const SPAN_MS_MAX = 2_147_483_000;

export const PORT_BY_DEFAULT = 9929;
export const MEMBERS_MAX = 16;

/** The name of the stanza whose values are the defaults of later tickets. */
export const DEFAULTS_STANZA = '__defaults__';

const text = (form: string, maxBytes = WORD_BYTES_MAX) =>
  ({ kind: 'text', form, maxBytes }) as const;

const table = {
  transport: {
    scope: 'global',
    value: { kind: 'words', words: ['UDP'], byDefault: 'UDP' },
    repeated: 'refused',
    inDefaults: null,
    help: 'protocol between members; clients always use TCP',
  },
  port: {
    scope: 'global',
    value: { kind: 'integer', min: 1, max: 65535, byDefault: PORT_BY_DEFAULT },
    repeated: 'adds',
    inDefaults: null,
    help: 'UDP and TCP port of the members listed after this line',
  },
  name: {
    scope: 'global',
    value: text('text without /', 62),
    repeated: 'replaces',
    inDefaults: null,
    help: 'configuration name; by default the file name without its extension',
  },
  authfile: {
    scope: 'global',
    value: text('path'),
    repeated: 'replaces',
    inDefaults: null,
    help: 'file with the shared key; without a key, messages are not authenticated',
  },
  'enable-authfile': {
    scope: 'global',
    value: { kind: 'words', words: ['yes', 'on', '1'], byDefault: 'yes' },
    repeated: 'replaces',
    inDefaults: null,
    help: 'needed by patched builds of booth to use authfile; geobooth always uses authfile',
  },
  maxtimeskew: {
    scope: 'global',
    value: { kind: 'integer', min: 1, max: 2147483647, byDefault: 600 },
    repeated: 'replaces',
    inDefaults: null,
    help: 'seconds an authenticated message may be older or newer than the local clock',
  },
  debug: {
    scope: 'global',
    value: { kind: 'integer', min: -2147483648, max: 2147483647, byDefault: 0 },
    repeated: 'replaces',
    inDefaults: null,
    help: 'debug level of the daemon; the number of -D flags counts if it is higher',
  },
  site: {
    scope: 'global',
    value: text('address or host name', 63),
    repeated: 'adds',
    inDefaults: null,
    help: 'a member that can hold tickets; sites and arbitrators together at most 16',
  },
  arbitrator: {
    scope: 'global',
    value: text('address or host name', 63),
    repeated: 'adds',
    inDefaults: null,
    help: 'a member that only votes',
  },
  location: {
    scope: 'global',
    value: text('a name, and members as in their own lines', Infinity),
    repeated: 'adds',
    inDefaults: null,
    help: 'members that can fail together, such as those of one data centre; the line begins with "#geobooth:"',
  },
  'site-user': accountKey('accepted for compatibility, no effect: a site needs root'),
  'site-group': accountKey('accepted for compatibility, no effect: a site needs root'),
  'arbitrator-user': accountKey('the user of an arbitrator that root starts by hand'),
  'arbitrator-group': accountKey('its group; default: that of the user'),
  ticket: {
    scope: 'global',
    value: text('letters, digits, - and /, or __defaults__', 63),
    repeated: 'adds',
    inDefaults: null,
    help: 'starts a ticket; the ticket keys below this line belong to it',
  },
  expire: {
    scope: 'ticket',
    value: { kind: 'span', minMs: 1, defaultMs: 600_000 },
    repeated: 'replaces',
    inDefaults: 'inherited',
    help: 'how long after a renewal no other site may take the ticket; the lease of the holder is 15.5 % shorter',
  },
  timeout: {
    scope: 'ticket',
    value: { kind: 'span', minMs: 1, defaultMs: 5000 },
    repeated: 'replaces',
    inDefaults: 'inherited',
    help: 'how long to wait for answers; also the length of an election',
  },
  retries: {
    scope: 'ticket',
    value: { kind: 'integer', min: 3, max: 100, byDefault: 10 },
    repeated: 'replaces',
    inDefaults: 'inherited',
    help: 'how often an unanswered message is sent again',
  },
  'short-lease': {
    scope: 'ticket',
    value: { kind: 'span', minMs: 1, defaultMs: null },
    repeated: 'replaces',
    inDefaults: 'ignored',
    help: 'replaces expire while a failover is possible; its line begins with #geobooth:',
  },
  'short-renewal': {
    scope: 'ticket',
    value: { kind: 'span', minMs: 1, defaultMs: null },
    repeated: 'replaces',
    inDefaults: 'ignored',
    help: 'replaces renewal-freq if the ticket has a short-lease; its line begins with #geobooth:',
  },
  'renewal-freq': {
    scope: 'ticket',
    value: { kind: 'span', minMs: 1, defaultMs: null },
    repeated: 'replaces',
    inDefaults: 'ignored',
    help: 'how often the lease is renewed; by default half of expire',
  },
  // Differs from booth: without `acquire-after`, a new holder waits for as long as the stops of the last holder may take beyond
  // its lease; booth does not wait. So booth's own acceptance tests `failover`, `split_leader` and `split_edge` pass only with
  // `acquire-after = 0`. No value skips the wait for a site that still runs the resources or cannot stop them.

  'acquire-after': {
    scope: 'ticket',
    value: { kind: 'span', minMs: 0, defaultMs: null },
    repeated: 'replaces',
    inDefaults: 'ignored',
    help: 'how long another site waits after the promises to a silent holder before it starts the resources; by default the time that the holder needs beyond the lease to stop them; there is no wait after a confirmed stop',
  },
  'before-acquire-handler': {
    scope: 'ticket',
    value: text('program or folder, then at most 14 arguments'),
    repeated: 'replaces',
    inDefaults: 'ignored',
    help: 'runs before the ticket is acquired or renewed; if it fails, the site gives up the ticket',
  },
  'attr-prereq': {
    scope: 'ticket',
    value: text('auto|manual NAME eq|ne VALUE'),
    repeated: 'adds',
    inDefaults: 'ignored',
    help: 'condition on a geo attribute of the site; all conditions must be met before it gets the ticket',
  },
  mode: {
    scope: 'ticket',
    value: { kind: 'words', words: ['automatic', 'manual'], byDefault: 'automatic' },
    repeated: 'replaces',
    inDefaults: 'inherited',
    help: 'manual: only operators grant and revoke the ticket, without lease, election and quorum',
  },
  weights: {
    scope: 'ticket',
    value: text('at most 16 integers'),
    repeated: 'replaces',
    inDefaults: 'inherited',
    help: 'one for each site: after a loss, the site with the higher weight starts an election first; booth ignores them',
  },
} as const satisfies Record<string, Keyword>;

function accountKey(help: string) {
  return {
    scope: 'global',
    value: text('name'),
    repeated: 'replaces',
    inDefaults: null,
    help,
  } as const;
}

type Table = typeof table;
export type KeywordName = keyof Table;
type NameOfScope<Scope> = {
  [Name in KeywordName]: Table[Name]['scope'] extends Scope ? Name : never;
}[KeywordName];
export type GlobalKey = NameOfScope<'global'>;
export type TicketKey = NameOfScope<'ticket'>;

export const keywords: { readonly [Name in KeywordName]: Table[Name] } = table;

export const keywordNames = Object.keys(table) as readonly KeywordName[];

/** Keys are case-sensitive. */
export const isKeyword = (key: string): key is KeywordName => Object.hasOwn(table, key);

export const isTicketKey = (key: KeywordName): key is TicketKey => table[key].scope === 'ticket';
