/** The package replaces the first release, which was installed by hand. */
import { cpSync } from 'node:fs';
import { expect, test } from 'vitest';
import { arbitrator, chapterAddresses, one, two } from '../../interop/chapter/hosts.ts';
import { tellStory } from '../../interop/chapter/story.ts';
import { ringByCommands, unitFile } from '../../interop/chapter/typed-pages.ts';
import { writeRing } from '../../lab/booth-ring.ts';
import type { Host } from '../../lab/host.ts';
import { buildRelease } from '../../released/build-release.ts';
import { FIRST_RELEASE, install } from './packages.ts';
import { expectConfined, keepHeld, readmeHosts } from './readme-hosts.ts';

const lab = await readmeHosts('today.deb');
const story = tellStory(lab);

/** The Node comes from the package, because the one that runs the tests may need libraries that the host lacks. */
async function installByHand(host: Host): Promise<void> {
  const programs = await buildRelease(FIRST_RELEASE);
  cpSync(programs, host.pathOf('/usr/local/lib/geobooth'), { recursive: true });
  for (const unit of ['booth@.service', 'geobooth-host.service'] as const) {
    const text = unitFile(unit).replace('ExecStart=', 'ExecStart=/usr/local/sbin/');
    await host.say(`cat >/etc/systemd/system/${unit}`, text);
  }
  await host.say(`set -e; cd /usr/local
dpkg-deb --fsys-tarfile /srv/today.deb | tar -x -C bin --strip-components=4 ./usr/libexec/geobooth/{node,lib}
ln -s ../lib/geobooth/{geo,boothd,booth,geostore,booth-keygen} sbin
systemctl daemon-reload && systemctl enable --now booth@booth`);
}

test('a ring that was installed manually is upgraded while its ticket is held', async () => {
  await writeRing(lab, {
    sites: [chapterAddresses[one], chapterAddresses[two]],
    arbitrators: [chapterAddresses[arbitrator]],
    key: 'a-key-of-the-ring\n',
    lines: ['ticket = web', 'expire = 45', 'renewal-freq = 10', 'timeout = 2', 'retries = 3'],
  });
  for (const host of lab.hosts) await installByHand(host);
  // That release has neither --ticket nor the short name of the grant.
  const tie = '--disabled && geo constraint ticket add $1 website && geo resource enable website';
  await story.type(
    ringByCommands
      .filter(({ command }) => / (?:resource|grant) /.test(command))
      .map(({ host, command }) => ({
        host,
        command: command
          .replace(/--ticket (\S+)/, tie)
          .replace('geo grant', 'geo booth ticket grant'),
      })),
  );
  await story.untilOnlyAt(1);
  await keepHeld(lab, [two, one, arbitrator], async (host) => {
    const said = await host.say(install('today.deb'));
    const [, line = 'false'] = /^geobooth: {3}(cd .*)$/m.exec(said) ?? [];
    await host.say(line);
    expect(await host.say('readlink /proc/$(pgrep -o boothd)/exe')).toContain('/usr/libexec/');
  });
  await expectConfined(lab.host(arbitrator));
  const journal = await lab.say(arbitrator, 'journalctl -u booth@booth');
  expect(journal.match(/no journal in/g), 'only at its very first start').toHaveLength(1);
});
