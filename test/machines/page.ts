// Sets up the hosts of a scene as docs/drbd.md describes it.
import { expect, inject } from 'vitest';
import { drbdPage, drbdResource } from '../interop/chapter/typed-pages.ts';
import type { Host } from '../lab/host.ts';
import { expectNoHarm } from '../lab/ordeal.ts';
import { deviceOf } from './machine.ts';
import { LOG_FOLDER, restoreMember, type SavedRings } from './rings.ts';
import { drbdMajor, until, type Scene } from './scene.ts';

export const put = (site: Host, path: string, text: string) =>
  site.say(`cat >${path}`, `${text}\n`);

/** Types a section of the page, and returns the output of its last line. `more` is added to each line. */
export async function type({ lab }: Scene, section: string, more = ''): Promise<string> {
  let output = '';
  for (const { host, command } of drbdPage(section))
    output = await lab.say(host, command.replace(/^sudo /, '') + more);
  return output;
}

export async function prepareDisks(scene: Scene): Promise<void> {
  const { paris, lyon } = scene;
  const resource = drbdResource
    .replace('/dev/sda', deviceOf(0))
    .replace('10.0.0.1', paris.address)
    .replace('10.0.0.2', lyon.address);
  for (const site of [paris, lyon]) await put(site, '/etc/drbd.d/r0.res', resource);
  await type(scene, 'Prepare the disks');
}

/** Adds a volume as the page says, and moves the redo log to it. */
async function addLogVolume({ paris, lyon }: Scene): Promise<void> {
  const volumes = [0, 1].map(
    (volume) =>
      `  volume ${String(volume)} { device /dev/drbd${String(volume)}; disk ${deviceOf(volume)}; meta-disk internal; }\n`,
  );
  for (const site of [paris, lyon]) {
    const file = await site.say('cat /etc/drbd.d/r0.res');
    await put(
      site,
      '/etc/drbd.d/r0.res',
      file.replace(/ {2}device [^]*internal;\n/, volumes.join('')),
    );
    await put(
      site,
      '/etc/mysql/conf.d/log.cnf',
      `[mariadbd]\ninnodb_log_group_home_dir = ${LOG_FOLDER}`,
    );
    await site.say('drbdadm create-md r0/1 && drbdadm adjust r0');
  }
  const force = drbdMajor === 9 ? 'new-current-uuid --force-resync' : 'primary --force';
  await paris.say(`set -e; drbdadm ${force} r0/1; mkfs.ext4 -q /dev/drbd1
    mount /dev/drbd0 /mnt; mkdir /mnt/log; mount /dev/drbd1 /mnt/log
    mv /mnt/ib_logfile0 /mnt/log; chown mysql: /mnt/log; umount /mnt/log /mnt`);
}

/** `settings`: further local settings of the members, by their names. */
export async function restoreRing(
  { paris, lyon, cloud }: Scene,
  name: keyof SavedRings,
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const ring = inject('rings')[name];
  const members = [cloud, lyon, paris];
  await Promise.all(members.map((host) => restoreMember(host, ring, settings[host.name])));
  for (const host of members)
    await until(`${host.name} to hear all members`, () =>
      host.say('geo status | grep "3 of 3 members can vote"'),
    );
}

/** Leads from blank disks to a protected service at paris, with `geo drbd protect` instead of the key `drbd`. */
export async function protectService(
  scene: Scene,
  ring: 'withoutDrbd' | 'twoVolumes',
  settings = '',
): Promise<void> {
  await prepareDisks(scene);
  if (ring === 'twoVolumes') await addLogVolume(scene);
  await restoreRing(scene, ring, { paris: settings, lyon: settings });
  await Promise.all([scene.paris, scene.lyon].map((site) => site.say('geo drbd protect shop r0')));
  expect((await expectNoHarm(scene)).holder).toBe('paris');
}
