/**
 * Types the commands of Getting started on hosts with its addresses. The service must start at site 1, survive the
 * loss of that site, and move back.
 */
import { afterEach, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { makeChapterHosts, type ChapterHosts } from '../interop/chapter/hosts.ts';
import { tellStory, type Story } from '../interop/chapter/story.ts';
import {
  installation,
  duringFailover,
  laterTicket,
  removal,
  ring,
  laterChange,
  wayBack,
} from '../interop/chapter/typed-pages.ts';

const needs = ['linux', 'root', 'namespaces', 'ocf-agents', 'geobooth-build'] as const;
const sites = ['cluster1-node1', 'cluster2-node1'] as const;
const all = [...sites, 'arbitrator-node'] as const;
/** Some 40 commands, a lease, and a machine that others keep busy. */
const STORY_MS = 1_200_000;

test('setting up a ring takes fewer than ten distinct commands', () => {
  expect(new Set(ring.map(({ command }) => command)).size).toBeLessThan(10);
});

describeWith(needs, 'a ring of three hosts', () => {
  let hosts: ChapterHosts | null = null;
  afterEach(() => hosts?.dispose());

  test(
    'runs the service at site 1, fails over to site 2, and moves back',
    async () => {
      hosts = await makeChapterHosts();
      const story = await begin(hosts);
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
      await eventually('geo booth ticket explain apacheticket').toContain(
        'cluster2-node1 takes over within 35 s',
      );
      const asNobody = 'setpriv --reuid=65534 --regid=65534 --clear-groups';
      for (const [code, host] of sites.entries()) {
        const held = await hosts.run(host, `${asNobody} geo booth ticket held apacheticket`);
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
        expect(stdout).not.toContain('apacheticket');
      }
    },
    STORY_MS,
  );
});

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
