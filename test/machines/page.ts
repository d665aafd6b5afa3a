// Sets up the hosts of a scene as docs/drbd.md describes it.
import { expect, inject } from 'vitest';
import { drbdPage, drbdResource } from '../interop/chapter/typed-pages.ts';
import type { Host } from '../lab/host.ts';
import { expectNoHarm } from '../lab/ordeal.ts';
import { DATA_DISK } from './machine.ts';
import { restoreMember, type SavedRings } from './rings.ts';
import { until, type Scene } from './scene.ts';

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
    .replace('/dev/sda', DATA_DISK)
    .replace('10.0.0.1', paris.address)
    .replace('10.0.0.2', lyon.address);
  for (const site of [paris, lyon]) await put(site, '/etc/drbd.d/r0.res', resource);
  await type(scene, 'Prepare the disks');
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
export async function protectService(scene: Scene, settings = ''): Promise<void> {
  await prepareDisks(scene);
  await restoreRing(scene, 'withoutDrbd', { paris: settings, lyon: settings });
  await Promise.all([scene.paris, scene.lyon].map((site) => site.say('geo drbd protect shop r0')));
  expect((await expectNoHarm(scene)).holder).toBe('paris');
}
