/** Two sites and a real S3 store. test/interop/witness has further faults, and Azure. */
import { expect, onTestFinished } from 'vitest';
import { makeChapterHosts } from '../interop/chapter/hosts.ts';
import {
  prepareHosts,
  runOn,
  serviceRuns,
  sites,
  typeWitnessPage,
} from '../interop/witness/manual-setup.ts';
import { testWith } from '../support/requirements.ts';

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 's3-store'] as const;
const PATIENT = { timeout: 120_000, interval: 1000 };
const [first, second] = sites;

testWith(
  needs,
  'after a power cut, the other site takes over with the vote of the witness',
  async () => {
    const hosts = await makeChapterHosts();
    onTestFinished(() => hosts.dispose());
    await typeWitnessPage(hosts, await prepareHosts(hosts), 'expire=24 renewal-freq=9 timeout=2');
    const status = () => runOn(hosts, second, 'geo status db');
    const places = () => serviceRuns(hosts).map((run) => run.split(' ')[0]);
    await expect
      .poll(status, PATIENT)
      .toMatch(new RegExp(`up at ${first}.*next: ${second} \\(ready\\)`));

    await hosts.cutPower(first);
    await expect.poll(status, PATIENT).toContain(`db up at ${second}`);
    await expect.poll(places, PATIENT).toEqual([first, second]);
  },
);
