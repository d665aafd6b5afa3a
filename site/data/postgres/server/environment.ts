/**
 * Reads the variables and limits that the server would get without geobooth: from Debian's file `environment`, and from its systemd
 * unit. The files are read each time, so an operator keeps editing them. systemd itself shows nothing of a masked unit.
 */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { askTool } from '../../../../core/host/system-tool.ts';
import { readEnvironmentFile, type EnvironmentFile, type Pairs } from './environment-file.ts';
import { asOwner, readText } from '../../../../core/host/owned-files.ts';
import { type Inherited } from './programs.ts';

interface Server {
  readonly pgdata: string;
  readonly bindir: string;
  readonly config: string;
  readonly owner: FileOwner;
}

const isName = (name: string): boolean => /^[A-Za-z_]\w*$/.test(name);

const withoutQuotes = (word: string): string =>
  word.replaceAll(
    /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/g,
    (_, double?: string, single?: string, escaped?: string) =>
      double?.replaceAll(/\\(["\\$`])/g, '$1') ?? single ?? escaped ?? '',
  );

const assignmentsIn = (text: string): Pairs =>
  [...text.replaceAll('\\\n', '').matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(.*?)[ \t\r]*$/gm)].map(
    ([, name = '', value = '']) => [name, value],
  );

/** An empty assignment discards the earlier ones. */
function valuesOf(directives: Pairs, name: string): readonly string[] {
  const values = directives.filter(([one]) => one === name).map(([, value]) => value);
  return values.slice(values.lastIndexOf('') + 1);
}

/** `read` returns the text of an `EnvironmentFile`, whose variables override those of `Environment`. */
export function unitVariables(unit: string, read: (path: string) => string): Pairs {
  const directives = assignmentsIn(unit);
  const direct = valuesOf(directives, 'Environment')
    .flatMap((line) => line.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\S)+/g) ?? [])
    .flatMap((word) => assignmentsIn(withoutQuotes(word).replaceAll('%%', '%')));
  const fromFiles = valuesOf(directives, 'EnvironmentFile')
    .flatMap((path) => assignmentsIn(read(path.replace(/^-/, ''))))
    .map(([name, value]) => [name, withoutQuotes(value)] as const);
  return [...direct, ...fromFiles];
}

const LIMIT =
  /^Limit(AS|CORE|CPU|DATA|FSIZE|LOCKS|MEMLOCK|MSGQUEUE|NOFILE|NPROC|RSS|RTPRIO|RTTIME|SIGPENDING|STACK)$/;

/** As options of prlimit. */
export function unitLimits(unit: string): readonly string[] {
  const amount = (text: string): string | null => {
    const [, digits, suffix = ''] = /^(\d+)([KMGT]?)$/.exec(text) ?? [];
    if (digits === undefined) return text === 'infinity' ? 'unlimited' : null;
    return String(Number(digits) * 1024 ** ['', 'K', 'M', 'G', 'T'].indexOf(suffix));
  };
  return [...new Map(assignmentsIn(unit))].flatMap(([directive, value]) => {
    const [, name] = LIMIT.exec(directive) ?? [];
    const amounts = value.split(':').map(amount);
    return name === undefined || amounts.includes(null)
      ? []
      : `--${name.toLowerCase()}=${amounts.join(':')}`;
  });
}

const LOCAL_UNITS = '/etc/systemd/system';
const UNIT_FOLDERS = [
  LOCAL_UNITS,
  '/run/systemd/system',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
];

/** Empty: it is no folder, or cannot be read. */
function namesIn(folder: string): readonly string[] {
  try {
    return existsSync(folder) ? readdirSync(folder) : [];
  } catch {
    return [];
  }
}

/** Empty: it is no file, as the link of a masked unit, or cannot be read. */
function textOf(path: string): string {
  try {
    return readText(path);
  } catch {
    return '';
  }
}

/** The unit with its drop-ins, in the order in which systemd applies them. */
function unitText(unit: string): string {
  const places = [...new Set([unit, unit.replace(/@.*\./, '@.')])].flatMap((name) =>
    UNIT_FOLDERS.map((folder) => join(folder, name)),
  );
  const dropIns = new Map(
    places
      .toReversed()
      .flatMap((place) =>
        namesIn(`${place}.d`).map((name) => [name, `${place}.d/${name}`] as const),
      ),
  );
  const names = [...dropIns.keys()].filter((name) => name.endsWith('.conf')).toSorted();
  const main = places.map(textOf).find((text) => text !== '') ?? '';
  return [main, ...names.map((name) => textOf(dropIns.get(name) ?? ''))].join('\n');
}

/** The data directory that a unit names, however it is spelled; null: none. SUSE's has it in a variable of its own, relative to a home folder. */
export function dataOfUnit(
  text: string,
  read: (path: string) => string,
  home: string,
): string | null {
  const variables = new Map(unitVariables(text, read));
  const line = valuesOf(assignmentsIn(text), 'ExecStart').join(' ');
  const [, option] = /\s(?:-D\s*|--pgdata[= ])("[^"]*"|'[^']*'|\S+)/.exec(line) ?? [];
  const named = [
    withoutQuotes(option ?? '').replaceAll(
      /\$\{?(\w+)\}?/g,
      (all, name: string) => variables.get(name) ?? all,
    ),
    variables.get('PGDATA'),
    variables.get('POSTGRES_DATADIR')?.replace(/^~\w*/, () => home),
  ].find((one) => one?.startsWith('/') === true);
  return named === undefined ? null : resolve(named);
}

const runsServer = (text: string): boolean =>
  /\/(?:postgres|postmaster|pg_ctl)(?:\s|$)/.test(
    valuesOf(assignmentsIn(text), 'ExecStart').join(' '),
  );

const realPathOf = (path: string): string => (existsSync(path) ? realpathSync(path) : path);

/**
 * A unit that is enabled, that geobooth has masked, or that an operator has written or changed, has an entry in /etc. Only a unit with
 * one of the usual names may start the server through a script. `shown` adds what systemd knows of such a unit. null: there is none.
 */
export function findUnit(
  { pgdata, owner }: Server,
  version: string,
  shown: (unit: string) => string = () => '',
): string | null {
  const local = ['', 'multi-user.target.wants']
    .flatMap((folder) => namesIn(join(LOCAL_UNITS, folder)))
    .flatMap((name) => /^.*\.service(?=(?:\.d)?$)/.exec(name) ?? []);
  const usual = [`postgresql-${version}.service`, 'postgresql.service'];
  const home = asOwner(owner, () => userInfo()).homedir;
  const startsServer = (unit: string): boolean => {
    const text = `${unitText(unit)}\n${usual.includes(unit) ? shown(unit) : ''}`;
    const named = usual.includes(unit) || runsServer(text) ? dataOfUnit(text, textOf, home) : null;
    return named !== null && realPathOf(named) === realPathOf(pgdata);
  };
  return [...new Set([...local, ...usual])].find(startsServer) ?? null;
}

const units = new Map<string, string | null>();
const allowedLimits = new Map<string, boolean>();

/** A container may forbid a limit. The server then starts without it, as it does under systemd. */
function isAllowed(limit: string): boolean {
  if (!allowedLimits.has(limit))
    allowedLimits.set(limit, askTool('prlimit', [limit, 'true'], { timeoutMs: 5000 }).code === 0);
  return allowedLimits.get(limit) === true;
}

export const environmentFile = ({ config }: Server): string => join(dirname(config), 'environment');

export const ownVariables = (server: Server): EnvironmentFile =>
  asOwner(server.owner, () => readEnvironmentFile(environmentFile(server), { textOf, namesIn }));

export function inheritedBy(server: Server): Inherited {
  const { config, pgdata, bindir } = server;
  const [, version, cluster = ''] = /^\/etc\/postgresql\/(\d+)\/([^/]+)\//.exec(config) ?? [];
  if (!units.has(pgdata))
    units.set(
      pgdata,
      version === undefined
        ? findUnit(server, /\d+/.exec(bindir)?.[0] ?? '')
        : `postgresql@${version}-${cluster}.service`,
    );
  const name = units.get(pgdata) ?? null;
  const unit = name === null ? '' : unitText(name);
  // pg_ctlcluster discards the variables of its unit, and those of another script may not be meant for the server.
  const pairs = [
    ...(version === undefined && runsServer(unit) ? unitVariables(unit, textOf) : []),
    ...ownVariables(server).pairs,
  ];
  return {
    // geobooth sets the others itself.
    variables: Object.fromEntries(
      pairs.filter(
        ([one]) => isName(one) && !/^(?:PGDATA|PGPORT|PGSERVICEFILE|PG_OOM_\w+)$/.test(one),
      ),
    ),
    limits: unitLimits(unit).filter(isAllowed),
  };
}

/** The variables with which a process was started; null: they cannot be read. */
export function variablesOfProcess(pid: number): ReadonlyMap<string, string> | null {
  const pairs = textOf(`/proc/${String(pid)}/environ`)
    .split('\0')
    .filter((one) => /^\w+=/.test(one))
    .map((one) => [one.slice(0, one.indexOf('=')), one.slice(one.indexOf('=') + 1)] as const);
  return pairs.length === 0 ? null : new Map(pairs);
}
