// Fresh Debian systems as hosts in one network.
import { readdirSync, renameSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createLab, type Lab } from '../lab/lab.ts';
import { withSystem } from '../lab/systemd-host.ts';
import { runOrThrow } from '../support/run-command.ts';

const MINUTES = 60_000;

/** Returns the folder of a fresh system with these packages. Tests must not change it. */
export async function systemOf(release: string, ...packages: readonly string[]): Promise<string> {
  const script = resolve('test/packages/system.bash');
  const built = await runOrThrow(script, [release, ...packages], { timeoutMs: 30 * MINUTES });
  return built.stdout.trim();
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
  const planOf = (name: Name) => ({
    name,
    ...plans[name],
    boot: withSystem(plans[name].system, given),
  });
  return createLab({ hosts: names.map(planOf) });
}
