/** Stock agents: Apache with its configuration on a file system that only the holder mounts, behind an address of each site. */
import { expect } from 'vitest';
import { outcomeOf, untilReported, untilSaid } from '../../lab/until.ts';
import { testWith } from '../../support/requirements.ts';
import { arbitrator, labNeeds, one, two } from '../chapter/hosts.ts';
import { hostsOfTest, setUpRing, untilUpAt } from '../chapter/service-ring.ts';
import { history, untilRecorded } from './records.ts';

testWith(
  [...labNeeds, 'nft', 'ocf-agents'],
  'a healthy ring shows no warning, and each mistake of an operator is noticed',
  async () => {
    const hosts = await hostsOfTest();
    await setUpRing(hosts, 'expire=30 renewal-freq=5 timeout=1 retries=3');
    const volume = 'mkdir -p /var/volume /var/web && cp /etc/apache2/apache2.conf /var/volume';
    await hosts.say(
      one,
      `set -e; ${volume}
geo resource create files Filesystem device=/var/volume directory=/var/web fstype=none options=bind op stop timeout=4s --group web --disabled
geo resource create address IPaddr2 ip=192.168.11.200 cidr_netmask=24 op stop timeout=4s --group web
geo resource create website apache configfile=/var/web/apache2.conf op stop timeout=7s --group web
geo constraint ticket add db web; geo resource enable files; geo grant db -w`,
    );

    const exported = await hosts.say(
      one,
      'geo resource config --output-format cmd; geo constraint config --output-format cmd',
    );
    await hosts.say(two, `set -e; ${volume}\n${exported.replace('11.200', '22.200')}`);
    await untilUpAt(hosts, one);
    await untilSaid(hosts, one, 'geo booth ticket explain db', /differs.*ip of address/);
    // Two rounds of probes must not find anything.
    await hosts.say(two, 'sleep 22');
    for (const host of [one, two, arbitrator]) {
      expect(await hosts.say(host, 'geo status')).not.toContain('Problems');
      expect(await hosts.say(host, 'geo status --check')).toMatch(/^OK/);
      expect(await hosts.say(host, 'geo doctor')).toContain('unguarded-host');
    }
    expect(await history(hosts, two, 'ran-without-ticket')).toEqual([]);

    await hosts.say(two, 'mount --bind /var/volume /var/web && apache2 -f /var/web/apache2.conf');
    await untilSaid(
      hosts,
      two,
      'pgrep -r RSD apache2 || mountpoint /var/web',
      /is not a mountpoint/,
    );
    await untilRecorded(hosts, arbitrator, 'ran-without-ticket');
    await untilUpAt(hosts, one);

    expect(await hosts.say(one, 'geo resource disable address --dry-run')).toMatch(
      /Warning.*ticket db: stop website/,
    );
    expect(await hosts.say(two, 'geo constraint ticket remove db web --dry-run')).toContain(
      'may run at both sites',
    );

    await hosts.say(two, 'geo standby');
    expect(await hosts.say(one, 'geo status')).toContain('UNPROTECTED');
    expect(await outcomeOf(hosts, one, 'geo booth stop --hand-over')).toMatchObject({ code: 1 });
    await hosts.say(two, 'geo unstandby');
    await hosts.say(one, 'geo booth stop --hand-over');
    await hosts.say(
      arbitrator,
      'wget -q -O /dev/null -T 5 -t 1 http://192.168.22.200/server-status',
    );

    for (const flag of ['--dry-run', ''])
      expect(
        await outcomeOf(hosts, two, `geo booth member remove ${arbitrator} ${flag}`),
      ).toMatchObject({ code: 1, text: expect.stringMatching(/db would stop.*--force/) });
    expect(await hosts.say(arbitrator, 'geo booth stop; geo booth start')).toMatch(
      /Warning.*db would stop/,
    );
  },
);

testWith(
  [...labNeeds, 'nft', 'ocf-agents'],
  'a site without Apache is not ready, and a broken handler is explained',
  async () => {
    const hosts = await hostsOfTest();
    await setUpRing(
      hosts,
      'expire=30 renewal-freq=5 timeout=1 retries=3 before-acquire-handler=/var/handler',
    );
    for (const site of [one, two])
      await hosts.say(
        site,
        `printf '#!/bin/sh\\r\\n' >/var/handler; geo resource create website apache configfile=/etc/apache2/apache2.conf op stop timeout=15s --ticket db`,
      );
    const grant = `geo grant db ${one} -w`;
    expect((await outcomeOf(hosts, one, grant)).text).toContain('chmod +x /var/handler');
    await hosts.say(one, 'chmod +x /var/handler');
    expect((await outcomeOf(hosts, arbitrator, grant)).text).toContain('Windows line endings');
    for (const site of [one, two])
      await hosts.say(site, `echo '#!/bin/sh' >/var/handler; chmod +x /var/handler`);
    await hosts.say(one, grant);

    await hosts.say(two, 'mv /usr/sbin/apache2 /var/apache2');
    await untilReported(
      hosts,
      arbitrator,
      /UNPROTECTED: cluster2-node1 is not ready: website.*program not found/,
    );
    await hosts.say(two, 'mv /var/apache2 /usr/sbin/apache2');
    await untilReported(hosts, arbitrator, /next: cluster2-node1/);
  },
);
