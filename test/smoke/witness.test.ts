/** Two sites and a real S3 store. test/interop/witness has further faults, and Azure. */
import { expect } from 'vitest';
import { labNeeds, one, two } from '../interop/chapter/hosts.ts';
import { hostsOfTest } from '../interop/chapter/service-ring.ts';
import { hostStore } from '../interop/chapter/store-host.ts';
import { serviceRuns, typeWitnessPage } from '../interop/witness/manual-setup.ts';
import { untilReported } from '../lab/until.ts';
import { testWith } from '../support/requirements.ts';

testWith(
  [...labNeeds, 's3-store'],
  'after a power cut, the other site takes over with the vote of the witness',
  async () => {
    const hosts = await hostsOfTest();
    await typeWitnessPage(hosts, await hostStore(hosts), 'expire=24 renewal-freq=9 timeout=2');
    await untilReported(hosts, two, new RegExp(`up at ${one}.*next: ${two} \\(ready\\)`));

    await hosts.cutPower(one);
    await untilReported(hosts, two, new RegExp(`^db up at ${two}`));
    expect(await hosts.say(two, 'geo status db')).toContain(`up at ${two}`);
    await expect.poll(() => serviceRuns(hosts).map((run) => run.split(' ')[0])).toEqual([one, two]);
  },
);
