/**
 * Types the commands of Getting started on hosts with its addresses and a firewall. nginx must start at site 1, survive the
 * loss of that site, and move back. test/interop/apply/first-ring.test.ts has the outage of the network.
 */
import { expect, onTestFinished, test } from 'vitest';
import {
  hostNames,
  labNeeds,
  makeChapterHosts,
  one,
  sites,
  two,
} from '../interop/chapter/hosts.ts';
import { tellStory } from '../interop/chapter/story.ts';
import {
  installation,
  duringFailover,
  openPorts,
  ring,
  laterChange,
  wayBack,
} from '../interop/chapter/typed-pages.ts';
import { untilSaid } from '../lab/until.ts';
import { distDirectory, testWith } from '../support/requirements.ts';

const CLOSED_PORTS = `table inet filter {
  chain input { type filter hook input priority 0; meta l4proto { tcp, udp } th dport { 9929, 19929 } drop; }
}\n`;

/** The programs are installed already. */
const standIns = `sudo() { "$@"; }
set -e
mkdir -p /run/clone && cd /run/clone && ln -s ${distDirectory} dist
printf '#!/bin/sh\\n' >/usr/local/bin/npm
chmod 755 /usr/local/bin/npm`;

test('setting up a ring takes fewer than ten distinct commands', () => {
  expect(new Set(ring.map(({ command }) => command)).size).toBeLessThan(10);
});

testWith(
  [...labNeeds, 'ocf-agents', 'nginx', 'nft'],
  'a ring of three hosts runs the service at site 1, fails over to site 2, and moves back',
  async () => {
    const hosts = await makeChapterHosts();
    onTestFinished(() => hosts.dispose());
    const story = tellStory(hosts);
    for (const host of hostNames) {
      await hosts.say(host, `${standIns}\n${installation}`);
      await hosts.say(host, 'nft -f -', CLOSED_PORTS);
    }
    await story.type(openPorts);
    await story.saveRingFile(one);
    await story.type(ring);
    await story.untilOnlyAt(1);

    // The members' reports arrive one after the other.
    await untilSaid(hosts, two, 'geo status --check', /^OK: web up at cluster1-node1/);
    expect(await hosts.say(two, 'geo status')).not.toContain('Problems');
    expect(await hosts.say(two, 'geo doctor')).not.toMatch(/^(WARNING|ERROR)/m);
    await untilSaid(
      hosts,
      two,
      'geo booth ticket explain web',
      /cluster2-node1 takes over within 45 s/,
    );
    const asNobody = 'setpriv --reuid=65534 --regid=65534 --clear-groups';
    for (const [code, host] of sites.entries()) {
      const held = await hosts.run(host, `${asNobody} geo booth ticket held web`);
      expect(held, held.stderr).toMatchObject({ code });
    }

    await hosts.cutPower(one);
    await story.type(duringFailover);
    await story.untilOnlyAt(2);
    await hosts.restorePower(one);
    await story.untilListed(one, 'leader: 192.168.22.100');
    await story.untilReady(two);
    await story.type(wayBack);
    await story.untilOnlyAt(1);

    await story.type(laterChange);
    await story.untilOnlyAt(1);
  },
);
