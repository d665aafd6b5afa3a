/**
 * Reads geobooth's own settings of one host, from `NAME.local.conf` next to booth.conf or from flags. They cannot
 * be in booth.conf, because booth refuses unknown keys.
 */
import { parseAddress } from '../../base/address.ts';
import { withoutByteOrderMark } from '../../base/file-text.ts';
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { Refusal } from './duration.ts';
import { excerpt } from './excerpt.ts';
import { keywords } from './keywords-and-defaults.ts';
import { linesOf, textOf, byteLength, readStatement, reportHash } from './line-syntax.ts';
import type { ApiPlace, LocalConfig } from './model.ts';
import { drillDateForm, readDrillDate } from './drill-date.ts';
import { readFailoverSites } from './failover-sites.ts';
import { healthCheckForm, readHealthCheck } from './health-check.ts';
import { isMemberName, memberNameForm } from './member-name.ts';
import { newReport } from './collect-problems.ts';
import { preferenceForm, readPreference } from './preferred-site.ts';
import { nearest } from '../../base/spelling.ts';
import { wordsOf } from './attr-prereq.ts';

/** The settings from one source. Missing ones come from the next source. */
export type LocalSettings = { readonly [Key in keyof LocalConfig]?: LocalConfig[Key] | undefined };

export interface ParsedLocalSettings {
  readonly settings: LocalSettings;
  readonly problems: readonly Problem[];
}

/** The keys of the file with their help. Flags have the same names. */
export const localKeys = {
  self: 'address of this member, as in booth.conf; by default detected from the addresses of this host',
  'member-name':
    'only in the file: name by which all members show this one; by default the host name, or the cluster name at a Pacemaker site',
  cluster:
    'cluster that runs the resources of the tickets here: embedded, pacemaker or none; by default pacemaker if this host is a node of a Pacemaker cluster and did not last run with the embedded cluster, else embedded',
  'state-dir': 'folder for durable state, an absolute path; by default /var/lib/geobooth/NAME',
  listen: "IP address to listen on instead of the member's own, for address translation (NAT)",
  'api-listen':
    'HTTPS for other hosts: port, IP address, or both ([::1]:19929), or off; by default port 19929 on the address that the member listens on',
  'api-certificate':
    'only in the file: PEM file with a certificate of your own and its chain, which HTTPS shows to browsers and other programs; a renewed file is used without a restart',
  'api-certificate-key':
    'only in the file: PEM file with the private key of that certificate; by default the same file',
  'check-listen':
    'only in the file: PORT or ADDRESS:PORT for plain HTTP that serves only held-here, up-here and standby-here, for load balancers; by default off',
  'trusted-proxy':
    'only in the file: IP addresses of reverse proxies in front of the web page; request limits then apply to the clients named in X-Forwarded-For',
  watchdog:
    'watchdog device, for instance /dev/watchdog: it resets the host when resources do not stop',
  'self-fence':
    'command that fences this host when resources do not stop: program and arguments, separated by spaces',
  'dead-man':
    'with Pacemaker: on (default) or off; on: the cluster itself stops the resources of a ticket when its lease expires',
  prefer:
    'only in the file, one line for each ticket: TICKET and a site or location, then when the ticket returns there: never, manual, after-stable 30m, window 02:00-04:00',
  drill:
    'only in the file, one line for each date: TICKET DAY HH:MM, then stay 10m, target 60s; the site that holds the ticket then rehearses a failover (geo drill)',
  'failover-sites':
    'only in the file, one line for each ticket: TICKET SITE..., the sites or locations that take the ticket after a failure, the first choice first; by default all sites',
  'move-on-failure':
    'only in the file: on or off; on: a ticket moves to a ready site if its service stays down or keeps crashing here; by default on if another member has it on',
  'health-check':
    'only in the file, one line for each check: SCORE SECONDS PROGRAM..., run every SECONDS; the site takes no ticket automatically unless at least half of the scores pass',
  'handler-dry-run':
    'only in the file: tickets, or all, whose before-acquire-handler is safe to run at any time; geobooth runs it with GEOBOOTH_DRY_RUN=1 to see whether it would succeed; handlers that mention this variable need no entry',
  'event-agent':
    'only in the file: absolute path of a program that runs for every event of a ticket; an argument after it is passed as the recipient',
  webhook: 'only in the file: http or https address that every event of a ticket is posted to',
  'webhook-secret':
    'only in the file: file with the secret that signs webhook requests; only its owner may read it',
  'webhook-ca':
    "only in the file: PEM file with certificates of private authorities that the webhook may use, besides those of the system's store",
} as const satisfies Record<string, string>;

/** The default port for HTTPS. */
export const API_PORT = 19_929;

export type LocalKey = keyof typeof localKeys;

const localKeyNames = Object.keys(localKeys) as readonly LocalKey[];

/** Values may be longer than in booth.conf, for long paths. */
const limits = { keyBytesMax: 64, valueBytesMax: 1000 };

const clusters = ['embedded', 'pacemaker', 'none'] as const;

/** Reads `NAME.local.conf`, which has the grammar of booth.conf and other keys. Reports all problems at once. */
export function parseLocalConfig(bytes: Uint8Array, path: string): ParsedLocalSettings {
  const report = newReport(path);
  const text = textOf(withoutByteOrderMark(bytes), report);
  let settings: LocalSettings = {};
  const lineOf = new Map<string, number>();
  for (const line of text === null ? [] : linesOf(text, report)) {
    const statement = readStatement(line, limits, report);
    if (statement === null) continue;
    const { key, value, keyAt, valueAt } = statement;
    if (!isLocalKey(key)) {
      report.error('config-unknown-key', () => unknownKey(key), keyAt);
      continue;
    }
    const read = readLocalSetting(key, value);
    const [ofTicket] = read.ok ? (read.value.prefer ?? read.value.failoverSites ?? []) : [];
    const about = [key, ofTicket?.ticket].join(' ').trim();
    const before = isRepeatable(key) ? undefined : lineOf.get(about);
    if (before !== undefined) {
      const message = `${about} is already set on line ${String(before)}, and this line replaces it: remove one of the two`;
      report.warn('config-repeated-key', message, keyAt);
    }
    lineOf.set(about, line.number);
    if (read.ok) {
      settings = withSetting(settings, read.value);
      reportHash(statement, report);
    } else report.error(read.error.code, `${key}: ${read.error.message}`, valueAt);
  }
  return { settings, problems: report.problems() };
}

const isRepeatable = (key: LocalKey): boolean => key === 'health-check' || key === 'drill';

/** A later setting replaces an earlier one; some have one for each ticket, and every health check and drill counts. */
const withSetting = (settings: LocalSettings, added: LocalSettings): LocalSettings => ({
  ...settings,
  ...added,
  prefer: ofEachTicket(settings.prefer, added.prefer),
  failoverSites: ofEachTicket(settings.failoverSites, added.failoverSites),
  healthChecks: settings.healthChecks?.concat(added.healthChecks ?? []) ?? added.healthChecks,
  drills: settings.drills?.concat(added.drills ?? []) ?? added.drills,
});

function ofEachTicket<T extends { readonly ticket: string }>(
  before: readonly T[] | undefined,
  added: readonly T[] | undefined,
): readonly T[] | undefined {
  if (added === undefined) return before;
  const tickets = new Set(added.map(({ ticket }) => ticket));
  return [...(before ?? []).filter(({ ticket }) => !tickets.has(ticket)), ...added];
}

/** Checks the flags of the same names; a flag that was not given is undefined. */
export function readLocalFlags(flags: {
  readonly [Key in LocalKey]?: string | undefined;
}): ParsedLocalSettings {
  let settings: LocalSettings = {};
  const problems: Problem[] = [];
  for (const key of localKeyNames) {
    const value = flags[key];
    if (value === undefined) continue;
    const read = readLocalSetting(key, value);
    if (read.ok) settings = { ...settings, ...read.value };
    else {
      const { code, message } = read.error;
      problems.push({ code, severity: 'error', message: `--${key}: ${message}` });
    }
  }
  return { settings, problems };
}

/** Flags win over the file, the file over the defaults. */
export const mergeLocalConfig = (flags: LocalSettings, file: LocalSettings): LocalConfig => ({
  self: given(flags.self, file.self, null),
  memberName: given(flags.memberName, file.memberName, null),
  cluster: given(flags.cluster, file.cluster, 'embedded'),
  stateDir: given(flags.stateDir, file.stateDir, null),
  listen: given(flags.listen, file.listen, null),
  apiListen: given(flags.apiListen, file.apiListen, { address: null, port: API_PORT }),
  checkListen: given(flags.checkListen, file.checkListen, null),
  movesOnFailure: given(flags.movesOnFailure, file.movesOnFailure, null),
  trustedProxies: given(flags.trustedProxies, file.trustedProxies, []),
  apiCertificate: given(flags.apiCertificate, file.apiCertificate, null),
  apiCertificateKey: given(flags.apiCertificateKey, file.apiCertificateKey, null),
  watchdog: given(flags.watchdog, file.watchdog, null),
  selfFence: given(flags.selfFence, file.selfFence, null),
  isLeaseEnforced: given(flags.isLeaseEnforced, file.isLeaseEnforced, true),
  prefer: given(flags.prefer, file.prefer, []),
  drills: given(flags.drills, file.drills, []),
  failoverSites: given(flags.failoverSites, file.failoverSites, []),
  healthChecks: given(flags.healthChecks, file.healthChecks, []),
  triedHandlers: given(flags.triedHandlers, file.triedHandlers, []),
  eventAgent: given(flags.eventAgent, file.eventAgent, null),
  webhook: given(flags.webhook, file.webhook, null),
  webhookSecret: given(flags.webhookSecret, file.webhookSecret, null),
  webhookCa: given(flags.webhookCa, file.webhookCa, null),
});

/** Whether the operator has declared that the ticket's handler is safe to run at any time. */
export const mayTryHandler = (
  { triedHandlers }: Pick<LocalConfig, 'triedHandlers'>,
  ticket: string,
): boolean => triedHandlers.includes('all') || triedHandlers.includes(ticket);

/** The first value that is given. null is a given value too: `api-listen = off` must not fall back to the default. */
const given = <T>(flag: T | undefined, file: T | undefined, byDefault: T): T =>
  flag !== undefined ? flag : file !== undefined ? file : byDefault;

const readPath = (value: string, setting: LocalSettings): Result<LocalSettings, Refusal> =>
  isAbsolutePath(value) ? ok(setting) : refuse('an absolute path', value);

const readSwitch = (value: string, setting: LocalSettings): Result<LocalSettings, Refusal> =>
  value === 'on' || value === 'off' ? ok(setting) : refuse('on or off', value);

function readLocalSetting(key: LocalKey, value: string): Result<LocalSettings, Refusal> {
  switch (key) {
    case 'self': {
      const isName = value !== '' && byteLength(value) <= keywords.site.value.maxBytes;
      return isName ? ok({ self: value }) : refuse('an address of booth.conf', value);
    }
    case 'member-name':
      return isMemberName(value) ? ok({ memberName: value }) : refuse(memberNameForm, value);
    case 'cluster': {
      const cluster = clusters.find((word) => word === value);
      return cluster === undefined ? refuse('embedded, pacemaker or none', value) : ok({ cluster });
    }
    case 'state-dir':
      return readPath(value, { stateDir: value });
    case 'handler-dry-run': {
      const tickets = wordsOf(value);
      return tickets.length > 0 ? ok({ triedHandlers: tickets }) : refuse('tickets or all', value);
    }
    case 'trusted-proxy': {
      const proxies = wordsOf(value);
      const isWhole = proxies.length > 0 && proxies.every((one) => parseAddress(one) !== null);
      return isWhole ? ok({ trustedProxies: proxies }) : refuse('IP addresses', value);
    }
    case 'api-certificate':
      return readPath(value, { apiCertificate: value });
    case 'api-certificate-key':
      return readPath(value, { apiCertificateKey: value });
    case 'watchdog':
      return readPath(value, { watchdog: value });
    case 'self-fence': {
      const words = value.split(' ').filter((word) => word !== '');
      return words.length > 0 ? ok({ selfFence: words }) : refuse('a program', value);
    }
    case 'event-agent':
    case 'webhook':
    case 'webhook-secret':
    case 'webhook-ca':
      return readEventSetting(key, value);
    case 'dead-man':
      return readSwitch(value, { isLeaseEnforced: value === 'on' });
    case 'move-on-failure':
      return readSwitch(value, { movesOnFailure: value === 'on' });
    case 'check-listen': {
      if (value === 'off') return ok({ checkListen: null });
      // An address alone would mean the port of HTTPS.
      const place = parseAddress(value) === null ? readApiPlace(value) : null;
      return place === null
        ? refuse('a port, ADDRESS:PORT or off', value)
        : ok({ checkListen: place });
    }
    case 'prefer':
    case 'drill':
    case 'failover-sites':
    case 'health-check':
      return readTakeoverSetting(key, value);
    case 'api-listen': {
      if (value === 'off') return ok({ apiListen: null });
      const place = readApiPlace(value);
      return place === null
        ? refuse('a port, an IP address, ADDRESS:PORT or off', value)
        : ok({ apiListen: place });
    }
    case 'listen':
      return parseAddress(value) === null
        ? refuse('an IP address without port', value)
        : ok({ listen: value });
  }
}

function readTakeoverSetting(
  key: 'prefer' | 'drill' | 'failover-sites' | 'health-check',
  value: string,
): Result<LocalSettings, Refusal> {
  switch (key) {
    case 'prefer': {
      const preference = readPreference(value);
      return preference === null ? refuse(preferenceForm, value) : ok({ prefer: [preference] });
    }
    case 'drill': {
      const date = readDrillDate(value);
      return date === null ? refuse(drillDateForm, value) : ok({ drills: [date] });
    }
    case 'failover-sites': {
      const sites = readFailoverSites(value);
      return sites === null
        ? refuse('TICKET, then different sites', value)
        : ok({ failoverSites: [sites] });
    }
    case 'health-check': {
      const check = readHealthCheck(value);
      return check === null ? refuse(healthCheckForm, value) : ok({ healthChecks: [check] });
    }
  }
}

function readEventSetting(
  key: 'event-agent' | 'webhook' | 'webhook-secret' | 'webhook-ca',
  value: string,
): Result<LocalSettings, Refusal> {
  switch (key) {
    case 'event-agent': {
      const [program = '', recipient = null, surplus] = value
        .split(' ')
        .filter((word) => word !== '');
      return isAbsolutePath(program) && surplus === undefined
        ? ok({ eventAgent: { program, recipient } })
        : refuse('an absolute path, and at most one argument after it', value);
    }
    case 'webhook':
      return isWebAddress(value)
        ? ok({ webhook: value })
        : // The address may hold a secret, so the message does not repeat it.
          err({
            code: 'local-setting-invalid',
            message: 'expected an address like https://example.com/events',
          });
    case 'webhook-secret':
      return readPath(value, { webhookSecret: value });
    case 'webhook-ca':
      return readPath(value, { webhookCa: value });
  }
}

/** `19929`, `192.0.2.1`, `192.0.2.1:19929`, `::1`, `[::1]:19929`; null for anything else. */
export function readApiPlace(text: string): ApiPlace | null {
  if (/^\d{1,5}$/.test(text)) return placeAt(null, text);
  if (parseAddress(text) !== null) return { address: text, port: API_PORT };
  const [, six, four, port] = /^(?:\[([^\]]*)\]|([^:]*)):(\d{1,5})$/.exec(text) ?? [];
  const address = six ?? four ?? '';
  const family = six === undefined ? 4 : 6;
  return parseAddress(address)?.family === family ? placeAt(address, port ?? '') : null;
}

function placeAt(address: string | null, digits: string): ApiPlace | null {
  const port = Number(digits);
  return port >= 1 && port <= 65_535 ? { address, port } : null;
}

function isWebAddress(text: string): boolean {
  const { protocol, hostname } = URL.canParse(text)
    ? new URL(text)
    : { protocol: '', hostname: '' };
  return ['http:', 'https:'].includes(protocol) && hostname !== '';
}

const isAbsolutePath = (text: string): boolean => text.startsWith('/') && !text.includes('\0');

function refuse(expected: string, value: string): Result<never, Refusal> {
  const isPadded = /\b(?:\d+\.){3}\d+/.test(value) && /\b0\d+\.|\.0\d/.test(value);
  const hint = isPadded ? ': write addresses without leading zeros' : '';
  const message = `expected ${expected}, found ${excerpt(value)}${hint}`;
  return err({ code: 'local-setting-invalid', message });
}

const isLocalKey = (key: string): key is LocalKey => Object.hasOwn(localKeys, key);

function unknownKey(key: string): string {
  const meant = nearest(key, localKeyNames);
  const instead = Object.hasOwn(keywords, key)
    ? 'it belongs in booth.conf'
    : meant === null
      ? `known keys are ${localKeyNames.join(', ')}`
      : `did you mean ${meant}?`;
  return `unknown key ${excerpt(key)}: ${instead}`;
}
