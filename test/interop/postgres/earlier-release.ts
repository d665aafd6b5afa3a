// Installs one release of geobooth over another, as a package does.
import { PATIENCE } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { sites, type DatabaseHosts, type Name } from './database-hosts.ts';

/** The lease outlasts the restart of a daemon on a busy machine. */
export const UPGRADE_TIMING = 'expire=25 renewal-freq=5 timeout=1 retries=3';
const HOME = '/usr/lib/geobooth-under-test';

export const install = (hosts: DatabaseHosts, host: Name, programs: string): Promise<string> =>
  hosts.say(
    host,
    `cp -a ${programs} ${HOME}.new && { [ ! -e ${HOME} ] || mv ${HOME} ${HOME}.old; } && mv ${HOME}.new ${HOME} && ln -sf ${HOME}/{geo,boothd,booth} /usr/local/sbin`,
  );

export const untilNewKeeper = (hosts: DatabaseHosts, site: Name): Promise<string> =>
  waitUntil(
    'the new keeper',
    () =>
      hosts.say(
        site,
        'cd /run/resource-agents && [ -s geobooth-postgres-*.supervisor ] && grep -E "primary|standby" geobooth-postgres-*.state',
      ),
    PATIENCE,
  );

export const serverStarts = (hosts: DatabaseHosts): Promise<string[]> =>
  Promise.all(sites.map((site) => hosts.sql(site, 'select pg_postmaster_start_time()')));
