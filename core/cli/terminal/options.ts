/** Defines the options of geo, booth, boothd and geostore, and reads their values. */
import { Option } from 'commander';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';

export interface OptionFacts {
  /** Name of the value in the help; null: the option has no value. */
  readonly value: string | null;
  readonly help: string;
  /** Second spelling. */
  readonly also?: string;
  /** The value may be left out, and must therefore follow `=`. */
  readonly isValueOptional?: true;
}

const optionTable = {
  '-f': { value: 'FILE', help: 'work on the CIB in FILE instead of the cluster' },
  '--force': { value: null, help: 'override errors that allow it' },
  '--dry-run': { value: null, help: 'show the changes without making them' },
  '--wait': {
    value: 'SECONDS',
    help: 'wait until the cluster is idle, for at most SECONDS if given',
    isValueOptional: true,
  },
  '--watch': {
    value: 'SECONDS',
    help: 'refresh the status every 2 seconds, or every SECONDS, until Ctrl-C',
    isValueOptional: true,
  },
  '--full': { value: null, help: 'also show ids and details' },
  '--output-format': {
    value: 'FORMAT',
    help: 'text or json (short: --json); also cmd for configurations, and csv for the history',
  },
  '--json': { value: null, help: 'the same as --output-format json' },
  '--check': {
    value: null,
    help: 'answer as a Nagios plugin; exit code 0: protected, 1: unprotected or failing, 2: down or in danger, 3: unknown',
  },
  '--output': { value: 'FILE', help: 'write to FILE; if that fails, FILE is removed' },
  '--group': { value: 'GROUP', help: 'add the resource to GROUP' },
  '--ticket': {
    value: 'TICKET',
    help: 'tie the resource to TICKET in the same change; for a token: let it operate only TICKET, and may be repeated',
  },
  '--before': { value: 'RESOURCE', help: 'place it before RESOURCE in the group' },
  '--after': { value: 'RESOURCE', help: 'place it after RESOURCE in the group' },
  '--safe': { value: null, help: 'only if this affects no other resource' },
  '--no-strict': { value: null, help: 'only if no other resource is stopped or demoted' },
  '--simulate': { value: null, help: 'show the effects without making the change' },
  '--brief': {
    value: null,
    help: 'print errors only; with --simulate: names of affected resources',
  },
  '--disabled': { value: null, help: 'do not start the resource until "geo resource enable"' },
  '--no-default-ops': {
    value: null,
    help: 'create only the monitor operation that the agent recommends',
  },
  '--all': { value: null, help: 'all nodes, or all options of the cluster' },
  '--defaults': { value: null, help: 'show default values only' },
  '--monitor': { value: null, help: 'also enable or disable the monitor operations' },
  '--expired': { value: null, help: 'only constraints that have expired' },
  '--promoted': { value: null, help: 'only the promoted role', also: '--master' },
  '--config': {
    value: 'FILE',
    help: 'configuration of the ring: a path, or a name in /etc/booth',
    also: '-c',
  },
  '--name': { value: 'INSTANCE', help: 'use the ring configured in /etc/booth/INSTANCE.conf' },
  '--state-dir': { value: 'FOLDER', help: 'state folder of the daemon' },
  '--booth-conf': { value: 'FILE', help: 'work on the booth.conf in FILE; needs --booth-key' },
  '--booth-key': { value: 'FILE', help: 'key file that belongs to --booth-conf' },
  '--self': {
    value: 'ADDRESS',
    help: 'address of this host in booth.conf; default: detected automatically',
  },
  '--request-timeout': { value: 'SECONDS', help: 'give up after SECONDS without an answer' },
  '--no-stop': { value: null, help: 'do not stop the resources first' },
  '--future': { value: null, help: 'no effect: --force never implies --no-stop' },
  '--no-expire-check': { value: null, help: 'do not check whether a rule has expired' },
  '--activate': { value: null, help: 'activate the configuration on all members, or on none' },
  '--without-quorum': {
    value: null,
    help: 'with --force: run the service although the other members are lost',
  },
  '--vote-only': {
    value: null,
    help: 'the new arbitrator gets no right to run programs on other members',
  },
  '--prune': {
    value: null,
    help: 'remove what geo apply has created, if it is no longer in the file',
  },
  '--hand-over': { value: null, help: 'move the tickets of this site to other sites first' },
  '--skip-offline': { value: null, help: 'skip unreachable members' },
  '--credentials': {
    value: 'FILE',
    help: 'credentials for the store; only its owner may read FILE',
  },
  '--region': {
    value: 'REGION',
    help: 'region of the bucket; default: from the URL, else us-east-1',
  },
  '--replace': { value: 'MEMBER', help: 'arbitrator or witness that the new witness replaces' },
  '--replace-data': { value: null, help: 'replace existing data, and keep it under another name' },
  '--failover': {
    value: 'TIME',
    help: 'the longest time until another site takes over, such as 5s',
  },
  '--term': { value: 'NUMBER', help: 'refuse unless this is the present fencing token' },
  '--known-hosts': { value: 'FILE', help: 'file of trusted hosts' },
  '--to': {
    value: 'SITE',
    help: 'site that gets the ticket; default: the first site that can run its resources',
  },
  '--timeout': {
    value: 'SECONDS',
    help: 'move the ticket back if its resources do not run within SECONDS',
  },
  '--stop': {
    value: 'TIME',
    help: 'how long the resources may take to stop, like 90s; default: the timeouts in the cluster of this site',
  },
  '--stay': { value: 'TIME', help: 'time at the other site, like 90s; default: 5m' },
  '--target': {
    value: 'TIME',
    help: 'maximum acceptable downtime per move, like 60s',
  },
  '--at': { value: 'TIME', help: 'begin at TIME: 03:00, or a time like 2026-11-27T03:00' },
  '--cancel': { value: null, help: 'cancel the drill and move the ticket back' },
  '--node': { value: 'NODE', help: 'ask the daemon on NODE, a host trusted with "geo host auth"' },
  '--since': {
    value: 'TIME',
    help: 'only events since TIME: 30m, 12h, 7d, or a time like 2026-11-27T10:00',
  },
  '--site': { value: 'SITE', help: 'only events of SITE, given by address or name' },
  '--limit': { value: 'NUMBER', help: 'only the newest NUMBER events; default: 100' },
  '--nodesc': { value: null, help: 'print names without descriptions' },
  '--cib': { value: 'FILE', help: 'CIB to simulate; default: the CIB of this site' },
  '--ticket-grant': { value: 'TICKET', help: 'simulate with TICKET granted; may be repeated' },
  '--ticket-revoke': { value: 'TICKET', help: 'simulate with TICKET revoked; may be repeated' },
  '--ticket-standby': {
    value: 'TICKET',
    help: 'simulate with TICKET in standby; may be repeated',
  },
  '--ticket-activate': {
    value: 'TICKET',
    help: 'simulate with TICKET not in standby; may be repeated',
  },
  '--node-down': { value: 'NODE', help: 'simulate with NODE down; may be repeated' },
  '--now': { value: 'TIME', help: 'simulate at TIME, for example 2026-11-27T10:00:00Z' },
  '--user': {
    value: 'USER',
    help: 'user of the token; default for a new token and for pcsd: hacluster',
    also: '-u',
  },
  '--token': {
    value: 'FILE',
    help: 'file with one token per line; default: geo asks for the tokens',
  },
  '--fingerprint': {
    value: 'SHA256',
    help: 'expected fingerprint of the certificate of a pcsd (port 2224)',
  },
  '--right': {
    value: 'RIGHT',
    help: 'read (default), operate, key or administer; may be repeated',
  },
  '--no-force': { value: null, help: 'the token may not force a grant or a move' },
  '--lifetime': {
    value: 'SPAN',
    help: 'how long the token is valid: 30d, 12h, 15m; default: forever',
  },
  '--password': {
    value: 'PASSWORD',
    help: 'refused, because other users can see it; geo asks for the password',
    also: '-p',
  },
  '-s': {
    value: 'SITE',
    help: 'member to ask: address, name, or "other" (the other of two sites); default: this host; for a daemon: with -D, the same as --self',
  },
  '-t': { value: 'TICKET', help: 'ticket; default: the only configured ticket' },
  '-F': {
    value: null,
    help: 'do not wait for unreachable sites; grant a manual ticket even if another site holds it',
  },
  '-w': { value: null, help: 'wait for the outcome' },
  '-C': { value: null, help: 'wait until the cluster has stored the ticket' },
  '-l': { value: 'FILE', help: 'lock file; default: /var/run/booth/NAME.pid' },
  '-S': { value: null, help: 'daemon: stay in the foreground; status: also print the reason' },
  '-D': { value: null, help: 'print more messages' },
  '--cluster': { value: 'KIND', help: 'embedded, pacemaker or none' },
  '--listen': {
    value: 'ADDRESS',
    help: 'address to listen on; default: the address in booth.conf',
  },
  '--api-listen': {
    value: 'PLACE',
    help: 'where to serve HTTPS: PORT, ADDRESS, ADDRESS:PORT or off; default: port 19929',
  },
  '--rings': {
    value: 'FOLDER',
    help: 'serve every NAME.conf in this folder, in the foreground; SIGHUP reads the folder again',
  },
  '--watchdog': {
    value: 'DEVICE',
    help: 'watchdog device that resets this host if resources do not stop',
  },
  '--dead-man': {
    value: 'on|off',
    help: 'on (default): the Pacemaker cluster itself stops the resources of a ticket when its lease expires',
  },
  '--log-format': { value: 'FORMAT', help: 'json or plain' },
  '--self-fence': {
    value: 'COMMAND...',
    help: 'command that fences this host if resources do not stop; must be the last option',
  },
  '--help': { value: null, help: 'print this help', also: '-h' },
  '--version': { value: null, help: 'print the version', also: '-V' },
} as const satisfies Readonly<Record<string, OptionFacts>>;

/** A kind of data declares the names of its own options here, so that the compiler checks them too. */
export interface OptionsOfKinds {}

export type FlagName = keyof typeof optionTable | keyof OptionsOfKinds;

/** The options that a program has in addition to those above. */
export type ExtraOptions = Readonly<Partial<Record<FlagName, OptionFacts>>>;

export interface NamedOption extends OptionFacts {
  readonly name: FlagName;
}

export function allOptions(extra: ExtraOptions = {}): readonly NamedOption[] {
  const table: ExtraOptions = { ...optionTable, ...extra };
  const isName = (name: string): name is FlagName => Object.hasOwn(table, name);
  return optionsNamed(Object.keys(table).filter(isName), extra);
}

export function optionsNamed(
  names: readonly FlagName[],
  extra: ExtraOptions = {},
): readonly NamedOption[] {
  const table: ExtraOptions = { ...optionTable, ...extra };
  return names.map((name) => {
    const facts = table[name];
    if (facts === undefined) throw new Error(`the option ${name} is not defined`);
    return { name, ...facts };
  });
}

/** All spellings of an option, shortest first. */
export const flagSpellings = ({ name, also }: NamedOption): readonly string[] =>
  (also === undefined ? [name] : [name, also]).sort((a, b) => a.length - b.length);

/** The option as commander parses it and shows it in the help. */
export function optionOf(option: NamedOption): Option {
  const placeholder = option.value === null ? '' : ` <${option.value.toLowerCase()}>`;
  return new Option(`${flagSpellings(option).join(', ')}${placeholder}`, option.help);
}

/** The options given, with their values; the last value counts, and an option without value has ''. */
export type Flags = ReadonlyMap<FlagName, string>;

export interface Line {
  readonly words: readonly string[];
  readonly flags: Flags;
  /** Every option given, in order, repetitions included. */
  readonly given: readonly { readonly name: FlagName; readonly value: string }[];
}

/** All values of an option that may be repeated. */
export const valuesOf = ({ given }: Pick<Line, 'given'>, name: FlagName): readonly string[] =>
  given.filter((option) => option.name === name).map(({ value }) => value);

/** Parses `NAME=VALUE` words, keeping their order; reports all wrong words at once. */
export function readPairs(
  words: readonly string[],
): Result<ReadonlyMap<string, string>, readonly Problem[]> {
  const meant = pairOfCrmsh(words);
  if (meant !== null)
    return err([problem('usage', `instead of "${words.join(' ')}", write ${meant}`)]);
  const pairs = new Map<string, string>();
  const problems: Problem[] = [];
  for (const word of words) {
    const at = word.indexOf('=');
    const [name, value] = [word.slice(0, at), word.slice(at + 1)];
    const before = pairs.get(name);
    if (at < 0) {
      problems.push(problem('usage', `"${word}" has no value; write ${word}=VALUE`));
    } else if (name === '') {
      problems.push(problem('usage', `"${word}" has no name; write NAME=${value}`));
    } else if (before !== undefined && before !== value) {
      problems.push(problem('usage', `${name} is given twice, as "${before}" and "${value}"`));
    } else {
      pairs.set(name, value);
    }
  }
  return problems.length === 0 ? ok(pairs) : err(problems);
}

/** crmsh says `set NAME VALUE` and `delete NAME`; null: these are other words. */
function pairOfCrmsh([verb, name = '=', ...values]: readonly string[]): string | null {
  const isOfCrmsh = verb === 'set' ? values.length === 1 : verb === 'delete' && values.length === 0;
  return isOfCrmsh && !name.includes('=') ? `${name}=${values.join('')}` : null;
}

/** `head`: the words before the first keyword; `parts`: each keyword with the words after it. */
export interface Sections {
  readonly head: readonly string[];
  readonly parts: readonly { readonly keyword: string; readonly words: readonly string[] }[];
}

/** Splits words at keywords (`op`, `meta`, `set`, …). */
export function splitAt(words: readonly string[], keywords: readonly string[]): Sections {
  const head: string[] = [];
  const parts: { keyword: string; words: string[] }[] = [];
  for (const word of words) {
    if (keywords.includes(word)) parts.push({ keyword: word, words: [] });
    else (parts.at(-1)?.words ?? head).push(word);
  }
  return { head, parts };
}

/** The words after all occurrences of a keyword; null: the keyword was not given. */
export function wordsBehind({ parts }: Sections, keyword: string): readonly string[] | null {
  const found = parts.filter((part) => part.keyword === keyword);
  return found.length === 0 ? null : found.flatMap(({ words }) => words);
}

const SECS_MAX = 86_400;

/** Converts seconds to milliseconds; null: the option was not given. */
export function readRequestTimeout(text: string | null): Result<number | null, Problem> {
  if (text === null) return ok(null);
  const secs = /^[0-9]{1,5}(\.[0-9]{1,3})?$/.test(text) ? Number(text) : 0;
  if (secs > 0 && secs <= SECS_MAX) return ok(Math.ceil(secs * 1000));
  const message = `--request-timeout must be a number of seconds up to ${String(SECS_MAX)}, got "${text}"`;
  return err(problem('usage', message));
}
