/** The keeper's log. It is on the disk of the database, which may stall or fill up, so other processes write and rotate it. */
import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { keepRotating, LOG_BYTES_MAX } from '../../../../core/host/rotate-log.ts';
import { AGENT_NAME, programBeside, ROTATE_LOGS } from '../agent/keeper-process.ts';
import { ownLogs, type Resource } from '../agent/resource.ts';
import { spawnAsOwner } from '../server/programs.ts';
import { keeperLog } from '../server/server.ts';

/** Of the lines that wait for the disk, the oldest are dropped beyond this number. */
const WAITING_MAX = 200;
const RETRY_MS = 5000;
const GATHER_MS = 1000;

/** `mayWait`: the line is written up to a second later, because starting the writer now would delay a failover or a move. */
export type KeeperLog = (text: string, mayWait?: boolean) => void;

/** Returns a function that appends a line and flushes it, without waiting for that. */
export function openLog(
  resource: Pick<Resource, 'owner' | 'pgdata'>,
  retryMs = RETRY_MS,
): KeeperLog {
  let recent: readonly string[] = [];
  let waiting: readonly string[] = [];
  let [isBusy, dropped] = [false, 0];
  const enqueue = (lines: readonly string[]): void => {
    dropped += Math.max(0, lines.length - WAITING_MAX);
    waiting = lines.slice(-WAITING_MAX);
  };
  const write = (): void => {
    const [lines, gap] = [waiting, dropped];
    [isBusy, waiting, dropped] = [lines.length > 0, [], 0];
    if (!isBusy) return;
    const notice = gap === 0 ? '' : lineOf(`${String(gap)} earlier lines could not be written`);
    append(resource, notice + lines.join(''), (isWritten) => {
      if (isWritten) return write();
      dropped += gap;
      enqueue([...lines, ...waiting]);
      setTimeout(write, retryMs).unref();
    });
  };
  process.on('exit', write);
  const writeIfFree = (): void => (isBusy ? undefined : write());
  return (text, mayWait = false) => {
    if (recent.includes(text)) return;
    recent = [...recent.slice(-1), text];
    enqueue([...waiting, lineOf(text)]);
    if (mayWait) setTimeout(writeIfFree, GATHER_MS).unref();
    else writeIfFree();
  };
}

const lineOf = (text: string): string => `${new Date().toISOString()} ${text}\n`;

/** The writer is detached, so that it finishes even if the keeper is killed. */
function append(
  resource: Pick<Resource, 'owner' | 'pgdata'>,
  text: string,
  done: (isWritten: boolean) => void,
): void {
  const { stdin } = spawnAsOwner(
    resource.owner,
    ['dd', `of=${keeperLog(resource)}`, 'bs=64k', 'oflag=append', 'conv=notrunc,fsync'],
    { stdio: ['pipe', 'ignore', 'ignore'] },
  )
    .on('error', () => undefined)
    .on('close', (code) => done(code === 0));
  stdin?.on('error', () => undefined).end(text);
}

export function keepLogsSmall(resource: Resource): void {
  const rotate = async (): Promise<void> => {
    if (!ownLogs(resource).some((path) => sizeOf(path) > LOG_BYTES_MAX)) return;
    await new Promise((resolve) => {
      spawn(process.execPath, [programBeside(AGENT_NAME), ROTATE_LOGS], {
        cwd: '/',
        stdio: 'ignore',
      })
        .on('error', resolve)
        .on('close', resolve);
    });
  };
  keepRotating(() => rotate().catch(() => undefined));
}

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
