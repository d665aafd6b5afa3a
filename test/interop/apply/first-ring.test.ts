/** What the manual promises for the ring of Getting started, beyond the lines that test/smoke types. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { admitDuring, buildRing } from '../../lab/ring.ts';
import { readinessAt, untilProtected, untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import {
  addresses,
  arbitrator,
  hostNames,
  installedHosts,
  labNeeds,
  one,
  third,
  two,
} from '../chapter/hosts.ts';
import { tellStory } from '../chapter/story.ts';
import { retirement, yamlOf } from '../chapter/typed-pages.ts';
import { type RingFile, ringFileOn } from './ring-file.ts';

/** The page gives 23 s, from which slow links and disks take a little. */
const OUTAGE_MS = 20_000;

describeWith([...labNeeds, 'nft', 'ocf-agents', 'nginx'], 'the ring of Getting started', () => {
  let hosts: Lab;
  let ring: RingFile;
  const pidAt = (host: string) =>
    hosts.say(host, 'kill -0 $(cat /run/nginx.pid) && cat /run/nginx.pid');
  beforeAll(async () => {
    hosts = await installedHosts([...hostNames, third]);
    ring = ringFileOn(hosts);
    const file = yamlOf('docs/getting-started.md');
    ring.save(file);
    await buildRing(hosts, { members: hostNames, file });
    await untilProtected(hosts, one, one);
  });
  afterAll(() => hosts.dispose());

  test('survives an outage of the network at the holder', async () => {
    const { survivesMs } = await ring.geo(two, 'booth ticket tune web');
    expect(survivesMs).toBeGreaterThanOrEqual(OUTAGE_MS);
    const pid = await pidAt(one);
    const repair = await hosts.network.cutOff(one);
    await sleep(OUTAGE_MS);
    const { leaseLeftMs } = (await readinessAt(hosts, one)).tickets[0];
    await repair();
    await untilReported(hosts, one, ({ tickets }) => tickets[0].leaseLeftMs > leaseLeftMs);
    await untilProtected(hosts, two, one);
    expect(await pidAt(one)).toBe(pid);
  });

  test('retires its holder with one interruption, and is then protected by the new host', async () => {
    const story = tellStory(hosts);
    const [standby, replace, join, ...rest] = retirement;
    const asRoot = ({ host, command }) => [host, command.replace('sudo ', '')] as const;
    await story.type([standby]);
    const pid = await pidAt(two);
    await admitDuring(hosts, asRoot(replace), asRoot(join));
    await story.type(rest);

    await untilSaid(
      hosts,
      arbitrator,
      'geo status --check',
      /^OK.* next: cluster3-node1 \(ready\)/,
    );
    expect(await pidAt(two)).toBe(pid);
    await ring.diff(two, 0);
    await hosts.say(one, 'test ! -e /etc/booth/booth.key && ! pgrep -x nginx');
    await hosts.say(two, `geo move web ${third}`);
    await hosts.say(arbitrator, `wget -q -O /dev/null ${addresses[third]}`);
  });
});
