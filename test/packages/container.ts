// A host with a system of its own, booted by that system's systemd, in namespaces: what a package does to a fresh host
// is seen there, and nothing of it on this machine.
import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { holdNamespaces, type NamespaceHolder } from '../lab/namespace-holder.ts';
import { childrenOf, onlyChildOf } from '../support/process-tree.ts';
import { runCommand, type CommandOutcome } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';

const flags = ['--mount', '--net', '--pid', '--uts', '--ipc', '--mount-proc'];
const LINE_MS = 600_000;

export interface Container {
  readonly name: string;
  /** Its network namespace is that of this process. */
  readonly holder: NamespaceHolder;
  /** Runs a line in the host's shell. */
  run(line: string, input?: string): Promise<CommandOutcome>;
  /** The same; fails unless it ends with exit code 0, and gives what it printed. */
  say(line: string): Promise<string>;
  /** As when its power is cut; what is on disk stays for `boot` with the same folder. */
  dispose(): Promise<void>;
}

/** Boots the system in the folder `system`; what the host writes goes to `own`. */
export async function boot(plan: {
  readonly name: string;
  readonly system: string;
  readonly own: string;
  /** The host sees it as /srv. */
  readonly given: string;
  /** Sets up its network, while it boots. */
  readonly onNetwork?: (holder: NamespaceHolder) => Promise<void>;
}): Promise<Container> {
  const { name, system, own, given } = plan;
  await mkdir(own, { recursive: true });
  const group = `geobooth-lab-${randomBytes(4).toString('hex')}`;
  const script = join(import.meta.dirname, 'container.bash');
  const holder = await holdNamespaces(flags, [script, system, own, name, group, given]);
  const dispose = async (): Promise<void> => {
    await holder.dispose();
    await runCommand('unshare', ['--mount', 'bash', '-c', removeGroup, 'bash', group]);
  };
  try {
    await plan.onNetwork?.(holder);
    const pid = await onlyChildOf(await onlyChildOf(holder.pid));
    const enter = [
      '--target',
      String(pid),
      '--mount',
      '--net',
      '--pid',
      '--uts',
      '--ipc',
      '--cgroup',
    ];
    const run: Container['run'] = (line, input = '') =>
      runCommand('nsenter', [...enter, '--', 'env', '-i', ...environment, 'bash', '-c', line], {
        timeoutMs: LINE_MS,
        input,
      });
    await waitUntil(
      'systemd to be up',
      async () => {
        const { stdout, stderr } = await run('systemctl is-system-running');
        if (/running|degraded/.test(stdout)) return true;
        throw new Error(`${stdout}${stderr} ${String(childrenOf(pid).length)} processes`);
      },
      { timeoutMs: LINE_MS, everyMs: 200 },
    );
    const say: Container['say'] = async (line) => {
      const { code, stdout, stderr } = await run(line);
      if (code === 0) return stdout;
      throw new Error(`${name}: ${line}: exit code ${String(code)}\n${stdout}${stderr}`);
    };
    return { name, holder, run, say, dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}

const environment = [
  'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  'HOME=/root',
  'LC_ALL=C.UTF-8',
];

/** Control groups outlive what ran in them. */
const removeGroup = `mount -t cgroup2 cgroup2 /mnt && find "/mnt/$1" -depth -type d -exec rmdir {} +`;
