// Strikes a database under a ticket with one fault after the other, and checks after each that no commit is lost.
import { expect } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import {
  PATIENCE,
  longestGapMs,
  lostCommits,
  otherThan,
  sites,
  twoPrimariesMs,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import type { Fault } from './faults.ts';

/** The primary is at the first site in the beginning. */
export function ordealOf(hosts: DatabaseHosts) {
  let primary: Site = sites[0];

  async function expectNoHarm(): Promise<void> {
    const standby = otherThan(primary);
    const { id } = await hosts.nextCommit(primary);
    await waitUntil(
      'the standby to follow',
      async () =>
        (await hosts.sql(standby, `select from commits where id = '${id}'; select :ROW_COUNT`)) ===
        '1',
      PATIENCE,
    );
    await untilStatus(
      hosts,
      primary,
      new RegExp(`^db up at ${primary} .*; next: ${standby} \\(ready, in sync\\)`),
    );
    expect(await lostCommits(hosts, primary)).toEqual([]);
    expect(twoPrimariesMs(hosts.writes())).toBe(0);
  }

  async function suffer(name: string, fault: Fault): Promise<void> {
    const sinceMs = Date.now();
    try {
      primary = await fault(hosts, primary);
      await expectNoHarm();
    } catch (thrown) {
      const logs =
        'tail -n 25 /var/lib/postgresql/*/*.geobooth/*.log /var/log/postgresql/*.log; geo history | tail -n 20';
      for (const site of sites) console.log(site, await hosts.say(site, logs).catch(String));
      // The end of a long run shows only the error, so it must say what the sites knew.
      const statuses = sites.map((site) => hosts.say(site, 'geo status').catch(String));
      throw new Error([String(thrown), ...(await Promise.all(statuses))].join('\n\n'), {
        cause: thrown,
      });
    }
    console.log(`${name}: no commit for ${String(longestGapMs(hosts.writes(), sinceMs))} ms`);
  }

  return { expectNoHarm, suffer };
}
