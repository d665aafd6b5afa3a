/** Keeps systemd and Debian's scripts from starting the server, which would make it a second primary, and undoes that. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readAsOwner } from '../../../../core/host/owned-files.ts';
import type { Starter } from '../server/record.ts';
import { mustRun, ownFolder, postmasterOf, processFile } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { shutDown } from '../server/shut-down.ts';
import { askTool } from '../../../../core/host/system-tool.ts';
import { findUnit } from '../server/environment.ts';
import type { FoundServer } from './find-server.ts';
import type { LocalDatabase } from './host-steps.ts';
import { editAsOwner, type Edit } from '../server/edit-configuration.ts';
import { recordOwner, forgetOwner } from '../../../../core/host/recorded-owner.ts';

/** The checkpoint of a shutdown, or a crash recovery, takes long on a large server. */
const SERVER_MS = 3_600_000;

const hasSystemd = (): boolean => existsSync('/run/systemd/system');

const systemctl = (...args: readonly string[]): ReturnType<typeof askTool> =>
  askTool('systemctl', args, { timeoutMs: SERVER_MS });

function mustSystemctl(...args: readonly string[]): void {
  const { code, said } = systemctl(...args);
  if (code !== 0) throw new PostgresFailure(`systemctl ${args.join(' ')} failed: ${said}`);
}

export function starterOf({ warn }: LocalDatabase, server: FoundServer): Starter {
  const path = join(dirname(server.config), 'start.conf');
  const startConf =
    server.debian === null
      ? null
      : { path, text: readAsOwner(server.owner, path, { mayBeLink: true }) ?? 'auto\n' };
  const unit = !hasSystemd()
    ? null
    : server.debian === null
      ? unitOf(server)
      : `postgresql@${server.debian}.service`;
  if (unit === null && hasSystemd())
    warn(
      `no systemd unit was found that starts the server in ${server.pgdata}; if a unit or a script does, disable it, because it could start a second primary`,
    );
  return {
    startConf,
    unit,
    wasEnabled: unit !== null && systemctl('is-enabled', unit).stdout.trim() === 'enabled',
  };
}

/** The unit whose main process is the server, or one that names its data directory. */
function unitOf(server: FoundServer): string | null {
  const pid = postmasterOf(server)?.pid ?? process.pid;
  const running = /([^/\n]+\.service)$/m.exec(processFile(pid, 'cgroup'))?.[1];
  const shown = (unit: string): string =>
    systemctl('show', '--property=MainPID,Environment', unit).stdout.replace(/^Environment=$/m, '');
  return running !== undefined &&
    shown(running)
      .split('\n')
      .includes(`MainPID=${String(pid)}`)
    ? running
    : findUnit(server, String(server.version), shown);
}

const editStartConf = ({ owner }: FoundServer, path: string, edit: Edit): void =>
  editAsOwner(owner, path, edit, (name) => name === 'start.conf');

/** Stops the server, and keeps it from being started at boot or by hand. */
export async function takeOver(server: FoundServer, { startConf, unit }: Starter): Promise<void> {
  recordOwner(server.pgdata, server.owner);
  if (unit !== null) {
    mustSystemctl('stop', unit);
    mustSystemctl('disable', unit);
    // A unit that is defined in /etc cannot be masked. It stays disabled.
    systemctl('mask', unit);
  }
  if (startConf !== null)
    editStartConf(
      server,
      startConf.path,
      () => '# geobooth runs this cluster. To undo that: geo postgres release TICKET\ndisabled\n',
    );
  await shutDown(server, SERVER_MS);
}

export async function handBack(
  server: FoundServer,
  { startConf, unit, wasEnabled }: Starter,
  isStarted: boolean,
): Promise<void> {
  // The owner may have written that text, so it never becomes a new file.
  if (startConf !== null)
    editStartConf(server, startConf.path, (text) => (text === null ? null : startConf.text));
  if (unit !== null) mustSystemctl('unmask', unit);
  if (unit !== null && wasEnabled) mustSystemctl('enable', unit);
  if (isStarted && postmasterOf(server) === null) await startAsBefore(server, unit);
  forgetOwner(server.pgdata);
}

async function startAsBefore(server: FoundServer, unit: string | null): Promise<void> {
  if (unit !== null) return mustSystemctl('start', unit);
  const config = `--config_file='${server.config.replaceAll("'", "'\\''")}'`;
  const args = [
    'start',
    '-t',
    String(SERVER_MS / 1000),
    '-D',
    server.pgdata,
    '-l',
    logOf(server),
    '-o',
    config,
  ];
  await mustRun(server, 'pg_ctl', args);
}

/** Debian's own log file is rotated already. */
export function logOf(server: FoundServer): string {
  const debian = `/var/log/postgresql/postgresql-${server.debian ?? ''}.log`;
  return existsSync(debian) ? debian : join(ownFolder(server), 'server.log');
}
