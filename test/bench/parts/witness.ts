// How much longer a failover takes with a witness than with an arbitrator. Both rings run side by side.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { STORE_URL, hostStore } from '../../interop/chapter/store-host.ts';
import {
  addresses,
  makeDatabaseHosts,
  otherThan,
  setUpRing,
  sites,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from '../../interop/postgres/database-hosts.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { quantile } from '../measure.ts';
import type { Part, PartContext } from '../part.ts';

const [EXPIRE_MS, TIMEOUT_MS] = [20_000, 2000];
const TICKET = `expire=${String(EXPIRE_MS / 1000)} timeout=${String(TIMEOUT_MS / 1000)} retries=3`;

export const witnessPart: Part = {
  name: 'witness',
  title: 'The holder loses its power, in a ring with a witness',
  needs: ['linux', 'root', 'namespaces', 'geobooth-build', 's3-store'],
  limitSecs: { full: 600, quick: 240 },
  run: async (context) => {
    const [witness, arbitrator] = await Promise.all([
      measure(context, true),
      measure(context, false),
    ]);
    for (const [what, share] of [
      ['start at the other site, after the lease, median', 0.5],
      ['  the slowest', 1],
    ] as const)
      context.report({
        what,
        unit: 'ms',
        geobooth: quantile(witness, share),
        reference: { what: 'an arbitrator', value: quantile(arbitrator, share) },
        samples: witness.length,
        note: TICKET,
      });
  },
};

async function addWitness(hosts: DatabaseHosts): Promise<void> {
  const [first, second] = sites;
  const { credentials } = await hostStore(hosts);
  await hosts.say(
    first,
    `geo booth setup sites ${addresses[first]} ${addresses[second]} tickets db ${TICKET}`,
  );
  const invitation = await hosts.say(first, `geo invite ${addresses[second]} 2>/dev/null`);
  await hosts.say(second, 'geo join', invitation.split(' ').at(-1));
  await hosts.say(first, `geo booth witness add ${STORE_URL}/db --credentials ${credentials}`);
}

/** The service starts with the first lease of a site, and the site fails before it renews that lease. */
async function measure(context: PartContext, hasWitness: boolean): Promise<readonly number[]> {
  const hosts = await makeDatabaseHosts();
  context.onEnd(() => hosts.dispose());
  await (hasWitness ? addWitness(hosts) : setUpRing(hosts, TICKET));
  const file = join(hosts.folderOf('client'), 'starts');
  const starts = (): readonly number[] =>
    existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').map(Number) : [];
  const command = `'command=date +%s%3N >>${file}; exec sleep 1000'`;
  for (const site of sites)
    await hosts.say(
      site,
      `geo resource create service ocf:geobooth:command ${command} op stop timeout=2s --ticket db`,
    );
  const holder: Site = sites[0];
  await hosts.say(holder, 'geo grant db');
  const spans: number[] = [];
  for (let round = 0; round < (context.isQuick ? 1 : 6); round += 1) {
    if (round > 0) await hosts.say(holder, `geo move db ${holder}`);
    const startedMs = await waitUntil('the service', () => starts()[2 * round]);
    // By then the witness has stored the lease, and the first renewal is still to come.
    await pause(Math.max(0, startedMs + 2 * TIMEOUT_MS - Date.now()));
    await hosts.cutPower(holder);
    const takenMs = await waitUntil('a takeover', () => starts()[2 * round + 1], {
      timeoutMs: 3 * EXPIRE_MS,
    });
    spans.push(takenMs - startedMs - EXPIRE_MS);
    await hosts.restorePower(holder);
    await untilStatus(hosts, otherThan(holder), /\(ready\)/);
  }
  return spans;
}
