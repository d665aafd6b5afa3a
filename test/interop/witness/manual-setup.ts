// Sets up the ring of docs/witness.md, with a service that records where it runs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { hostNames, type ChapterHosts, type HostName } from '../chapter/hosts.ts';
import { STORE_HOST, hostStore, type HostedStore } from '../chapter/store-host.ts';
import { unitFile, witnessPage } from '../chapter/typed-pages.ts';

export const sites = ['cluster1-node1', 'cluster2-node1'] as const;

/** Runs a command line that must succeed, and returns its output as one line. */
export async function runOn(
  hosts: ChapterHosts,
  host: HostName,
  line: string,
  input = '',
): Promise<string> {
  const { code, stdout, stderr } = await hosts.run(host, line, input);
  expect(code, `${host}: ${line}\n${stdout}${stderr}`).toBe(0);
  return `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
}

/** Installs the systemd units, and starts the store. */
export function prepareHosts(hosts: ChapterHosts): Promise<HostedStore> {
  for (const unit of ['booth@.service', 'geobooth-host.service'] as const)
    for (const host of hostNames) hosts.write(host, `etc-systemd-system/${unit}`, unitFile(unit));
  return hostStore(hosts);
}

/** `lease` has the ticket options that replace those of the manual. */
export async function typeWitnessPage(
  hosts: ChapterHosts,
  store: HostedStore,
  lease: string,
): Promise<void> {
  let output = '';
  expect(witnessPage).toHaveLength(5);
  for (const { host, command } of witnessPage) {
    const line = command.replace(/^sudo /, '').replace('witness.ini', store.credentials);
    if (line.includes(' grant '))
      await runOn(hosts, host, `geo booth ticket update db ${lease} && geo booth sync --activate`);
    output = await runOn(hosts, host, line, /geobooth1\.\S+/.exec(output)?.[0]);
  }
  const script = join(hosts.folderOf(STORE_HOST), 'service');
  hosts.write(
    STORE_HOST,
    'service',
    `#!/bin/sh\nwhile echo "$(hostname) $$" >>${ledgerOf(hosts)}; do sleep 0.1; done\n`,
  );
  await runOn(hosts, STORE_HOST, `chmod +x ${script}`);
  const create = `geo resource create service ocf:geobooth:command command=${script} op stop timeout=2s --ticket db`;
  for (const site of sites) await runOn(hosts, site, create);
}

const ledgerOf = (hosts: ChapterHosts): string => join(hosts.folderOf(STORE_HOST), 'ledger');

/** The service writes its host and its pid ten times a second. */
export const serviceTicks = (hosts: ChapterHosts): readonly string[] =>
  readFileSync(ledgerOf(hosts), 'utf8').trim().split('\n');

/** Has one entry for each start of the service. Two runs that overlap appear many times. */
export const serviceRuns = (hosts: ChapterHosts): readonly string[] =>
  serviceTicks(hosts).filter((line, index, all) => line !== all[index - 1]);
