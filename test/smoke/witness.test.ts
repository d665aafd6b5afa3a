/** Two sites and a real S3 store. test/interop/witness has further faults, and Azure. */
import { expect, onTestFinished } from 'vitest';
import { installedHosts, sites } from '../interop/chapter/hosts.ts';
import { hostStore } from '../interop/chapter/store-host.ts';
import { serviceRuns, typeWitnessPage } from '../interop/witness/manual-setup.ts';
import { oneLine } from '../lab/until.ts';
import { testWith } from '../support/requirements.ts';

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 's3-store'] as const;
const PATIENT = { timeout: 120_000, interval: 1000 };
const [first, second] = sites;

testWith(
  needs,
  'after a power cut, the other site takes over with the vote of the witness',
  async () => {
    const hosts = await installedHosts();
    onTestFinished(() => hosts.dispose());
    await typeWitnessPage(hosts, await hostStore(hosts), 'expire=24 renewal-freq=9 timeout=2');
    const status = () => hosts.say(second, 'geo status db').then(oneLine);
    const places = () => serviceRuns(hosts).map((run) => run.split(' ')[0]);
    await expect
      .poll(status, PATIENT)
      .toMatch(new RegExp(`up at ${first}.*next: ${second} \\(ready\\)`));

    await hosts.cutPower(first);
    await expect.poll(status, PATIENT).toContain(`db up at ${second}`);
    await expect.poll(places, PATIENT).toEqual([first, second]);
  },
);
