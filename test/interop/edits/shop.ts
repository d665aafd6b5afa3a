/** Two sites with MariaDB on a shared volume, and a client at the arbitrator that writes to both. */
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { startMariadbClient } from '../../lab/mariadb-client.ts';
import { runCommand, runOrThrow, noHurry } from '../../support/run-command.ts';
import {
  arbitrator,
  chapterAddresses,
  hostNames,
  installedHosts,
  sites,
} from '../chapter/hosts.ts';

export type Shop = Awaited<ReturnType<typeof makeShop>>;

export async function makeShop() {
  const hosts = await installedHosts();
  const lab = resolve(hosts.folderOf(arbitrator), '../lab');
  const run = async (...[program = '', ...args]: string[]) =>
    (await runOrThrow(program, args, noHurry)).stdout.trim();
  let device: string | null = null;
  const dispose = async () => {
    if (device !== null) await runCommand('losetup', ['--detach', device]);
    await hosts.dispose();
  };
  try {
    mkdirSync(`${lab}/mounted`, { recursive: true });
    for (const name of ['notes', 'database.lock']) {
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
      sites[0],
      'mount /dev/mapper/shop /mnt && touch /mnt/is-the-volume && chown mysql: /mnt && umount /mnt',
    );
  } catch (thrown) {
    await dispose();
    throw thrown;
  }
  const client = startMariadbClient({
    host: hosts.host(arbitrator),
    addresses: sites.map((site) => chapterAddresses[site]),
    pauseMs: 50,
    answerMs: 5000,
    timeoutMs: 180_000,
  });
  hosts.onDispose(client.stop);
  return {
    hosts,
    dispose,
    lab,
    client,
    /** What the programs of shop-host.bash have noted. */
    notes: () => readFileSync(`${lab}/notes`, 'utf8').split('\n').slice(0, -1),
    /** The power cut of that site has ended its mount. */
    forgetMount: (site: string) => rmSync(`${lab}/mounted/${site}`, { force: true }),
  };
}
