// A block device that both sites see, like a volume of a SAN.
import type { Lab } from '../../lab/lab.ts';
import { runCommand } from '../../support/run-command.ts';
import { one, sites } from '../chapter/hosts.ts';

/** Each site gets a /dev of its own with /dev/mapper/NAME. `fill` runs while the new file system is mounted at /mnt. */
export async function shareVolume(lab: Lab, name: string, fill = 'true'): Promise<void> {
  const image = `${lab.folder}/volume`;
  const device = await lab.say(
    one,
    `truncate -s 400M ${image} && mkfs.ext4 -q ${image} && losetup --find --show ${image}`,
  );
  lab.onDispose(async () => void (await runCommand('losetup', ['--detach', device])));
  await lab.say(one, `mount ${device} /mnt && ${fill} && umount /mnt`);
  for (const site of sites)
    await lab.say(
      site,
      `set -e; mkdir -p /run/dev/mapper /run/dev/shm; cp -a /dev/{null,zero,urandom,fd,std*} /run/dev
cp -a ${device} /run/dev/mapper/${name}; mount --bind /run/dev /dev`,
    );
}
