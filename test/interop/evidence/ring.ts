// The ring of Getting started with the ticket `db`, and the faults that the tests of this folder cause.
import { onTestFinished } from 'vitest';
import type { HistoryDocument } from '../../../core/api/documents.ts';
import {
  makeDatabaseHosts,
  setUpRing,
  untilStatus,
  type DatabaseHosts,
  type Name,
} from '../postgres/database-hosts.ts';
import { serviceRuns } from '../witness/manual-setup.ts';

export const [one, two, arbitrator] = [
  'cluster1-node1',
  'cluster2-node1',
  'arbitrator-node',
] as const;
export const needs = ['linux', 'root', 'namespaces', 'nft', 'geobooth-build'] as const;

export const CUT = `nft 'add table ip f; add chain ip f i { type filter hook input priority 0; }; add rule ip f i iif eth0 drop; add chain ip f o { type filter hook output priority 0; }; add rule ip f o oif eth0 drop'`;
export const HEAL = 'nft flush ruleset';

export async function newHosts(): Promise<DatabaseHosts> {
  const hosts = await makeDatabaseHosts();
  onTestFinished(() => hosts.dispose());
  return hosts;
}

export async function newRing(
  options = 'expire=30 renewal-freq=5 timeout=1 retries=3',
): Promise<DatabaseHosts> {
  const hosts = await newHosts();
  await setUpRing(hosts, options);
  return hosts;
}

/** Runs a service at site 1 that `serviceRuns` can follow. It ignores SIGTERM, and exits while /run/crash exists. */
export async function runService(hosts: DatabaseHosts, settings: string): Promise<void> {
  const folder = hosts.folderOf(arbitrator);
  hosts.write(
    arbitrator,
    'service',
    `trap '' TERM
while ! rm /run/crash 2>/dev/null; do echo "$(hostname) $$" >>${folder}/ledger; sleep 0.1; done
echo out of widgets >&2; exit 3\n`,
  );
  for (const site of [one, two])
    await hosts.say(
      site,
      `geo resource create svc ocf:geobooth:command command='sh ${folder}/service' ${settings} --ticket db`,
    );
  await hosts.say(one, 'geo grant db -w');
  await untilProtected(hosts, one);
}

export const untilProtected = (hosts: DatabaseHosts, site: Name): Promise<string> =>
  untilStatus(
    hosts,
    site,
    new RegExp(`^db up at ${site}[^;]*; next: \\S+ \\((ready|not confirmed)`),
  );

export const sitesOfRuns = (hosts: DatabaseHosts): string[] =>
  serviceRuns(hosts).map((run) => run.split(' ')[0] ?? '');

export async function history(hosts: DatabaseHosts, host: Name, event: string) {
  const { events } = JSON.parse(
    await hosts.say(host, 'geo history --output-format json 2>/dev/null'),
  ) as HistoryDocument;
  return events.filter((record) => record.event === event);
}

export async function exitOf(hosts: DatabaseHosts, host: Name, line: string) {
  const { code, stdout, stderr } = await hosts.run(host, line);
  return { code, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') };
}
