/** Checks the host regularly, beside the steps of the keeper, and keeps the result on disk. A step only reads the last result. */
import { existsSync } from 'node:fs';
import type { HostCheck, HostProfile, HostRecord, Lack, SortOrder } from '../documents/host.ts';
import type { KeeperFacts } from '../decide/facts.ts';
import {
  asPrimary,
  idOf,
  withInstalled,
  type HostFacts,
  type Installed,
} from '../decide/host-differences.ts';
import { dueDatabases } from '../decide/host-schedule.ts';
import type { Resource } from '../agent/resource.ts';
import { sqlStateOf, type SqlConnection } from '../server/connection.ts';
import { inheritedBy, variablesOfProcess } from '../server/environment.ts';
import { reasonOf } from '../server/failure.ts';
import {
  acceptedFile,
  readAccepted,
  readHostRecord,
  writeHostRecord,
} from '../server/host-files.ts';
import { processFile } from '../server/server.ts';
import { isPassing, readDatabaseNeeds, readServerNeeds } from './host-catalog.ts';
import type { ServerNeeds } from './host-catalog.ts';
import { checkAccess, checkHost, type VisitedDatabase } from './host-check.ts';
import { findInstalled, icuVersionIn } from '../server/host-probe.ts';
import type { InspectionTarget } from './inspect.ts';
import type { Inherited } from '../server/programs.ts';

const CHECK_EVERY_MS = 10_000;
/** While a primary writes nothing and lacks nothing. */
const IDLE_CHECK_EVERY_MS = 30_000;
/** The libraries take longest to examine, and those of the primary matter least. */
const LIBRARIES_EVERY_MS = { standby: 30_000, primary: 300_000 } as const;

/** What holds only as long as one postmaster runs. */
interface ServerRun {
  readonly pid: number | null;
  readonly visits: Map<string, VisitedDatabase>;
  readonly orders: Map<string, SortOrder>;
  readonly libraryFaults: Map<string, string | null>;
  /** What was installed at the first check. */
  sortsWith: string | null;
  librariesMs: number;
  checkedMs: number;
  isChecked: boolean;
  pendingVariables: readonly string[];
}

const runOf = (pid: number | null): ServerRun => ({
  pid,
  visits: new Map(),
  orders: new Map(),
  libraryFaults: new Map(),
  sortsWith: null,
  librariesMs: performance.now(),
  checkedMs: -Infinity,
  isChecked: false,
  pendingVariables: [],
});

type Seen = Pick<KeeperFacts, 'ring' | 'intent'>;

interface HostWatch {
  readonly resource: Resource;
  readonly wake: () => void;
  readonly say: (text: string) => void;
  readonly checkPolicy: () => Promise<readonly Lack[] | null>;
  record: HostRecord;
  stored: string;
  storeAfterMs: number;
  installed: Installed;
  installedMs: number;
  run: ServerRun;
  seen: Seen;
  isBusy: boolean;
  accepted: readonly string[];
  checkedFor: string | null;
  failure: string | null;
  storeFailure: string | null;
}

export type ObserveHost = (target: InspectionTarget | null, seen: Seen) => HostFacts | undefined;

export async function watchHost(
  resource: Resource,
  wake: () => void,
  say: (text: string) => void,
  checkPolicy: HostWatch['checkPolicy'],
): Promise<ObserveHost> {
  if (!resource.isPresent) return () => undefined;
  const record = readHostRecord(resource);
  const watch: HostWatch = {
    resource,
    wake,
    say,
    checkPolicy,
    record,
    stored: JSON.stringify(record),
    storeAfterMs: 0,
    installed: { libc: '', icu: '' },
    installedMs: 0,
    run: runOf(null),
    seen: { ring: null, intent: 'stopped' },
    isBusy: false,
    accepted: [],
    checkedFor: null,
    failure: null,
    storeFailure: null,
  };
  // The first step may already start a former primary, on a host that was upgraded meanwhile.
  await noteInstalled(watch).catch((thrown: unknown) => (watch.failure = reasonOf(thrown)));
  return (target, seen) => observeHost(watch, target, seen);
}

async function noteInstalled(watch: HostWatch): Promise<void> {
  const { resource, record } = watch;
  watch.installedMs = performance.now();
  if (Object.values(record.own?.profile.orders ?? {}).some(({ version }) => version !== ''))
    watch.installed = await findInstalled(resource, { inherited: inheritedBy(resource) });
}

function observeHost(watch: HostWatch, target: InspectionTarget | null, seen: Seen): HostFacts {
  const { pid = null, isStandby = true, connection = null } = target ?? {};
  if (pid !== watch.run.pid) watch.run = runOf(pid);
  watch.seen = seen;
  const { run } = watch;
  const profile = profileOfPrimary(seen);
  if (!isStandby && run.isChecked) watch.record = asPrimary(watch.record);
  else if (profile !== undefined)
    watch.record = { ...watch.record, primary: profile, unrebuilt: [] };
  if (target !== null && connection !== null) checkIfDue(watch, target, connection);
  storeIfChanged(watch);
  return {
    record: run.isChecked ? watch.record : withInstalled(watch.record, watch.installed),
    installed: watch.installed,
    isChecking: connection !== null && !run.isChecked,
    failure: watch.failure ?? watch.storeFailure,
    accepted: acceptedIds(watch),
    checkedFor: watch.checkedFor,
    pendingVariables: run.pendingVariables,
  };
}

function acceptedIds(watch: HostWatch): readonly string[] {
  try {
    // Most sites have no such file, and a change of the user is expensive.
    watch.accepted = existsSync(acceptedFile(watch.resource))
      ? [...readAccepted(watch.resource).keys()]
      : [];
  } catch {
    // The step must continue with a failing disk, which it reports itself.
  }
  return watch.accepted;
}

const profileOfPrimary = ({ ring }: Seen): HostProfile | undefined => ring?.holder?.note?.profile;

function storeIfChanged(watch: HostWatch): void {
  const text = JSON.stringify(watch.record);
  if (text === watch.stored || performance.now() < watch.storeAfterMs) return;
  watch.storeAfterMs = Infinity;
  writeHostRecord(watch.resource, text).then(
    () => {
      [watch.stored, watch.storeFailure, watch.storeAfterMs] = [text, null, 0];
      storeIfChanged(watch);
    },
    (thrown: unknown) => {
      watch.storeFailure = reasonOf(thrown);
      watch.storeAfterMs = performance.now() + CHECK_EVERY_MS;
    },
  );
}

function pauseMsOf(
  { run, record, failure }: HostWatch,
  { isStandby, lsn }: InspectionTarget,
): number {
  const isIdle =
    !isStandby &&
    failure === null &&
    record.own?.lacks.length === 0 &&
    [...run.visits.values()].every((one) => one.lsn === lsn);
  return isIdle ? IDLE_CHECK_EVERY_MS : CHECK_EVERY_MS;
}

function checkIfDue(watch: HostWatch, target: InspectionTarget, connection: SqlConnection): void {
  const { run, seen } = watch;
  const move =
    seen.ring?.move?.to === seen.ring?.self.address ? (seen.ring?.move?.id ?? null) : null;
  const isForMove = move !== null && move !== watch.checkedFor;
  // A regular check would compete with the move, for which clients wait.
  const isDue = seen.ring?.move
    ? isForMove
    : performance.now() - run.checkedMs >= pauseMsOf(watch, target);
  // A check repairs pg_hba.conf, and the server of a stopped resource may have been handed back to its owner.
  if (watch.isBusy || !['standby', 'primary'].includes(seen.intent) || !isDue) return;
  watch.isBusy = true;
  void check(watch, target, connection, isForMove)
    .then(
      (isComplete) => {
        watch.failure = null;
        if (isComplete) run.checkedMs = performance.now();
        if (isComplete && isForMove) watch.checkedFor = move;
      },
      (thrown: unknown) => {
        watch.failure = connection.isOpen() ? reasonOf(thrown) : null;
        [run.checkedMs, watch.checkedFor] = [performance.now(), move];
      },
    )
    .finally(() => {
      watch.isBusy = false;
      watch.wake();
    });
}

/** False: a promotion or a restart has interrupted it. */
async function check(
  watch: HostWatch,
  { isStandby, lsn }: InspectionTarget,
  connection: SqlConnection,
  isForMove: boolean,
): Promise<boolean> {
  const { resource, run, say } = watch;
  const [atMs, isPrimary] = [performance.now(), !isStandby];
  const needs = await readServerNeeds(connection);
  const isBehind = isStandby && watch.seen.ring?.self.isBehind === true;
  const access = await checkAccess({ resource, needs }, connection, {
    isPrimary,
    isBehind,
    say,
    policyLacks: await watch.checkPolicy(),
  });
  const keys = new Set(needs.databases.map(({ key }) => key));
  for (const key of run.visits.keys()) if (!keys.has(key)) run.visits.delete(key);
  const due = new Set(
    isForMove ? keys : dueDatabases([...keys], run.visits, { atMs, lsn, isPrimary }),
  );
  for (const database of needs.databases.filter(({ key }) => due.has(key))) {
    if (watch.run !== run || watch.seen.intent === 'promote') return false;
    run.visits.set(database.key, await visit(watch, needs, database, lsn));
  }
  const areLibrariesDue =
    atMs - run.librariesMs >= LIBRARIES_EVERY_MS[isPrimary ? 'primary' : 'standby'];
  if (isForMove || areLibrariesDue) {
    run.libraryFaults.clear();
    run.librariesMs = atMs;
  }
  const inherited = inheritedBy(resource);
  if (run.sortsWith === null) {
    watch.installed = await findInstalled(resource, { inherited });
    run.sortsWith = `glibc ${watch.installed.libc}, ICU ${watch.installed.icu}`;
  }
  const { lacks, ...own } = await checkHost({
    sortsWith: run.sortsWith,
    resource,
    needs,
    inherited,
    databases: [...run.visits.values()],
    primary: watch.record.primary,
    libraryFaults: run.libraryFaults,
  });
  if (watch.run !== run) return false;
  await noteResult(watch, { ...own, lacks: [...access, ...lacks] }, inherited);
  return true;
}

async function noteResult(
  watch: HostWatch,
  own: Omit<HostCheck, 'icu'>,
  { variables }: Inherited,
): Promise<void> {
  const { run } = watch;
  const pid = run.pid ?? 0;
  watch.record = { ...watch.record, own: { ...own, icu: icuVersionIn(processFile(pid, 'maps')) } };
  const running = variablesOfProcess(pid);
  run.pendingVariables = Object.entries(variables).flatMap(([name, value]) =>
    running === null || running.get(name) === value ? [] : name,
  );
  run.isChecked = true;
  if (performance.now() - watch.installedMs >= LIBRARIES_EVERY_MS.standby)
    await noteInstalled(watch);
}

/** pg_hba.conf or the rights of the keeper are at fault, so clients may well get in. */
const isOnlyForKeeper = (thrown: unknown): boolean =>
  /^(?:28|42501)/.test(sqlStateOf(thrown) ?? '');

const DROPPED = '3D000';

function lackOfDatabase(name: string, thrown: unknown): Lack | null {
  if (sqlStateOf(thrown) === DROPPED) return null;
  const why = reasonOf(thrown);
  if (isPassing(thrown) || isOnlyForKeeper(thrown))
    return {
      id: idOf('unchecked', name),
      kind: 'unknown',
      problem: `the keeper cannot check what database ${name} needs from this host (${why})`,
      remedy: isOnlyForKeeper(thrown)
        ? 'let the owner of the server log in to it over the local socket'
        : 'correct that error if it persists',
    };
  return {
    id: idOf('database', name),
    kind: 'need',
    problem: `database ${name} cannot be used on this host (${why})`,
    remedy: /locale|collat/.test(why)
      ? 'install the locale that "psql -l" shows for it, and restart the server'
      : "see the server's log",
  };
}

async function visit(
  { resource, run }: HostWatch,
  { major }: ServerNeeds,
  { name, key }: ServerNeeds['databases'][number],
  lsn: number,
): Promise<VisitedDatabase> {
  const common = { name, lsn, atMs: performance.now() };
  try {
    const needs = await readDatabaseNeeds(resource, { database: name, major }, run.orders);
    const isNoisy = needs.collations.some(
      ({ recorded, order, isDefault }) =>
        isDefault && 'version' in order && ![order.version, ''].includes(recorded),
    );
    const hasFailed = needs.collations.some(({ order }) => 'failure' in order);
    return { ...common, needs, lack: null, isNoisy, hasFailed };
  } catch (thrown) {
    const before = run.visits.get(key);
    const needs = before?.needs ?? null;
    // A busy server fails a visit now and then, which says nothing about its host.
    const isExcused = isPassing(thrown) && needs !== null && before?.hasFailed === false;
    const lack = isExcused ? null : lackOfDatabase(name, thrown);
    return { ...common, needs, lack, isNoisy: false, hasFailed: true };
  }
}
