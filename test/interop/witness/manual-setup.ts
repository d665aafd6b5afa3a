// Sets up the ring of docs/witness.md, with a service that records where it runs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { invitationIn } from '../../lab/ring.ts';
import { type ChapterHosts, sites } from '../chapter/hosts.ts';
import { STORE_HOST, type HostedStore } from '../chapter/store-host.ts';
import { witnessPage } from '../chapter/typed-pages.ts';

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
      await hosts.say(host, `geo booth ticket update db ${lease} && geo booth sync --activate`);
    output = await hosts.say(host, line, invitationIn(output));
  }
  const script = join(hosts.folderOf(STORE_HOST), 'service');
  hosts.write(
    STORE_HOST,
    'service',
    `#!/bin/sh\nwhile echo "$(hostname) $$" >>${ledgerOf(hosts)}; do sleep 0.1; done\n`,
  );
  await hosts.say(STORE_HOST, `chmod +x ${script}`);
  const create = `geo resource create service ocf:geobooth:command command=${script} op stop timeout=2s --ticket db`;
  for (const site of sites) await hosts.say(site, create);
}

const ledgerOf = (hosts: ChapterHosts): string => join(hosts.folderOf(STORE_HOST), 'ledger');

/** The service writes its host and its pid ten times a second. */
export const serviceTicks = (hosts: ChapterHosts): readonly string[] =>
  readFileSync(ledgerOf(hosts), 'utf8').trim().split('\n');

/** Has one entry for each start of the service. Two runs that overlap appear many times. */
export const serviceRuns = (hosts: ChapterHosts): readonly string[] =>
  serviceTicks(hosts).filter((line, index, all) => line !== all[index - 1]);
