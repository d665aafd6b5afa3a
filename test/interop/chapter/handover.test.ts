/** What operators see of a handover on real hosts: a member that was cut off, a paused failover, and a move after a reboot. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { OperationDocument } from '../../../core/api/documents.ts';
import { describeWith } from '../../support/requirements.ts';
import { hostNames, makeChapterHosts, type ChapterHosts, type HostName } from './hosts.ts';
import { untilSaid } from './say.ts';
import { setUpDummyRing, succeed } from './dummy-ring.ts';

const [one, two, arbitrator] = ['cluster1-node1', 'cluster2-node1', 'arbitrator-node'] as const;
const needs = ['linux', 'root', 'namespaces', 'nft', 'geobooth-build'] as const;
const STORY_MS = 300_000;
const story = { timeout: STORY_MS };
const ACQUIRE_AFTER_S = 120;
/** These hosts share one kernel, so a daemon would not notice a reboot by itself. */
const NEW_BOOT_ID =
  'cat /proc/sys/kernel/random/uuid >/run/boot-id && mount --bind /run/boot-id /proc/sys/kernel/random/boot_id';
const CUT = `nft 'add table ip f; add chain ip f i { type filter hook input priority 0; }; add rule ip f i iif eth0 drop; add chain ip f o { type filter hook output priority 0; }; add rule ip f o oif eth0 drop'`;

describeWith(needs, 'a handover as operators see it', () => {
  let hosts: ChapterHosts;

  const done = (host: HostName, line: string) => succeed(hosts, host, line);
  const says = (host: HostName, line: string, expected: RegExp) =>
    untilSaid(hosts, host, line, expected);

  beforeAll(async () => {
    hosts = await makeChapterHosts();
    await setUpDummyRing(hosts, `acquire-after=${String(ACQUIRE_AFTER_S)}`);
  }, STORY_MS);
  afterAll(() => hosts.dispose(), STORY_MS);

  test('a site that was cut off for longer than a lease records no failover', story, async () => {
    const token = await done(one, 'geo booth ticket term db');
    await done(two, CUT);
    await says(two, 'geo booth ticket explain db --output-format json', /"holder": ?null/);
    await done(two, 'nft flush ruleset');
    await says(two, 'geo status', /^db up at cluster1-node1/);
    for (const host of hostNames) {
      const history = await done(host, 'geo history db --output-format json');
      expect(history.match(/"event": ?"(?:grant|loss)"/g), history).toHaveLength(1);
    }
    expect(await done(one, 'geo booth ticket term db')).toBe(token);
  });

  test('maintenance mode pauses failover until an operator forces a grant', story, async () => {
    const firstLine = 'geo status | head -n 1';
    await done(one, 'geo property set maintenance-mode=true');
    for (const host of hostNames) await says(host, firstLine, /automatic failover is paused/);
    await done(one, 'rm /etc/systemd/system/multi-user.target.wants/booth@booth.service');
    await hosts.cutPower(one);
    for (const host of [two, arbitrator]) {
      await says(host, 'geo history db', /db: lost by cluster1-node1/);
      await says(host, firstLine, /^db unknown: automatic failover is paused/);
      await says(host, 'geo status', /geo grant db cluster2-node1 --force/);
    }
    await says(two, 'geo grant db -w', /maintenance mode.*--force/);
    await done(two, 'geo grant db 192.168.22.100 --force -w');
    await says(two, 'geo status', /^db up at cluster2-node1/);
  });

  test('a move to a site that has just booted does not wait for acquire-after', story, async () => {
    await hosts.restorePower(one);
    await done(one, NEW_BOOT_ID);
    await says(one, 'geo status', /^db not started here.*geo booth start.* svc unknown/);
    expect(await done(one, 'geo resource status')).not.toContain('Started');
    await done(one, 'geo booth start');
    await says(one, 'geo booth ticket explain db', /up at cluster2-node1/);
    await done(one, 'geo property set maintenance-mode=false');
    const move = 'geo move db 192.168.11.100';
    const plan = await says(two, `${move} --dry-run`, /nothing prevents the move/);
    expect(plan).not.toContain('acquire-after');
    const moved = await done(two, `${move} --output-format json`);
    const { steps = [] } = JSON.parse(moved) as OperationDocument;
    const grant = steps.find(({ step }) => step === 'grant');
    // Shorter than a lease, which a site that has just booted would otherwise wait for.
    expect((grant?.endedEpochMs ?? Infinity) - (grant?.startedEpochMs ?? 0), moved).toBeLessThan(
      10_000,
    );
    await says(one, 'geo status', /^db up at cluster1-node1/);
  });
});
