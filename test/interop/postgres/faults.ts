// The faults that a database under a ticket must survive. Each ends with its repair, and returns the site that then has the primary.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import {
  PATIENCE,
  addresses,
  otherThan,
  sites,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';

export type Fault = (hosts: DatabaseHosts, primary: Site) => Promise<Site>;

const ARBITRATOR = 'arbitrator-node';

/** In a ring with a witness, the third host runs the store and no daemon. */
const observerOr = (hosts: DatabaseHosts, site: Site) =>
  existsSync(join(hosts.folderOf(ARBITRATOR), 'store')) ? site : ARBITRATOR;

const drop = (hosts: DatabaseHosts, site: Site, match: string) =>
  hosts.say(
    site,
    'nft -f -',
    `add table ip lab
add chain ip lab input { type filter hook input priority 0 ; }
add rule ip lab input ${match} drop\n`,
  );
const heal = (hosts: DatabaseHosts, site: Site) => hosts.say(site, 'nft delete table ip lab');

/** The ring keeps working. */
async function breakReplication(hosts: DatabaseHosts, primary: Site): Promise<void> {
  const standby = otherThan(primary);
  await drop(hosts, standby, 'tcp sport 5432');
  await untilStatus(hosts, primary, new RegExp(`UNPROTECTED: ${standby} is \\d+ \\w+ behind`));
  await hosts.nextCommit(primary);
}

const holderAt = async (hosts: DatabaseHosts): Promise<Site> => {
  const status = await untilStatus(hosts, observerOr(hosts, sites[0]), /^db up at /);
  return sites.find((site) => status.startsWith(`db up at ${site}`)) ?? sites[0];
};

const rebootBoth =
  (isPrimaryFirst: boolean): Fault =>
  async (hosts, primary) => {
    await Promise.all(sites.map((site) => hosts.cutPower(site)));
    const first = isPrimaryFirst ? primary : otherThan(primary);
    await hosts.restorePower(first);
    // The primary may have marked the standby in the moment between the two cuts.
    await untilStatus(
      hosts,
      first,
      isPrimaryFirst ? /^db up at/ : /^db up at|no failover, because/,
    );
    await hosts.restorePower(otherThan(first));
    return holderAt(hosts);
  };

/** `until`: a script that returns at the moment for the power cut. */
const cutTargetOfMove =
  (until: string): Fault =>
  async (hosts, primary) => {
    const target = otherThan(primary);
    // The former primary must not hear of the new timeline.
    await drop(hosts, primary, 'tcp sport 5432');
    await Promise.all([
      hosts.say(target, 'cd /var/lib/postgresql/*/main && timeout 60 bash', until),
      hosts.say(primary, `geo move db ${target} >/dev/null 2>&1 &`),
    ]);
    await hosts.cutPower(target);
    await heal(hosts, primary);
    await untilStatus(hosts, primary, new RegExp(`^db up at ${primary}|no failover, because`));
    await hosts.restorePower(target);
    return holderAt(hosts);
  };

/**
 * Freezes the server between the history file of its new timeline and the first record, which follows within milliseconds.
 * On a busy machine the script may come too late, and the power is then cut just after the promotion.
 */
const BEFORE_FIRST_RECORD = `startup=$(pgrep -f '^postgres: .*startup')
while [ -e standby.signal ]; do :; done
for segment in pg_wal/????????????????????????; do :; done
until [ -e "\${segment:0:15}.history" ]; do :; done
kill -STOP "$startup" || true`;

export const faults: Readonly<Record<string, Fault>> = {
  'a planned move': async (hosts, primary) => {
    await hosts.say(primary, `geo move db ${otherThan(primary)}`);
    return otherThan(primary);
  },
  'a power cut': async (hosts, primary) => {
    await hosts.cutPower(primary);
    await hosts.nextCommit(otherThan(primary));
    await hosts.restorePower(primary);
    return otherThan(primary);
  },
  'the holder is cut off while clients still reach it': async (hosts, primary) => {
    await drop(
      hosts,
      primary,
      `ip saddr { ${addresses[otherThan(primary)]}, ${addresses[ARBITRATOR]} }`,
    );
    await hosts.nextCommit(otherThan(primary));
    await heal(hosts, primary);
    return otherThan(primary);
  },
  'the standby is lost, and returns': async (hosts, primary) => {
    await hosts.cutPower(otherThan(primary));
    await hosts.nextCommit(primary);
    await untilStatus(hosts, observerOr(hosts, primary), /UNPROTECTED: \S+ is .*behind/);
    await hosts.restorePower(otherThan(primary));
    return primary;
  },
  'replication is broken, then a move': async (hosts, primary) => {
    await breakReplication(hosts, primary);
    for (const force of ['', '--force']) {
      const { code, stderr } = await hosts.run(
        primary,
        `geo move db ${otherThan(primary)} ${force}`,
      );
      expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(
        /behind, so a move would lose acknowledged writes/,
      );
      expect(code).toBe(1);
    }
    await heal(hosts, otherThan(primary));
    return primary;
  },
  'replication is broken, then a power cut': async (hosts, primary) => {
    const standby = otherThan(primary);
    await breakReplication(hosts, primary);
    await hosts.cutPower(primary);
    await untilStatus(
      hosts,
      standby,
      new RegExp(
        `(?:no site holds it|no holder is known)[^;]*; no failover, because ${standby} is behind`,
      ),
    );
    const { code, stderr } = await hosts.run(standby, 'geo grant db -w');
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain('the copy of the data at that site is behind');
    expect(code).toBe(1);
    await heal(hosts, standby);
    await hosts.restorePower(primary);
    return primary;
  },
  'kill -9 of postgres': async (hosts, primary) => {
    const { timeline } = await hosts.nextCommit(primary);
    await hosts.say(primary, 'kill -9 $(head -qn 1 /var/lib/postgresql/*/main/postmaster.pid)');
    await waitUntil(
      'a restart',
      async () => (await hosts.nextCommit(primary)).timeline > timeline,
      PATIENCE,
    );
    return primary;
  },
  'postgres crashes during a transaction with many subtransactions': async (hosts, primary) => {
    const { timeline } = await hosts.nextCommit(primary);
    const savepoints = 'savepoint s; insert into batch default values;'.repeat(100);
    const crash =
      '\\! psql -c checkpoint && kill -9 $(head -qn 1 /var/lib/postgresql/*/main/postmaster.pid)';
    const script = `create table if not exists batch (); begin; ${savepoints}\n${crash}\nselect pg_sleep(5);\n`;
    await hosts.run(primary, 'cd /; runuser -u postgres -- psql -q', script);
    await waitUntil(
      'a restart',
      async () => (await hosts.nextCommit(primary)).timeline > timeline,
      PATIENCE,
    );
    return primary;
  },
  'both sites reboot, the primary first': rebootBoth(true),
  'both sites reboot, the standby first': rebootBoth(false),
  'the target of a move loses its power during its promotion': cutTargetOfMove(BEFORE_FIRST_RECORD),
  'the target of a move loses its power just after its promotion': cutTargetOfMove(
    'until runuser -u postgres -- psql -Atc "select pg_is_in_recovery()" | grep -qx f; do :; done',
  ),
};

/** Only for the random sequence. */
export const furtherFaults: Readonly<Record<string, Fault>> = {
  'the arbitrator reboots': async (hosts, primary) => {
    await hosts.cutPower(ARBITRATOR);
    await hosts.nextCommit(primary);
    await hosts.restorePower(ARBITRATOR);
    return primary;
  },
  'the link between the sites is cut': async (hosts, primary) => {
    await drop(hosts, primary, `ip saddr ${addresses[otherThan(primary)]}`);
    await untilStatus(hosts, observerOr(hosts, primary), /behind/);
    await hosts.nextCommit(primary);
    await heal(hosts, primary);
    return primary;
  },
  'the keeper is killed, and then the standby server': async (hosts, primary) => {
    await hosts.say(primary, 'kill -9 $(cat /run/resource-agents/geobooth-postgres-*.keeper)');
    await hosts.say(
      otherThan(primary),
      'kill -9 $(head -qn 1 /var/lib/postgresql/*/main/postmaster.pid)',
    );
    return primary;
  },
};
