/** Checks once whether this host has what the server and its databases need. */
import { resolve } from 'node:path';
import type { HostCheck, HostProfile, Lack, SortOrder } from '../documents/host.ts';
import { idOf, someOf } from '../decide/host-differences.ts';
import {
  dictionaryFiles,
  filesIn,
  IGNORED_DELAY,
  librariesIn,
  libraryPaths,
  plainLibraryName,
  type FileNeed,
  type LibraryNeed,
} from '../decide/host-needs.ts';
import type { Visit } from '../decide/host-schedule.ts';
import { RELOAD } from '../decide/names.ts';
import { accessOf } from '../decide/own-access.ts';
import type { Resource } from '../agent/resource.ts';
import type { SqlConnection } from '../server/connection.ts';
import { ownVariables } from '../server/environment.ts';
import { reasonOf } from '../server/failure.ts';
import { faultOfRole, HBA_LINES, storedPassword } from '../server/own-access.ts';
import { DEFAULT_PATH, type Inherited } from '../server/programs.ts';
import { passwordFile, reloadServer, ROLE, setOwnLines } from '../server/replication-settings.ts';
import { formatsOf, unknownVersionText } from '../server/versions.ts';
import { ownSecrets } from './own-secrets.ts';
import type { DatabaseNeeds, ServerNeeds } from './host-catalog.ts';
import { isOn } from '../server/access-rules.ts';
import { faultOfLibrary, findFiles, readCertificate, UNEXAMINED } from '../server/host-probe.ts';
import { accessLack } from './enforce-access.ts';

export interface VisitedDatabase extends Visit {
  readonly name: string;
  /** From the last visit that has succeeded. */
  readonly needs: DatabaseNeeds | null;
  /** Why clients cannot use it on this host, or why that is unknown. */
  readonly lack: Lack | null;
}

export interface CheckInput {
  readonly resource: Resource;
  readonly needs: ServerNeeds;
  readonly databases: readonly VisitedDatabase[];
  readonly inherited: Inherited;
  readonly primary: HostProfile | null;
  readonly sortsWith: string;
  /** Earlier results for the libraries, which take long to examine. */
  readonly libraryFaults: Map<string, string | null>;
}

const settingIn = ({ settings }: ServerNeeds, name: string): string =>
  settings.find((one) => one.name === name)?.value ?? '';

function grouped<T>(items: readonly T[], keyOf: (item: T) => string): readonly [T, ...T[]][] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return [...groups.values()];
}

const usersOf = (needs: readonly { readonly neededBy: string }[]): string =>
  someOf([...new Set(needs.map(({ neededBy }) => neededBy))]);

function libraryNeeds({ needs, databases, primary }: CheckInput): readonly LibraryNeed[] {
  const all = [
    ...librariesIn(needs.settings),
    ...[...needs.plugins, ...(primary?.plugins ?? [])].map((name) => ({
      name,
      neededBy: 'a logical slot',
      functions: [],
    })),
    ...databases.flatMap(({ name, needs: own }) =>
      (own?.libraries ?? []).map((one) => ({ ...one, neededBy: `database ${name}` })),
    ),
  ];
  return grouped(all, ({ name }) => plainLibraryName(name)).map((group) => ({
    name: group[0].name,
    neededBy: usersOf(group),
    functions: [...new Set(group.flatMap(({ functions }) => functions))],
  }));
}

function fileNeeds({ resource: { pgdata }, needs, databases, inherited }: CheckInput): FileNeed[] {
  const variables = { PATH: DEFAULT_PATH, ...inherited.variables };
  const ofDictionaries = databases.flatMap(({ name: database, needs: own }) =>
    (own?.dictionaries ?? []).flatMap(({ name, template, options }) =>
      dictionaryFiles(template, options).map((file): FileNeed => ({
        paths: [`${needs.sharedir}/tsearch_data/${file}`],
        test: 'readable',
        what: `the text search file ${file}`,
        neededBy: `dictionary ${name} of database ${database}`,
        isGuess: false,
      })),
    ),
  );
  const ofTablespaces = needs.tablespaces.map(({ name, path }): FileNeed => ({
    paths: [`${resolve(pgdata, path)}/`],
    test: 'writable',
    what: `the folder of tablespace ${name}`,
    neededBy: '',
    isGuess: false,
  }));
  const all = [
    ...filesIn(needs.settings, { pgdata, variables }),
    ...ofDictionaries,
    ...ofTablespaces,
  ];
  return grouped(all, ({ what, test }) => `${test} ${what}`).map((group) => ({
    ...group[0],
    neededBy: usersOf(group),
    isGuess: group.every(({ isGuess }) => isGuess),
  }));
}

const idOfFile = ({ what, test }: FileNeed): string => idOf('file', test, what);

function lackOfFile(need: FileNeed): Lack {
  const { what, neededBy, paths, test, isGuess } = need;
  const [only = ''] = paths;
  const place = paths.length > 1 || what.includes(only) ? '' : ` (${only})`;
  return {
    id: idOfFile(need),
    kind: isGuess ? 'guess' : 'need',
    problem: `${what}${place}${neededBy && `, needed by ${neededBy},`} is missing${test === 'exists' ? '' : ` or not ${test}`} on this host`,
    remedy: 'provide it as at the other sites, for the user that runs PostgreSQL',
  };
}

async function lackOfLibrary(
  { resource, inherited, libraryFaults }: CheckInput,
  { name, neededBy, functions }: LibraryNeed,
  path: string | null,
): Promise<readonly Lack[]> {
  const key = idOf(path ?? '', ...functions);
  if (path !== null && libraryFaults.get(key) !== null)
    libraryFaults.set(key, await faultOfLibrary(resource, path, functions, { inherited }));
  const fault = path === null ? 'is missing on this host' : (libraryFaults.get(key) ?? null);
  if (fault === null) return [];
  const plain = plainLibraryName(name);
  return [
    {
      id: idOf('library', plain, fault),
      kind: fault.startsWith(UNEXAMINED) ? 'unknown' : 'need',
      problem: `the library ${plain}, needed by ${neededBy}, ${fault}`,
      remedy: fault.startsWith(UNEXAMINED)
        ? 'install ldd and grep'
        : 'install its package in the same version as at the other sites',
    },
  ];
}

function collationsIn({ databases }: CheckInput): Pick<HostCheck, 'uses' | 'lacks'> & {
  readonly orders: Record<string, SortOrder>;
  readonly unmeasured: string[];
} {
  const all = databases.flatMap(({ name: database, needs }) =>
    (needs?.collations ?? []).map((one) => ({ ...one, database })),
  );
  const found: ReturnType<typeof collationsIn> = {
    orders: {},
    unmeasured: [],
    uses: {},
    lacks: [],
  };
  for (const group of grouped(all, ({ name }) => name)) {
    const [{ name, order }, indexed] = [group[0], group.filter(({ isIndexed }) => isIndexed)];
    if ('failure' in order) {
      const { failure, isMissing } = order;
      found.lacks.push({
        id: idOf('locale', name),
        kind: isMissing ? 'need' : 'unknown',
        problem: `the collation ${name} of database ${someOf(group.map(({ database }) => database))} ${isMissing ? 'does not work' : 'cannot be measured'} on this host (${failure})`,
        remedy: isMissing ? 'install that locale, and restart the server' : 'correct that error',
      });
      if (!isMissing && indexed.length > 0) found.unmeasured.push(name);
    } else if (indexed.length > 0) {
      const outdated = indexed.filter(({ recorded }) => ![order.version, ''].includes(recorded));
      const named = outdated.length > 0 ? outdated : indexed;
      found.orders[name] = order;
      found.uses[name] = {
        recorded: named[0]?.recorded ?? '',
        databases: [...new Set(named.map(({ database }) => database))],
      };
    }
  }
  return found;
}

/** The profile is part of every note. */
const UNREAD_MAX = 5;

/** Without `access`, which `checkAccess` adds. */
export async function checkHost(input: CheckInput): Promise<Omit<HostCheck, 'icu'>> {
  const { resource, needs, databases, inherited } = input;
  const [libraries, files] = [libraryNeeds(input), fileNeeds(input)];
  const searchPath = settingIn(needs, 'dynamic_library_path');
  const found = await findFiles(resource, [
    ...files,
    ...libraries.map(({ name }) => ({
      paths: libraryPaths(name, { ...needs, searchPath }).map((one) =>
        resolve(resource.pgdata, one),
      ),
      test: 'readable' as const,
    })),
  ]);
  // Any other word of a command may be a secret, and is not stored.
  const isNeeded = (need: FileNeed): boolean =>
    !need.isGuess || input.primary?.has.includes(idOfFile(need)) === true;
  const { orders, unmeasured, uses, lacks } = collationsIn(input);
  for (const [index, need] of libraries.entries())
    lacks.push(...(await lackOfLibrary(input, need, found[files.length + index] ?? null)));
  lacks.push(
    ...files.filter((need, index) => found[index] === null && isNeeded(need)).map(lackOfFile),
    ...grouped(
      databases.flatMap(({ lack }) => lack ?? []),
      ({ id }) => id,
    ).map(([first]) => first),
    ...unknownVersion(needs),
    ...(/[1-9]/.test(settingIn(needs, 'recovery_min_apply_delay')) ? [IGNORED_DELAY] : []),
    ...ownVariables(resource).faults.slice(0, 1).map(lackOfVariable),
  );
  const certificate = isOn(settingIn(needs, 'ssl'))
    ? await readCertificate(resource, resolve(resource.pgdata, settingIn(needs, 'ssl_cert_file')))
    : null;
  const profile = {
    lacks: lacks.filter(({ kind }) => kind === 'need').map(({ id }) => id),
    has: files.filter(({ isGuess }, index) => isGuess && found[index] !== null).map(idOfFile),
    orders,
    unmeasured,
    unread: databases
      .filter(({ needs: own, lack }) => (lack === null ? own === null : lack.kind === 'unknown'))
      .map(({ name }) => name)
      .toSorted()
      .slice(0, UNREAD_MAX),
    sortsWith: input.sortsWith,
    certificate,
    variables: Object.keys(inherited.variables).toSorted(),
    plugins: needs.plugins,
  };
  return { profile, lacks, uses };
}

const lackOfVariable = (fault: string): Lack => ({
  id: idOf('environment', fault),
  kind: 'unknown',
  problem: `the server may lack a variable, because ${fault}`,
  remedy: 'correct that file',
});

const unknownVersion = ({ major }: ServerNeeds): readonly Lack[] =>
  formatsOf(major) === null
    ? [
        {
          id: idOf('version', String(major)),
          kind: 'unknown',
          problem: unknownVersionText(major),
          remedy: 'upgrade geobooth',
        },
      ]
    : [];

/** For a database without a policy: puts the lines of geobooth back into pg_hba.conf if they are gone. */
function checkRules(resource: Resource, needs: ServerNeeds, say: (text: string) => void): Lack[] {
  const [file, access] = [settingIn(needs, 'hba_file'), accessOf(needs.rules, ROLE)];
  // A file with errors is reported elsewhere, and may be half written.
  if (access === 'allowed' || needs.hasRuleErrors) return [];
  const remedy = `put these lines at its top, also in your configuration management, and ${RELOAD}: ${HBA_LINES.map((line) => `"${line}"`).join(' and ')}`;
  if (access === 'hidden')
    return [accessLack(`a rule in ${file} rejects the role ${ROLE}`, remedy)];
  try {
    setOwnLines(resource, resolve(resource.pgdata, file), { first: HBA_LINES });
    reloadServer(resource);
    say(`the lines for the role ${ROLE} were missing in ${file}, and have been put back`);
    return [];
  } catch (thrown) {
    const problem = `${file} lacks the lines for the role ${ROLE}, and cannot be changed (${reasonOf(thrown)})`;
    return [accessLack(problem, remedy)];
  }
}

interface AccessCheck {
  readonly isPrimary: boolean;
  /** The standby may not have replayed the last change of the role yet. */
  readonly isBehind: boolean;
  readonly say: (text: string) => void;
  /** What the host lacks for the policy; null: the database has none. */
  readonly policyLacks: readonly Lack[] | null;
}

export async function checkAccess(
  { resource, needs }: Pick<CheckInput, 'resource' | 'needs'>,
  connection: SqlConnection,
  { isPrimary, isBehind, say, policyLacks }: AccessCheck,
): Promise<readonly Lack[]> {
  const { ticket } = resource;
  const password = storedPassword(resource);
  const serial = ownSecrets(resource).keyring?.current.serial ?? 0;
  const fault = isBehind ? null : await faultOfRole(connection, password, serial);
  const rewrite = `run there: geo postgres ${isPrimary ? 'primary' : 'standby'} ${ticket}`;
  const repair = `run at the primary: geo postgres primary ${ticket}`;
  return [
    ...(policyLacks ?? checkRules(resource, needs, say)),
    ...(password === null
      ? [accessLack(`the password file ${passwordFile(resource)} is missing or damaged`, rewrite)]
      : []),
    ...(fault === null
      ? []
      : [accessLack(fault, isPrimary ? repair : `${repair}; if that does not help, ${rewrite}`)]),
  ];
}
