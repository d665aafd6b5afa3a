/** The agent for PostgreSQL at a site with a real Pacemaker cluster, beside an embedded site. */
import { afterAll, expect, test } from 'vitest';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  otherThan,
  setUpRing,
  sites,
  twoPrimariesMs,
  untilStatus,
  type DatabaseHosts,
} from './database-hosts.ts';

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 'postgresql', 'pacemaker'] as const;
const [one, two] = sites;

describeWith(needs, 'PostgreSQL at a Pacemaker site', () => {
  let hosts: DatabaseHosts;
  afterAll(() => hosts.dispose());

  test(
    'is cloned, promoted and demoted without a lost commit',
    { timeout: 400_000, retry: 0 },
    async () => {
      hosts = await makeDatabaseHosts();
      const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;
      const exec = (
        program: string,
        args: readonly string[] = [],
        options: { input?: string | Uint8Array } = {},
      ) => hosts.run(two, [program, ...args].map(quoted).join(' '), String(options.input ?? ''));
      await hosts.say(two, `ln -s ${distDirectory}/agents /usr/lib/ocf/resource.d/geobooth`);
      await startPacemakerSite('lyon', [
        { name: two, address: addresses[two], folder: hosts.folderOf(two), exec },
      ]);
      await installDebianClusters(hosts);
      // The resource must be tied to the name of the node, which need not be the host name.
      await hosts.say(two, `hostname ${two}.example.com`);
      // These hosts have no systemd that would start it.
      await hosts.say(two, 'geo host serve >/dev/null 2>&1 </dev/null &');
      await waitUntil('geo host serve', () => hosts.say(two, 'ss -Hltn sport 19929 | grep LISTEN'));
      await setUpRing(hosts, 'expire=60 renewal-freq=15 timeout=2 retries=3');
      await hosts.say(two, `geo booth create ip ${addresses[two]}`);
      await untilStatus(hosts, two, /^db /);
      await hosts.say(one, 'geo postgres primary db');
      await hosts.say(two, 'geo postgres standby db --replace-data');
      await hosts.startWriter();
      await hosts.nextCommit(one);
      for (const target of [two, one]) {
        await untilStatus(hosts, otherThan(target), /\(ready, in sync\)/);
        await hosts.say(one, `geo move db ${addresses[target]}`);
        await hosts.nextCommit(target);
        expect(await lostCommits(hosts, target)).toEqual([]);
        expect(await hosts.say(two, 'crm_mon -1')).toContain(
          `${target === two ? 'Promoted' : 'Unpromoted'}: [ ${two} ]`,
        );
      }
      expect(twoPrimariesMs(hosts.writes())).toBe(0);
    },
  );
});
