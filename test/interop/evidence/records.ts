// What the history says, and a service that records where it runs.
import type { HistoryDocument } from '../../../core/api/documents.ts';
import type { Lab } from '../../lab/lab.ts';
import { SLOWING } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { arbitrator } from '../chapter/hosts.ts';
import { runService } from '../chapter/service-ring.ts';
import { serviceRuns } from '../witness/manual-setup.ts';

/** Runs a service at site 1 that `serviceRuns` can follow. It ignores SIGTERM, and exits while /run/crash exists. */
export async function runRecordedService(hosts: Lab, settings: string): Promise<void> {
  const folder = hosts.folderOf(arbitrator);
  hosts.write(
    arbitrator,
    'service',
    `trap '' TERM; name=$(hostname)
while [ ! -e /run/crash ]; do echo "$name $$" >>${folder}/ledger; sleep 0.1; done
rm /run/crash; echo out of widgets >&2; exit 3\n`,
  );
  await runService(
    hosts,
    `geo resource create svc ocf:geobooth:command command='sh ${folder}/service' ${settings} --ticket db`,
  );
}

export const sitesOfRuns = (hosts: Lab): string[] =>
  serviceRuns(hosts).map((run) => run.split(' ')[0] ?? '');

export async function history(hosts: Lab, host: string, event: string) {
  const { events } = JSON.parse(
    await hosts.say(host, 'geo history --output-format json 2>/dev/null'),
  ) as HistoryDocument;
  return events.filter((record) => record.event === event);
}

export const untilRecorded = (hosts: Lab, host: string, event: string, count = 1) =>
  waitUntil(
    `${String(count)} of ${event} in the history`,
    async () => (await history(hosts, host, event)).length >= count,
    SLOWING,
  );
