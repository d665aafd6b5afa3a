// Fresh Debian systems as hosts in one network.
import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createLab, type Lab } from '../lab/lab.ts';
import { withSystem } from '../lab/systemd-host.ts';
import { runOrThrow } from '../support/run-command.ts';

const MINUTES = 60_000;
const cache = resolve('node_modules/.cache/geobooth-systems');
/** What the README expects on a site, and what any server has. */
const installed = 'systemd,systemd-sysv,dbus,iproute2,procps,wget,resource-agents,libxml2-utils';

/** A fresh system in a folder, made once; `also`: more packages, of which the first names the folder. */
export async function systemOf(release: string, ...also: readonly string[]): Promise<string> {
  const place = join(cache, [release, ...also.slice(0, 1)].join('-'));
  if (existsSync(place)) return place;
  mkdirSync(cache, { recursive: true });
  const making = `${place}.new`;
  const include = `--include=${[installed, ...also].join(',')}`;
  const options = ['--variant=minbase', '--format=directory', include];
  await runOrThrow('rm', ['-rf', making]);
  await runOrThrow('mmdebstrap', [...options, release, making], { timeoutMs: 20 * MINUTES });
  renameSync(making, place);
  return place;
}

/** Builds a package in `work`, moves it to `given`, and returns its name there. `words`: format, architecture, options. */
export async function makePackage(
  { work, given }: { readonly work: string; readonly given: string },
  words: readonly string[],
  env = {},
): Promise<string> {
  const options = { env: { ...env, GEOBOOTH_PACKAGES: work }, timeoutMs: 30 * MINUTES };
  await runOrThrow(process.execPath, ['core/packaging/package/build.mjs', ...words], options);
  const file = readdirSync(work).find((each) => /\.(?:deb|rpm)$/.test(each)) ?? '';
  renameSync(join(work, file), join(given, file));
  return file;
}

export const install = (file: string): string =>
  `DEBIAN_FRONTEND=noninteractive apt-get install --yes --allow-downgrades /srv/${file}`;

export interface SystemPlan {
  readonly address: string;
  readonly system: () => Promise<string>;
}

/** All hosts see `given` as /srv. */
export async function freshHosts<Name extends string>(
  plans: Readonly<Record<Name, SystemPlan>>,
  given: string,
): Promise<Lab<Name>> {
  const names = Object.keys(plans) as Name[];
  // One after the other, because two hosts may need the same system.
  for (const name of names) await plans[name].system();
  const planOf = (name: Name) => ({
    name,
    ...plans[name],
    boot: withSystem(plans[name].system, given),
  });
  return createLab({ hosts: names.map(planOf) });
}
