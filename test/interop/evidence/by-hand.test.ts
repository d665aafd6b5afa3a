/** A service is started by hand at the site without the ticket, whose cluster must not stop it. */
import { expect } from 'vitest';
import { testWith } from '../../support/requirements.ts';
import { untilStatus } from '../postgres/database-hosts.ts';
import { arbitrator, needs, newRing, one, two, untilProtected } from './ring.ts';

testWith(
  needs,
  'DANGER lasts as long as a frozen or unmanaged resource runs at the standby',
  async () => {
    const hosts = await newRing();
    await hosts.say(
      one,
      `set -e; geo resource create svc ocf:geobooth:dummy state=/run/svc op stop timeout=5s --disabled
geo constraint ticket add db svc loss-policy=freeze; geo resource enable svc; geo grant db -w`,
    );
    await hosts.say(two, await hosts.say(one, 'geo resource config --output-format cmd'));
    await untilProtected(hosts, one);
    await hosts.say(two, 'test ! -e /run/svc');
    expect(await hosts.say(one, 'geo constraint ticket remove db svc --dry-run')).toContain(
      'starts-without-ticket',
    );

    for (const line of [
      'true',
      'geo property set maintenance-mode=true; geo constraint ticket remove db svc; geo constraint ticket add db svc',
    ]) {
      await hosts.say(two, `${line}; touch /run/svc`);
      await untilStatus(hosts, arbitrator, /^db DANGER/);
      await hosts.say(two, 'rm /run/svc');
      await untilStatus(hosts, arbitrator, /^db up at cluster1-node1/);
    }
  },
);
