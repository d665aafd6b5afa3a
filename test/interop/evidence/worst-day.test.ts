/** Two of three members are lost, and the last site runs the service (R22). */
import { expect } from 'vitest';
import { admit, admitDuring } from '../../lab/ring.ts';
import { outcomeOf, untilReported } from '../../lab/until.ts';
import { testWith } from '../../support/requirements.ts';
import { addresses, arbitrator, hostNames, labNeeds, one, third, two } from '../chapter/hosts.ts';
import { hostsOfTest, setUpRing, untilUpAt } from '../chapter/service-ring.ts';
import { serviceRuns } from '../witness/manual-setup.ts';
import { ALONE, serveAlone } from './last-site.ts';
import { runRecordedService, sitesOfRuns } from './records.ts';

testWith(
  [...labNeeds, 'nft'],
  'the last site serves through a reboot, and keeps serving when the others return',
  async () => {
    const hosts = await hostsOfTest();
    await setUpRing(hosts);
    await runRecordedService(hosts, 'op stop timeout=1s');
    expect(await outcomeOf(hosts, two, ALONE)).toMatchObject({ code: 1 });
    await serveAlone(hosts);
    await hosts.cutPower(two);
    await hosts.restorePower(two);
    await untilReported(hosts, two, /^db up at cluster2-node1.*WITHOUT QUORUM/);
    expect(await outcomeOf(hosts, two, 'geo status --check')).toMatchObject({ code: 2 });
    const runs = serviceRuns(hosts);
    await hosts.restorePower(arbitrator);
    await untilReported(hosts, arbitrator, /WITHOUT QUORUM/);
    await hosts.restorePower(one);
    await untilUpAt(hosts, two);
    expect(serviceRuns(hosts)).toEqual(runs);
    await hosts.cutPower(two);
    await untilReported(hosts, one, /^db up at cluster1-node1/);
  },
);

testWith(
  [...labNeeds, 'nft'],
  'a lost site is replaced and the arbitrator is rebuilt, without a stop',
  async () => {
    const hosts = await hostsOfTest([...hostNames, third]);
    await setUpRing(hosts);
    await runRecordedService(hosts, 'op stop timeout=1s');
    await hosts.say(
      arbitrator,
      'geo booth stop; rm -rf /etc/booth/* /var/lib/geobooth/* /etc/systemd/system/*.wants',
    );
    await serveAlone(hosts);
    await hosts.restorePower(arbitrator);
    await admit(hosts, two, arbitrator);
    const replace = `geo booth member replace ${addresses[one]} ${addresses[third]}`;
    await admitDuring(hosts, [two, replace], [third]);
    await hosts.say(third, await hosts.say(two, 'geo resource config --output-format cmd'));
    await untilUpAt(hosts, two);
    expect(sitesOfRuns(hosts)).toEqual([one, two]);
  },
);
