// Makes the disks of the lab. The hosts form their ring in containers first, because that would take ten minutes under emulation.
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { freshHosts, makePackage, systemOf } from '../packages/hosts.ts';
import { runOrThrow } from '../support/run-command.ts';
import { LINE_MS } from './machine.ts';

const PACKAGES =
  'drbd-utils mariadb-server pacemaker pacemaker-cli-utils corosync linux-image-amd64 tiny-initramfs-core socat psmisc kmod e2fsprogs';

/** Those of docs/examples/mariadb-drbd.yaml. */
export const RING_ADDRESSES = {
  paris: '192.168.11.100',
  lyon: '192.168.22.100',
  cloud: '192.168.99.100',
};

const SITES = ['paris', 'lyon'];

export const labSystem = () => systemOf('bookworm', ...PACKAGES.split(' '));

const inOwnMounts = (...words: string[]) =>
  runOrThrow('unshare', ['--mount', ...words], { timeoutMs: LINE_MS });

/** `ringFile` has the members, and may have tickets. */
export async function makeImage(
  image: string,
  ringFile: string,
  settingsAt = (_: string) => '',
): Promise<void> {
  mkdirSync(image, { recursive: true });
  const system = await labSystem();
  const places = { work: join(image, 'package'), given: image };
  const file = join(image, await makePackage(places, ['deb', 'amd64', '--quick']));
  await inOwnMounts(join(import.meta.dirname, 'image.bash'), system, file, image);
  for (const name of Object.keys(RING_ADDRESSES)) {
    mkdirSync(join(image, name));
    await runOrThrow('cp', ['-a', join(image, 'files'), join(image, name)]);
  }
  await formRing(image, ringFile);
  for (const name of SITES)
    appendFileSync(join(image, name, 'files/etc/booth/booth.local.conf'), settingsAt(name));
  const script =
    'mount -t overlay overlay -o "ro,lowerdir=$1/files:$0" "$1/root" && mke2fs -q -t ext4 -d "$1/root" "$1.img" 2G';
  await Promise.all(
    SITES.map((name) => inOwnMounts('bash', '-c', script, system, join(image, name))),
  );
}

async function formRing(image: string, ringFile: string): Promise<void> {
  const planOf = (name: keyof typeof RING_ADDRESSES) => ({
    address: RING_ADDRESSES[name],
    system: labSystem,
  });
  const plans = { paris: planOf('paris'), lyon: planOf('lyon'), cloud: planOf('cloud') };
  const hosts = await freshHosts(plans, { folder: image, given: image });
  try {
    const apply = 'cd; cat >members.yaml; geo apply members.yaml 2>&1';
    const { stdout } = await hosts.host('paris').run(apply, ringFile);
    const invitations = [...stdout.matchAll(/^sudo (geo join \S+)$/gm)].map(
      ([, line = '']) => line,
    );
    if (invitations.length !== 2) throw new Error(stdout);
    await hosts.host('lyon').say(invitations[0] ?? '');
    await hosts.host('cloud').say(invitations[1] ?? '');
    await hosts.host('paris').say('cd; geo apply members.yaml');
  } finally {
    await hosts.dispose();
  }
}
