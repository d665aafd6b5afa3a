/**
 * Types the commands of Getting started on hosts with its addresses and a firewall. nginx must start at site 1, survive a
 * network outage and the loss of that site, and move back.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { makeChapterHosts, type ChapterHosts, type HostName } from '../interop/chapter/hosts.ts';
import { tellStory, type Story } from '../interop/chapter/story.ts';
import {
  installation,
  duringFailover,
  laterTicket,
  openPorts,
  removal,
  ring,
  laterChange,
  wayBack,
} from '../interop/chapter/typed-pages.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'ocf-agents',
  'nginx',
  'nft',
  'geobooth-build',
] as const;
const sites = ['cluster1-node1', 'cluster2-node1'] as const;
const all = [...sites, 'arbitrator-node'] as const;
/** Some 40 commands, a lease, and a machine that others keep busy. */
const STORY_MS = 1_200_000;
/** The page gives 23 s, from which slow links and disks take a little. */
const OUTAGE_MS = 20_000;

test('setting up a ring takes fewer than ten distinct commands', () => {
  expect(new Set(ring.map(({ command }) => command)).size).toBeLessThan(10);
});

describeWith(needs, 'a ring of three hosts', () => {
  let hosts: ChapterHosts | null = null;
  afterEach(() => hosts?.dispose());

  test(
    'runs the service at site 1, survives an outage, fails over to site 2, and moves back',
    async () => {
      hosts = await makeChapterHosts();
      const story = await begin(hosts);
      for (const host of all) await nft(hosts, host, CLOSED_PORTS);
      await story.type(openPorts);
      await story.saveRingFile('cluster1-node1');
      await story.type(ring);
      await story.untilOnlyAt(1);

      const outputOf = async (line: string) => (await hosts?.run('cluster2-node1', line))?.stdout;
      // The members' reports arrive one after the other.
      const eventually = (line: string) =>
        expect.poll(() => outputOf(line), { timeout: 120_000, interval: 500 });
      await eventually('geo status --check').toMatch(/^OK/);
      expect(await outputOf('geo status')).not.toContain('Problems');
      expect(await outputOf('geo doctor')).not.toMatch(/^(WARNING|ERROR)/m);
      await eventually('geo booth ticket explain web').toContain(
        'cluster2-node1 takes over within 45 s',
      );
      const tuning = await outputOf('geo booth ticket tune web --json');
      expect(JSON.parse(tuning ?? '').survivesMs).toBeGreaterThanOrEqual(OUTAGE_MS);
      await expectToSurviveOutage(hosts);
      await eventually('geo status --check').toMatch(/^OK: web up at cluster1-node1/);
      const asNobody = 'setpriv --reuid=65534 --regid=65534 --clear-groups';
      for (const [code, host] of sites.entries()) {
        const held = await hosts.run(host, `${asNobody} geo booth ticket held web`);
        expect(held, held.stderr).toMatchObject({ code });
      }
      await story.type(laterTicket);
      await story.untilListed('arbitrator-node', 'ticket: db');

      await hosts.cutPower('cluster1-node1');
      await story.type(duringFailover);
      await story.untilOnlyAt(2);
      await hosts.restorePower('cluster1-node1');
      await story.untilListed('cluster1-node1', 'leader: 192.168.22.100');
      await story.untilReady('cluster2-node1');
      await story.type(wayBack);
      await story.untilOnlyAt(1);

      await story.type(laterChange);
      await story.untilOnlyAt(1);
      await story.type(removal);
      for (const host of sites) {
        const { stdout } = await hosts.run(host, 'geo booth status; geo constraint ticket show');
        expect(stdout).not.toContain('web');
      }
    },
    STORY_MS,
  );
});

const CLOSED_PORTS = `table inet filter {
  chain input { type filter hook input priority 0; meta l4proto { tcp, udp } th dport { 9929, 19929 } drop; }
}`;

const CUT_OFF = `table inet outage {
  chain input { type filter hook input priority 0; iifname "eth0" drop; }
  chain output { type filter hook output priority 0; oifname "eth0" drop; }
}`;

async function nft(hosts: ChapterHosts, host: HostName, input: string): Promise<void> {
  const { code, stderr } = await hosts.run(host, 'nft -f -', `${input}\n`);
  expect(code, stderr).toBe(0);
}

/** Cuts the holder off. Its nginx must still be the same process after the next renewal. */
async function expectToSurviveOutage(hosts: ChapterHosts): Promise<void> {
  const atHolder = async (line: string) => (await hosts.run('cluster1-node1', line)).stdout;
  const pid = await atHolder('cat /run/nginx.pid');
  expect(pid).toMatch(/^\d+/);
  await nft(hosts, 'cluster1-node1', CUT_OFF);
  await sleep(OUTAGE_MS);
  await nft(hosts, 'cluster1-node1', 'delete table inet outage');
  const expiry = await atHolder('booth list');
  await expect.poll(() => atHolder('booth list'), { timeout: 60_000 }).not.toBe(expiry);
  expect(await atHolder('kill -0 $(cat /run/nginx.pid) && cat /run/nginx.pid')).toBe(pid);
}

/** Installs geobooth on all hosts as the manual says. */
async function begin(hosts: ChapterHosts): Promise<Story> {
  for (const host of all) {
    const installed = await hosts.run(host, `${standIns}\n${installation}`);
    expect(installed, `${host}: ${installed.stdout}${installed.stderr}`).toMatchObject({ code: 0 });
  }
  return tellStory(hosts);
}

/** The programs are installed already. */
const standIns = `sudo() { "$@"; }
set -e
mkdir -p /run/clone && cd /run/clone && ln -s ${distDirectory} dist
printf '#!/bin/sh\\n' >/usr/local/bin/npm
chmod 755 /usr/local/bin/npm`;
