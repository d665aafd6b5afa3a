/** Carries out what `decide/poolers.ts` wants. Each pooler has its own connection, so that a silent one delays no other. */
import { isDeepStrictEqual } from 'node:util';
import { outdatedBecause, type KeeperTask } from '../documents/notes.ts';
import type { PoolerPause, Pooler } from '../documents/poolers.ts';
import { POOLERS_MAX, poolerName } from '../documents/poolers.ts';
import { errnoText } from '../../../../core/host/errno.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import type { ActionResult } from '../decide/actions.ts';
import {
  type StoredPoolers,
  type PoolerTask,
  primaryOf,
  knownSites,
  needsSearch,
  withRoute,
  isOrphan,
  nextPoolerRecord,
  type PoolerFacts,
  mergedPause,
  poolerTask,
  canReach,
  hasPooler,
} from '../decide/poolers.ts';
import type { KeeperFinding } from '../decide/round.ts';
import type { Resource } from '../agent/resource.ts';
import { type AdminConsole, adminConsole } from './admin-console.ts';
import { primarySearch, type PrimarySearch } from './find-primary.ts';
import {
  checkPooler,
  directPooler,
  releasePooler,
  resumePooler,
  examinePooler,
  pausePooler,
  type PoolerAccess,
  withFile,
} from './operate.ts';
import { readPoolers, storedText, writePoolers } from '../server/poolers-file.ts';

export interface PoolerControl {
  readonly resource: Resource;
  readonly wake: () => void;
  readonly say: (text: string) => void;
  /** By all settings of the pooler. */
  readonly lines: Map<string, PoolerLine>;
  record: StoredPoolers;
  readonly search: PrimarySearch;
  /** Of the last step. */
  facts: PoolerFacts | null;
}

interface PoolerLine {
  readonly admin: AdminConsole;
  isBusy: boolean;
  /** The same task is not repeated before `dueAtMs`. */
  task: string;
  dueAtMs: number;
  trouble: { readonly why: string; readonly sinceMs: number; readonly isDown: boolean } | null;
}

const AGAIN_MS = { check: 5000, pause: 0, resume: 50, release: 2000 } as const;
const RECHECK_MS = 200;
/** A balancer needs a moment to follow a move. */
const TROUBLE_MS = 3000;

export const newPoolerControl = (
  resource: Resource,
  wake: () => void,
  say: PoolerControl['say'],
): PoolerControl => ({
  resource,
  wake,
  say,
  lines: new Map(),
  record: readPoolers(resource),
  facts: null,
  search: primarySearch(resource, wake),
});

const selfOf = ({ record }: PoolerControl): string => record.sites?.[0]?.address ?? '';

const accessTo = (
  { resource, facts, record: { sites = [] } }: PoolerControl,
  pooler: Pooler,
  admin: AdminConsole,
): PoolerAccess => ({
  resource,
  pooler,
  admin,
  sites: [...new Set(sites.flatMap(({ address, host }) => [address, host]))],
  primary: facts && primaryOf(facts, sites[0]?.address ?? ''),
});

/** Call it after each step of the keeper. Returns the warnings for its report. */
export function controlPoolers(
  tending: PoolerControl,
  given: PoolerFacts,
): readonly KeeperFinding[] {
  const sites = knownSites(tending.record, given);
  tending.facts = given;
  keepRecord(tending, { ...nextPoolerRecord(tending.record, given), sites });
  const [{ record, lines }, self] = [tending, selfOf(tending)];
  const facts = {
    ...given,
    found: tending.search(needsSearch(record, given, self) ? sites : null),
  };
  tending.facts = facts;
  const primary = primaryOf(facts, self)?.address ?? null;
  const all = [
    ...record.poolers,
    ...record.paused.filter((one) => !hasPooler(record.poolers, one)),
  ];
  for (const [key, { admin }] of lines)
    if (!all.some((one) => JSON.stringify(one) === key) && lines.delete(key)) admin.close();
  return all.flatMap((pooler): readonly KeeperFinding[] => {
    const task = poolerTask(pooler, record, facts, self);
    const line = lineTo(tending, pooler);
    // A site that still has to release a pooler cannot check it. One that does not run has no clients to wait for.
    const route = task?.kind === 'release' && line.trouble?.isDown === true ? primary : null;
    if (task?.kind !== 'check') keepRecord(tending, withRoute(tending.record, pooler, route));
    if (task === null) [line.trouble, line.task] = [null, ''];
    else beginTask(tending, pooler, task, primary);
    const isLasting =
      line.trouble !== null && performance.now() - line.trouble.sinceMs >= TROUBLE_MS;
    const why =
      facts.isOpenPrimary && isOrphan(pooler, facts.ring)
        ? 'the keeper of its site does not report'
        : isLasting
          ? line.trouble?.why
          : undefined;
    return why === undefined
      ? []
      : [
          {
            code: 'pooler-failing',
            message: `PgBouncer ${poolerName(pooler)} is failing: ${why}`,
          },
        ];
  });
}

/** A pause fails if the primary cannot store it. Everything else must work on a full disk too. */
function keepRecord(tending: PoolerControl, next: StoredPoolers): void {
  const { record, resource } = tending;
  if (isDeepStrictEqual(next, record)) return;
  tending.record = next;
  try {
    if (next.version > 0 && storedText(next) !== storedText(record)) writePoolers(resource, next);
  } catch (thrown) {
    const failure = `cannot record the pause of PgBouncer: ${errnoText(thrown)}`;
    if (
      next.pause !== undefined &&
      next.pause.run === tending.facts?.run &&
      next.pause.serial !== record.pause?.serial
    )
      tending.record = { ...next, pause: { ...next.pause, failure } };
  }
  tending.wake();
}

function lineTo({ lines, resource }: PoolerControl, pooler: Pooler): PoolerLine {
  const key = JSON.stringify(pooler);
  const line = lines.get(key) ?? {
    admin: adminConsole(pooler, resource.owner),
    isBusy: false,
    task: '',
    dueAtMs: 0,
    trouble: null,
  };
  lines.set(key, line);
  return line;
}

function beginTask(
  tending: PoolerControl,
  pooler: Pooler,
  task: PoolerTask,
  primary: string | null,
): void {
  const line = lineTo(tending, pooler);
  const text = JSON.stringify([task, primary, tending.record.pause?.serial]);
  if (line.isBusy || (line.task === text && performance.now() < line.dueAtMs)) return;
  if (line.task !== text && task.kind !== 'check')
    tending.say(`${task.kind} PgBouncer ${poolerName(pooler)}`);
  [line.isBusy, line.task] = [true, text];
  const access = accessTo(tending, pooler, line.admin);
  void (
    task.kind === 'check'
      ? checkRoute(tending, access, task, primary)
      : performTask(tending, access, task)
  )
    .then(
      () => null,
      (thrown: unknown) => ({
        why: reasonOf(thrown),
        sinceMs: line.trouble?.sinceMs ?? performance.now(),
        isDown: isNotRunning(thrown),
      }),
    )
    .then((trouble) => {
      const nowMs = performance.now();
      // The longer it fails, the less a quick retry is worth.
      const againMs = Math.max(
        task.kind === 'check' && trouble !== null ? RECHECK_MS : AGAIN_MS[task.kind],
        Math.min(AGAIN_MS.check, (nowMs - (trouble?.sinceMs ?? nowMs)) / 10),
      );
      [line.isBusy, line.trouble, line.dueAtMs] = [false, trouble, nowMs + againMs];
      if (trouble !== null) setTimeout(tending.wake, againMs + 1);
      tending.wake();
    });
}

/** A pooler that does not run has no clients to wait for, and reads the changed file when it starts. */
const isNotRunning = (thrown: unknown): boolean =>
  thrown instanceof Error &&
  'code' in thrown &&
  (thrown.code === 'ECONNREFUSED' || thrown.code === 'ENOENT');

async function checkRoute(
  tending: PoolerControl,
  access: PoolerAccess,
  { host }: PoolerTask,
  primary: string | null,
): Promise<void> {
  const note = (site: string | null): void =>
    keepRecord(tending, withRoute(tending.record, access.pooler, site));
  await checkPooler(access, host, primary !== null).catch((thrown: unknown) => {
    note(isNotRunning(thrown) ? primary : null);
    throw thrown;
  });
  note(primary);
}

async function performTask(
  tending: PoolerControl,
  access: PoolerAccess,
  { kind, host }: PoolerTask,
): Promise<void> {
  const [name, { pause }] = [poolerName(access.pooler), tending.record];
  if (pause === undefined) return void (await directPooler(access, host));
  const note = (part: Partial<PoolerPause>): void =>
    keepRecord(tending, {
      ...tending.record,
      pause: mergedPause(tending.record.pause, { ...pause, ...part }),
    });
  const notePaused = (...added: readonly Pooler[]): void =>
    keepRecord(tending, {
      ...tending.record,
      paused: [...tending.record.paused.filter((one) => poolerName(one) !== name), ...added],
    });
  // A pooler that was removed gets one last attempt.
  if (!hasPooler(tending.record.poolers, access.pooler))
    return releasePooler(access, null).finally(() => notePaused());
  if (kind === 'pause') {
    // A pooler that is down must not prevent the move.
    const obstacle = await access.admin
      .run('SHOW VERSION')
      .then(() => {
        notePaused(access.pooler);
        return pausePooler(access);
      })
      .catch((thrown: unknown) => {
        const isUntouched =
          isNotRunning(thrown) && !hasPooler(tending.record.paused, access.pooler);
        note({ settled: [name], resumed: isUntouched ? [name] : [] });
        throw thrown;
      });
    note(
      obstacle === null
        ? { settled: [name] }
        : { failure: `cannot pause PgBouncer ${name}, because ${obstacle}` },
    );
    return;
  }
  const resumed = kind === 'release' ? releasePooler(access, host) : resumePooler(access, host);
  // PgBouncer forgets a pause when it ends. From another host, a refusal may come from a firewall.
  await resumed.catch((thrown: unknown) => {
    if (!isNotRunning(thrown) || access.pooler.site !== selfOf(tending)) throw thrown;
  });
  note({ resumed: [name] });
  notePaused();
}

/** The orders of `geo postgres pooler`. The other keepers take the new list from the next note. */
export async function obeyPoolerOrder(
  tending: PoolerControl,
  task: Extract<KeeperTask, { pooler: Pooler }>,
): Promise<ActionResult> {
  const { kind, pooler } = task;
  const failure = outdatedBecause(task, tending.record);
  if (failure !== null) return { failure };
  const access = accessTo(tending, pooler, adminConsole(pooler, tending.resource.owner));
  const [{ facts }, self] = [tending, selfOf(tending)];
  const name = poolerName(pooler);
  try {
    if (kind === 'remove-pooler') {
      const isPaused = tending.record.pause?.resumed.includes(name) === false;
      const isFree =
        !isPaused ||
        (canReach(pooler, self) &&
          (await releasePooler(access, null).then(
            () => true,
            () => false,
          )));
      replacePooler(tending, name, []);
      return isFree
        ? {}
        : { remark: `${name} may still be paused; check that with SHOW DATABASES on its console` };
    }
    const remark = await examinePooler(
      access,
      kind === 'add-pooler' && facts !== null ? (primaryOf(facts, self)?.host ?? null) : null,
    );
    if (kind === 'add-pooler')
      replacePooler(tending, name, [
        { ...pooler, listed: withFile(access, null).pooler.databases },
      ]);
    return remark === undefined ? {} : { remark };
  } catch (thrown) {
    return { failure: `PgBouncer ${name}: ${reasonOf(thrown)}` };
  } finally {
    access.admin.close();
  }
}

function replacePooler(tending: PoolerControl, name: string, added: readonly Pooler[]): void {
  const { record } = tending;
  const poolers = [...record.poolers.filter((one) => poolerName(one) !== name), ...added];
  if (poolers.length > POOLERS_MAX)
    throw new PostgresFailure(`a ticket can have at most ${String(POOLERS_MAX)} poolers`);
  const next = { ...record, version: Math.max(Date.now(), record.version + 1), poolers };
  writePoolers(tending.resource, next);
  tending.record = next;
}
