/** Carries out what `decide/poolers.ts` wants. Each pooler has its own connection, so that a silent one delays no other. */
import { isDeepStrictEqual } from 'node:util';
import { outdatedBecause, type KeeperTask } from '../documents/notes.ts';
import type { PoolerPause, Pooler } from '../documents/poolers.ts';
import { POOLERS_MAX, poolerName } from '../documents/poolers.ts';
import { secondsText } from '../../../../core/base/span.ts';
import { errnoText } from '../../../../core/host/errno.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import type { ActionResult } from '../decide/actions.ts';
import {
  type StoredPoolers,
  type PoolerTask,
  primaryHost,
  isOrphan,
  nextPoolerRecord,
  type PoolerFacts,
  mergedPause,
  DRAIN_MS,
  poolerTask,
  canReach,
  hasPooler,
} from '../decide/poolers.ts';
import type { KeeperFinding } from '../decide/round.ts';
import type { Resource } from '../agent/resource.ts';
import { type AdminConsole, adminConsole } from './admin-console.ts';
import {
  directPooler,
  releasePooler,
  resumeDatabases,
  examinePooler,
  proveRoutes,
  pausePooler,
  type PoolerAccess,
  withFile,
} from './operate.ts';
import { readPoolers, writePoolers } from './record-file.ts';

export interface PoolerControl {
  readonly resource: Resource;
  readonly wake: () => void;
  readonly say: (text: string) => void;
  /** By all settings of the pooler. */
  readonly lines: Map<string, PoolerLine>;
  record: StoredPoolers;
  /** Of the last step, and of the last one in which the daemon has answered. */
  facts: PoolerFacts | null;
  sites: readonly string[];
}

interface PoolerLine {
  readonly admin: AdminConsole;
  isBusy: boolean;
  /** The same task is not repeated before `dueAtMs`. */
  task: string;
  dueAtMs: number;
  trouble: { readonly why: string; readonly sinceMs: number } | null;
}

const AGAIN_MS = { check: 5000, pause: 0, resume: 50, release: 2000 } as const;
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
  sites: [],
});

/** Call it after each step of the keeper. Returns the warnings for its report. */
export function controlPoolers(
  tending: PoolerControl,
  facts: PoolerFacts,
): readonly KeeperFinding[] {
  const { ring } = facts;
  tending.facts = facts;
  if (ring !== null)
    tending.sites = [ring.self, ...ring.others].flatMap(({ address, note }) => [
      ...new Set([address, (address === ring.self.address ? facts.host : note?.host) ?? address]),
    ]);
  keepRecord(tending, nextPoolerRecord(tending.record, facts));
  const {
    record,
    lines,
    sites: [self = ''],
  } = tending;
  const all = [
    ...record.poolers,
    ...record.paused.filter((one) => !hasPooler(record.poolers, one)),
  ];
  for (const [key, { admin }] of lines)
    if (!all.some((one) => JSON.stringify(one) === key) && lines.delete(key)) admin.close();
  return all.flatMap((pooler): readonly KeeperFinding[] => {
    const task = poolerTask(pooler, record, facts, self);
    const line = lineTo(tending, pooler);
    if (task === null) line.trouble = null;
    else beginTask(tending, pooler, task);
    const isLasting =
      line.trouble !== null &&
      (task?.kind === 'check' || performance.now() - line.trouble.sinceMs >= TROUBLE_MS);
    const why =
      facts.isOpenPrimary && isOrphan(pooler, ring)
        ? 'the keeper of its site does not report'
        : isLasting
          ? line.trouble?.why
          : undefined;
    return why === undefined
      ? []
      : [
          {
            code: 'pooler-failing',
            message: `PgBouncer ${poolerName(pooler)} cannot be controlled: ${why}`,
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
    writePoolers(resource, next);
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

function lineTo({ lines }: PoolerControl, pooler: Pooler): PoolerLine {
  const key = JSON.stringify(pooler);
  const line = lines.get(key) ?? {
    admin: adminConsole(pooler),
    isBusy: false,
    task: '',
    dueAtMs: 0,
    trouble: null,
  };
  lines.set(key, line);
  return line;
}

function beginTask(tending: PoolerControl, pooler: Pooler, task: PoolerTask): void {
  const line = lineTo(tending, pooler);
  const text = JSON.stringify([task, tending.record.pause?.serial]);
  if (line.isBusy || (line.task === text && performance.now() < line.dueAtMs)) return;
  if (line.task !== text && task.kind !== 'check')
    tending.say(`${task.kind} PgBouncer ${poolerName(pooler)}`);
  [line.isBusy, line.task] = [true, text];
  void performTask(tending, { ...tending, pooler, admin: line.admin }, task)
    .then(
      () => null,
      (thrown: unknown) => ({
        why: reasonOf(thrown),
        sinceMs: line.trouble?.sinceMs ?? performance.now(),
      }),
    )
    .then((trouble) => {
      const nowMs = performance.now();
      // The longer it fails, the less a quick retry is worth.
      const againMs = Math.max(
        AGAIN_MS[task.kind],
        Math.min(AGAIN_MS.check, (nowMs - (trouble?.sinceMs ?? nowMs)) / 10),
      );
      [line.isBusy, line.trouble, line.dueAtMs] = [false, trouble, nowMs + againMs];
      if (trouble !== null) setTimeout(tending.wake, againMs + 1);
      tending.wake();
    });
}

async function performTask(
  tending: PoolerControl,
  access: PoolerAccess,
  { kind, host }: PoolerTask,
): Promise<void> {
  const [name, { pause }] = [poolerName(access.pooler), tending.record];
  if (kind === 'check' || pause === undefined) return void (await directPooler(access, host));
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
    notePaused(access.pooler);
    // A pooler that is down must not prevent the move.
    const isDrained = await pausePooler(access).catch((thrown: unknown) => {
      note({ settled: [name] });
      throw thrown;
    });
    note(
      isDrained
        ? { settled: [name] }
        : {
            failure: `cannot pause PgBouncer ${name}, because a transaction has not ended within ${secondsText(DRAIN_MS)}; end it, or try again later`,
          },
    );

    return;
  }
  if (kind === 'release') await releasePooler(access, host);
  else {
    const rows = await directPooler(access, host);
    await proveRoutes(access, rows);
    await resumeDatabases(access, rows);
  }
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
  const access = { ...tending, pooler, admin: adminConsole(pooler) };
  const {
    facts,
    sites: [self = ''],
  } = tending;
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
      kind === 'add-pooler' && facts !== null ? primaryHost(facts, self) : null,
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
