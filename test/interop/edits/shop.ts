/** Two sites with MariaDB on a shared volume, and a client at the arbitrator that writes to both. */
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runCommand, runOrThrow, noHurry } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { cloud, lyon, paris, ringFileOn } from '../apply/ring-file.ts';
import { chapterAddresses, hostNames, installedHosts } from '../chapter/hosts.ts';

export const sites = [paris, lyon] as const;
export type Site = (typeof sites)[number];
export type Shop = Awaited<ReturnType<typeof makeShop>>;

export async function makeShop() {
  const hosts = await installedHosts();
  const ring = ringFileOn(hosts);
  const lab = resolve(hosts.folderOf(cloud), '../lab');
  const run = async (...[program = '', ...args]: string[]) =>
    (await runOrThrow(program, args, noHurry)).stdout.trim();
  let device: string | null = null;
  const dispose = async () => {
    if (device !== null) await runCommand('losetup', ['--detach', device]);
    await hosts.dispose();
  };
  try {
    mkdirSync(`${lab}/mounted`, { recursive: true });
    for (const name of ['ledger', 'acknowledged', 'database.lock']) {
      writeFileSync(`${lab}/${name}`, '');
      chmodSync(`${lab}/${name}`, 0o666);
    }
    await run('mkfs.ext4', '-q', `${lab}/volume`, '200M');
    device = await run('losetup', '--find', '--show', `${lab}/volume`);
    await run('cp', '-a', device, `${lab}/device`);
    for (const host of hostNames) {
      hosts.write(host, 'boot.bash', readFileSync('test/interop/edits/shop-host.bash', 'utf8'));
      await hosts.cutPower(host);
      await hosts.restorePower(host);
    }
    await hosts.say(
      paris,
      'mount /dev/mapper/shop /mnt && touch /mnt/is-the-volume && chown mysql: /mnt && umount /mnt',
    );
    for (const site of sites)
      await hosts.say(cloud, `write-orders ${chapterAddresses[site]} </dev/null >/dev/null 2>&1 &`);
  } catch (thrown) {
    await dispose();
    throw thrown;
  }
  const linesOf = (name: string) => readFileSync(`${lab}/${name}`, 'utf8').split('\n').slice(0, -1);
  return {
    hosts,
    ring,
    dispose,
    lab,
    ledger: () => linesOf('ledger'),
    acknowledged: () => linesOf('acknowledged'),
    /** Resolves when a commit that the client begins from now on has been acknowledged. */
    nextCommit: () => {
      const nowMicroseconds = Date.now() * 1000;
      return waitUntil(
        'the database to acknowledge a commit',
        () => Number(linesOf('acknowledged').at(-1)) > nowMicroseconds,
        { timeoutMs: 180_000, everyMs: 200 },
      );
    },
    cutPower: async (site: Site) => {
      await hosts.cutPower(site);
      rmSync(`${lab}/mounted/${site}`, { force: true });
    },
    /** The acknowledged commits that the database at `site` lacks. */
    lostCommits: async (site: Site) => {
      const acknowledged = linesOf('acknowledged');
      const stored = await hosts.say(site, 'mariadb -N', 'select id from shop.orders');
      const ids = new Set(stored.split('\n'));
      return acknowledged.filter((id) => !ids.has(id));
    },
  };
}
