/** Decides whether killing the processes of a systemd unit stops its service, and keeps systemd from restarting it. */
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { launcherIn } from '../../../core/base/kill-target.ts';

export const KILL_PROPERTIES =
  'Id,Type,RemainAfterExit,Restart,RestartForceExitStatus,TriggeredBy,UpheldBy,OnFailure,ExecStart,ExecStopPost,PAMName';

/** `values`: as `systemctl show` prints them. null: the unit can be killed. */
export function killObstacle(values: ReadonlyMap<string, string>): string | null {
  const valueOf = (name: string): string => values.get(name) ?? '';
  if (!valueOf('Id').endsWith('.service')) return 'the unit is not a service';
  if (valueOf('Type') === 'oneshot' || valueOf('RemainAfterExit') === 'yes')
    return 'the unit stays active without processes';
  if (valueOf('Restart') !== 'no' || valueOf('RestartForceExitStatus') !== '')
    return 'systemd would restart the unit';
  const starter = valueOf('TriggeredBy') || valueOf('UpheldBy');
  if (starter !== '') return `${starter} would start the unit again`;
  if (valueOf('OnFailure') !== '')
    return `a kill would start ${valueOf('OnFailure')}, which could start the service again`;
  if (valueOf('ExecStopPost') !== '')
    return 'the unit has ExecStopPost, so an address or a mount may outlast its processes';
  if (valueOf('PAMName') !== '')
    return 'the unit has PAMName, so its processes may leave its control group';
  const launcher = launcherIn(valueOf('ExecStart'));
  return launcher === undefined ? null : `what ${launcher} starts would keep running`;
}

/** systemd applies these files in the order of their names, and that of `systemctl edit` is override.conf. */
const FILE = 'zz-geobooth-kill.conf';
const TEXT =
  '# Written by geobooth: the cluster restarts this unit, and may kill it.\n[Service]\nRestart=no\nRestartForceExitStatus=\n';

/** True if systemd must read its units again. Never rejects: `killObstacle` notices if the file has no effect. */
export async function setNoRestart(
  unit: string,
  folder: string,
  isWanted: boolean,
): Promise<boolean> {
  const path = join(folder, `${unit}.d`, FILE);
  if (existsSync(path) === isWanted || !unit.endsWith('.service')) return false;
  try {
    await mkdir(dirname(path), { recursive: true });
    await (isWanted ? writeFile(path, TEXT) : rm(path));
    return true;
  } catch {
    return false;
  }
}
