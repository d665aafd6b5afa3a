// Fresh Debian systems as hosts in one network.
import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Boot } from '../lab/host.ts';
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
  /** Changes of the system before its first boot. null removes a file. */
  readonly files?: Readonly<Record<string, string | null>>;
}

/** `layer` is the upper folder of an overlay, in which a device with the number 0 hides a file. */
async function fillLayer(layer: string, files: SystemPlan['files'] = {}): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    const path = join(layer, name);
    mkdirSync(dirname(path), { recursive: true });
    if (text === null) await runOrThrow('mknod', [path, 'c', '0', '0']);
    else writeFileSync(path, text);
  }
}

/** All hosts see `given` as /srv. */
export function freshHosts<Name extends string>(
  plans: Readonly<Record<Name, SystemPlan>>,
  given: string,
): Promise<Lab<Name>> {
  const hosts = Object.entries<SystemPlan>(plans).map(([name, { address, system, files }]) => {
    const boot: Boot = async (place) => {
      const layer = join(place.folder, 'files');
      if (!existsSync(layer)) await fillLayer(layer, files);
      return withSystem(system, given)(place);
    };
    return { name: name as Name, address, boot };
  });
  return createLab({ hosts });
}
