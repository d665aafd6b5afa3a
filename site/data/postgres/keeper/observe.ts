/** Observes the server, its files and its disks for the next step. */
import {
  controlDetails,
  readControl,
  type ControlDetails,
  type ControlFile,
} from '../server/control-file.ts';
import { asOwner } from '../../../../core/host/owned-files.ts';
import { reasonOf } from '../server/failure.ts';
import {
  awaitedPositions,
  hasFile,
  postmasterOf,
  processesTitled,
  processFile,
  STANDBY_SIGNAL,
  type Postmaster,
} from '../server/server.ts';
import type { Data, DataFault, KeeperFacts, RunningServer } from '../decide/facts.ts';
import { lsnOf } from '../decide/wal.ts';
import { lostProcesses } from '../agent/lost-server.ts';
import { type Resource, absenceText } from '../agent/resource.ts';
import type { ArchiveCommands } from './archive.ts';
import { diskProbe, type DiskProbe } from './disk-probe.ts';
import { followingOf, isStartedByOldRelease } from './following.ts';
import { inspector, type Inspected, type InspectionTarget } from './inspect.ts';
import { dataReader, faultOfData, unusableData, type DataQuestion } from '../server/read-data.ts';
import { recoveryProgress } from '../server/work-done.ts';
import { localSession, type Activity, type LocalSession } from './session.ts';
import { isAbove, isStartedWithSlot, type StartedServer } from './start-server.ts';
import { pageHeaderBytes, roundedDown } from '../server/wal-scan.ts';

export type Observed = Pick<
  KeeperFacts,
  | 'data'
  | 'server'
  | 'needsHigherLimits'
  | 'diskSilentMs'
  | 'isDiskFull'
  | 'volumeFaults'
  | 'writes'
  | 'inspection'
  | 'copiedPercent'
>;

/** What the observations and the actions of a keeper share. */
export interface Watched {
  readonly resource: Resource;
  readonly session: LocalSession;
  readonly wake: () => void;
  readonly readData: ReturnType<typeof dataReader>;
  readonly inspect: ReturnType<typeof inspector>;
  readonly probe: DiskProbe;
  readonly progress: ReturnType<typeof recoveryProgress>;
  /** Names the process and the role, or the stopped data, that `target` and `inspected` describe. */
  subject: string;
  target: InspectionTarget | null;
  inspected: Inspected | null;
  inspectedMs: number;
  /** The last inspection of the primary that a move has stopped. */
  beforeDemotion: { readonly inspected: Inspected; readonly atMs: number } | null;
  inspecting: Promise<void> | null;
  /** Why the last inspection has failed. */
  inspectionFailure: string | null;
  commands: ArchiveCommands | null;
  started: StartedServer | null;
  copiedPercent: number | null;
  /** Since when a standby without a primary has found nothing more to replay. */
  idle: { readonly lsn: number; readonly sinceMs: number } | null;
}

export const watchServer = (resource: Resource, wake: () => void): Watched => ({
  resource,
  wake,
  session: localSession(resource, wake),
  readData: dataReader(resource),
  inspect: inspector(resource),
  probe: diskProbe(resource),
  progress: recoveryProgress(resource),
  subject: '',
  target: null,
  inspected: null,
  inspectedMs: -Infinity,
  beforeDemotion: null,
  inspecting: null,
  inspectionFailure: null,
  commands: null,
  started: null,
  copiedPercent: null,
  idle: null,
});

const INSPECT_EVERY_MS = { urgent: 400, usual: 5000 } as const;

export interface ObserveWish {
  readonly isExact: boolean;
  /** A move waits for the archiver or the slots. */
  readonly isUrgent: boolean;
  /** An inspection runs `postgres` in the data directory, which others would take for a running server. */
  readonly isPassive: boolean;
}

export async function observeServer(watched: Watched, wish: ObserveWish): Promise<Observed> {
  const { resource, session } = watched;
  const nothing = {
    server: null,
    needsHigherLimits: false,
    diskSilentMs: 0,
    isDiskFull: false,
    inspection: null,
    copiedPercent: watched.copiedPercent,
  };
  if (!resource.isPresent)
    return { ...nothing, data: { fault: 'missing', detail: absenceText(resource) } };
  const postmaster = postmasterOf(resource);
  const activity = await session.activity(postmaster);
  if (postmaster !== null) return observeData(watched, wish, postmaster, activity);
  const fault = faultOfData(resource);
  if (fault !== null) return { ...nothing, data: fault };
  return observeData(watched, wish, null, null).catch((thrown: unknown) => ({
    ...nothing,
    // A new copy may have begun to delete the data meanwhile.
    data: faultOfData(resource) ?? {
      fault: 'missing',
      detail: `the data directory cannot be read: ${reasonOf(thrown)}`,
    },
  }));
}

async function observeData(
  watched: Watched,
  wish: ObserveWish,
  postmaster: Postmaster | null,
  answer: Activity | null,
): Promise<Observed> {
  const pid = postmaster?.pid ?? null;
  const files = await readFiles(watched, wish, pid, answer);
  const { control, isStandby, activity, details, data, unusable, following } = files;
  watched.target = {
    details,
    pid,
    isStandby,
    lsn: data.wal.end,
    connection: activity && watched.session.connection(),
  };
  if (!wish.isPassive) await inspectIfDue(watched, watched.target, wish);
  const isOpen = isOpenIn(postmaster, control, isStandby);
  const isChanging = !isOpen || (isStandby ? wish.isExact : waitsForCheckpointer(activity));
  const server =
    postmaster &&
    serverFacts(watched, watched.target, activity, {
      isOpen,
      following,
      isInCrashRecovery: control.state === 'in crash recovery',
      ...(isChanging ? { progress: watched.progress(postmaster.pid) } : {}),
    });
  return {
    data: unusable?.fault === 'damaged' ? unusable : data,
    server,
    needsHigherLimits: isStandby && (await lacksLimits(watched, pid, activity)),
    ...watched.probe.observe(postmaster !== null, isStandby ? null : watched.target.connection),
    inspection: watched.inspected,
    copiedPercent: watched.copiedPercent,
  };
}

const waitsForCheckpointer = (activity: Activity | null): boolean =>
  activity?.names === '' && activity.waitingTransaction !== null;

const isOpenIn = (
  postmaster: Postmaster | null,
  { state }: ControlFile,
  isStandby: boolean,
): boolean => postmaster?.isReady === true && (isStandby || state === 'in production');

/** A standby with too low a limit ends, or pauses its replay if it has opened already. */
async function lacksLimits(
  { resource, started, inspected }: Watched,
  pid: number | null,
  activity: Activity | null,
): Promise<boolean> {
  const limits =
    pid === null
      ? started?.details.limits
      : activity?.isPaused === true
        ? inspected?.limits
        : undefined;
  return limits !== undefined && isAbove(await controlDetails(resource), limits);
}

/** The standby looks for further WAL twice a second. */
const IDLE_MS = 2000;

function positionsIn(
  watched: Watched,
  activity: Activity | null,
  { isExact }: ObserveWish,
): Pick<DataQuestion, 'end' | 'replayLsn'> {
  if (activity?.recordLsn !== watched.idle?.lsn || activity?.isStreaming !== false)
    watched.idle = null;
  if (activity === null) return { end: null, replayLsn: 0 };
  const { isStandby, isStreaming, isReplayIdle, flushLsn, recordLsn } = activity;
  if (isReplayIdle && !isStreaming) {
    watched.idle ??= { lsn: recordLsn, sinceMs: performance.now() };
    // Whatever follows a damaged record does not count.
    if (performance.now() - watched.idle.sinceMs >= IDLE_MS)
      return { end: recordLsn, replayLsn: recordLsn };
  }
  return {
    end: !isStandby || (isStreaming && !isExact) ? flushLsn : null,
    replayLsn: isStandby ? recordLsn : 0,
  };
}

interface ServerFiles {
  readonly control: ControlFile;
  readonly isStandby: boolean;
  /** null also if the role has changed since the server answered. */
  readonly activity: Activity | null;
  readonly details: ControlDetails;
  readonly data: Data;
  readonly unusable: DataFault | null;
  readonly following: RunningServer['following'];
}

/** A change of the user waits for every thread, so most steps read all files with one change. */
async function readFiles(
  watched: Watched,
  wish: ObserveWish,
  pid: number | null,
  answer: Activity | null,
): Promise<ServerFiles> {
  const { resource } = watched;
  const isOld = pid !== null && isStartedByOldRelease(pid);
  const { subject, known, readRest } = asOwner(resource.owner, () => {
    const [control, isStandby] = [readControl(resource), hasFile(resource, STANDBY_SIGNAL)];
    const activity = answer?.isStandby === isStandby ? answer : null;
    const read = (details: ControlDetails): ServerFiles => ({
      control,
      isStandby,
      activity,
      details,
      data: watched.readData({ control, details, pid, ...positionsIn(watched, activity, wish) }),
      unusable: unusableData(resource),
      following: isStandby && pid !== null ? followingOf(resource, isOld) : null,
    });
    const present = JSON.stringify([pid ?? control, isStandby]);
    const details = knownDetails(watched, pid, present);
    return { subject: present, known: details && read(details), readRest: read };
  });
  const details = known?.details ?? (await controlDetails(resource));
  const files = known ?? asOwner(resource.owner, () => readRest(details));
  if (subject !== watched.subject) {
    [watched.subject, watched.inspected, watched.inspectedMs] = [subject, null, performance.now()];
    // This notes the new server, so that a stop finds it without its data directory.
    if (pid !== watched.target?.pid) lostProcesses(resource);
  }
  return files;
}

/** The details of a running server are those of its start. null: pg_controldata has to show them. */
function knownDetails(
  watched: Watched,
  pid: number | null,
  subject: string,
): ControlDetails | null {
  const { target, started } = watched;
  if (target !== null && (subject === watched.subject || (pid !== null && pid === target.pid)))
    return target.details;
  return started?.pid === pid ? started.details : null;
}

/** A standby starts within this time after the demotion of a move, unless the shutdown was slow. */
const UNCHANGED_MS = 3000;

/** The configuration files, if the primary has just read them and found them equal to its own settings. Reading them again takes ten programs. */
export function knownConfiguration({ beforeDemotion }: Watched): Inspected | null {
  if (beforeDemotion === null || performance.now() - beforeDemotion.atMs > UNCHANGED_MS)
    return null;
  const { inspected } = beforeDemotion;
  const { configError, ignoresReloads, pendingRestart } = inspected;
  return configError === null && !ignoresReloads && pendingRestart.length === 0 ? inspected : null;
}

/** Only a stopped server is worth waiting for, because no commit depends on the next step then. */
async function inspectIfDue(
  watched: Watched,
  { pid, connection }: InspectionTarget,
  { isUrgent }: ObserveWish,
): Promise<void> {
  const { inspected, inspectedMs, inspecting, inspectionFailure } = watched;
  if (pid === null && inspected === null) return inspectNow(watched);
  const isFirst =
    connection !== null && (inspected?.version ?? null) === null && inspectionFailure === null;
  if (
    inspecting === null &&
    (isFirst || performance.now() - inspectedMs >= INSPECT_EVERY_MS[isUrgent ? 'urgent' : 'usual'])
  )
    void inspectNow(watched).then(isFirst || isUrgent ? watched.wake : undefined);
}

/** Never rejects. */
export async function inspectNow(watched: Watched): Promise<void> {
  while (watched.inspecting !== null) await watched.inspecting;
  const { target, subject } = watched;
  if (target === null) return;
  const keep = (inspected: Inspected): void => {
    [watched.commands, watched.inspectionFailure] = [inspected.commands, null];
    if (subject === watched.subject) watched.inspected = inspected;
  };
  watched.inspecting = watched
    .inspect(target, knownConfiguration(watched))
    .then(
      keep,
      (thrown: unknown) =>
        void (watched.inspectionFailure =
          target.connection?.isOpen() === false ? null : reasonOf(thrown)),
    )
    .finally(() => ([watched.inspecting, watched.inspectedMs] = [null, performance.now()]));
  await watched.inspecting;
}

/** A process with a signal to handle is runnable, however long it has to wait for a processor. */
const isAsleep = (pid: number): boolean => /\) S /.test(processFile(pid, 'stat'));

function serverFacts(
  { resource, session }: Watched,
  { pid: known, isStandby, details }: InspectionTarget,
  activity: Activity | null,
  progress: Pick<RunningServer, 'isOpen' | 'following' | 'isInCrashRecovery' | 'progress'>,
): RunningServer {
  const pid = known ?? 0;
  const awaited = activity === null && !isStandby ? awaitedPositions(resource, pid) : [];
  return {
    role: isStandby ? 'standby' : 'primary',
    ...progress,
    usesSlot: isStartedWithSlot(pid),
    isStreaming:
      activity?.isStreaming ?? processesTitled(resource, /: walreceiver streaming/, pid).length > 0,
    ...(awaited.length > 0 && { waitingLsn: Math.min(...awaited.map(lsnOf)) }),
    login: session.login(),
    session: activity && {
      ...activity,
      recordLsn: withoutPageHeader(activity.recordLsn, details),
      isEnforced:
        isAsleep(pid) && (activity.waitingTransaction !== null || isAsleep(activity.sleeper)),
      isReplayHeld: activity.isPaused || activity.hasConflict,
    },
  };
}

/** If a record ends with its page, the next one is inserted after the header of the next page. */
function withoutPageHeader(lsn: number, { pageBytes, segmentBytes }: ControlDetails): number {
  const start = roundedDown(lsn, pageBytes);
  return lsn - start === pageHeaderBytes(start, segmentBytes) ? start : lsn;
}
