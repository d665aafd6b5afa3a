/** SIGHUP: the daemon reads its configuration again, also if the signal came during its start. */
import type { Log } from '../../ring/member/ports.ts';
import { logProblem } from '../daemon-log.ts';
import type { Reloading } from '../reload/reload.ts';
import { receivedProblem } from '../../base/problem.ts';

/** What it returns is called with what reloads, once that is there. */
export function heedHangUps(log: Log): (reloads: Reloading) => void {
  let isMissed = false;
  let reload = (): void => {
    isMissed = true;
  };
  process.on('SIGHUP', () => {
    reload();
  });
  return (reloads) => {
    reload = () => void reloadNow(reloads, log);
    if (isMissed) reload();
  };
}

/** The result goes to the log, because a signal has no answer. */
async function reloadNow(reloads: Reloading, log: Log): Promise<void> {
  const done = await reloads.reload({});
  for (const found of done.ok ? done.value.findings.map(receivedProblem) : done.error)
    logProblem(log, found);
  if (done.ok) return;
  const message = 'the configuration was not reloaded: the previous one stays active';
  log.write({ level: 'error', event: 'reload-refused', message, fields: {} });
}
