// Hosts that run this machine's programs in namespaces of their own, without systemd. What they write stays in the host.
import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { apacheConfig } from '../support/apache-config.ts';
import { distDirectory } from '../support/machine.ts';
import { installClusterShim } from './cluster-shim.ts';
import { cutLinkAndDisks, makeDisks, untilReleased } from './host-disks.ts';
import { type Boot, enterNamespaces, NAMESPACES, PATH, type Running, SHELL } from './host.ts';
import { holdNamespaces } from './namespace-holder.ts';

const apache = apacheConfig({ folder: '/run', port: 80, documents: '/usr/share' });

/** Saves a third of the processor time of `geo status`. The benchmark must measure what users get, so only tests have it. */
const compileCache =
  process.env['VITEST'] === undefined
    ? {}
    : { NODE_COMPILE_CACHE: resolve('node_modules/.cache/lab-hosts') };

/** `programs`: the folder of the geobooth that is installed, or none. */
const plainHost =
  (programs: string, env = {}): Boot =>
  async ({ name, folder, knownHosts, connect }) => {
    // A test may have added names.
    if (!existsSync(join(folder, 'hosts'))) writeFileSync(join(folder, 'hosts'), knownHosts);
    writeFileSync(join(folder, 'apache2.conf'), apache);
    const holder = await holdNamespaces(
      [...NAMESPACES, '--mount-proc'],
      [resolve('test/lab/host.bash'), name, folder, process.execPath, programs],
    );
    const { pid, dispose } = holder;
    const enter = enterNamespaces(pid, NAMESPACES, { ...compileCache, ...env });
    const running = { pid, enter, cutPower: dispose };
    await connect(pid).catch((error: unknown) => dispose().then(() => Promise.reject(error)));
    startUnits(running, folder);
    return running;
  };

/** This build is installed. A power cut kills the processes, and loses no write. */
export const withGeobooth: Boot = plainHost(distDirectory);

/** The same, but a power cut loses what the host has not flushed. It needs `loop-devices`. */
export const withDisks: Boot = async (place) => {
  await makeDisks(place.folder);
  const running = await withGeobooth(place);
  const cutPower = async (): Promise<void> => {
    await cutLinkAndDisks(running).finally(running.cutPower);
    await untilReleased(place.folder);
  };
  return { ...running, cutPower };
};

/** Debian's booth and Pacemaker are installed. Tests call this build by its path. */
export const withBooth: Boot = plainHost('');

/** The same, but `crm_ticket` is the shim of cluster-shim.ts, so that no cluster has to run. */
export const withClusterShim: Boot = async (place) => {
  const { programs, cluster } = await installClusterShim(place);
  return plainHost('', { PATH: `${programs}:${PATH}`, GEOBOOTH_LAB_CLUSTER: cluster })(place);
};

export const unitLogIn = (folder: string): string => join(folder, 'services.log');

/** Does what systemd would do at a boot: it runs the `ExecStart` of each unit that `systemctl enable` has linked. */
export function startUnits(running: Running, folder: string): void {
  const units = join(folder, 'etc-systemd-system');
  const wanted = join(units, 'multi-user.target.wants');
  for (const unit of existsSync(wanted) ? readdirSync(wanted) : []) {
    const [, template = unit, instance = ''] = /^([^@]+@)(.*)\.service$/.exec(unit) ?? [];
    const text = readFileSync(
      join(units, template === unit ? unit : `${template}.service`),
      'utf8',
    );
    const [, line = 'false'] = /^ExecStart=(.*)$/m.exec(text) ?? [];
    const [program, ...args] = running.enter([...SHELL, `exec ${line.replaceAll('%i', instance)}`]);
    const log = openSync(unitLogIn(folder), 'a');
    spawn(program, args, { stdio: ['ignore', log, log] });
    closeSync(log);
  }
}
