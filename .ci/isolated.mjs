// Runs one command of the gate or the search, so that others can run beside it. It needs root.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** How long a command may clean up after SIGTERM, and how long its processes may take to die. */
const GRACE_MS = 10_000;
/** Such a command gets a third of what one with real timers gets. With a tenth, its tests can exceed their time limits. */
const BACKGROUND_NICENESS = 5;

/** Throws if commands cannot be isolated here. */
export function groupsMount() {
  const mount = /^\S+ (\S+) cgroup2 rw/m.exec(readFileSync('/proc/self/mounts', 'utf8'))?.[1];
  if (mount === undefined || process.getuid() !== 0)
    throw new Error('this needs root, and a writable mount of cgroup2. Run it again with sudo.');
  return mount;
}

function removeGroup(group) {
  for (const entry of readdirSync(group, { withFileTypes: true }))
    if (entry.isDirectory()) removeGroup(join(group, entry.name));
  rmdirSync(group);
}

/** Kills what is left, and returns the processor time of all that has run in the group. */
async function endGroup(group) {
  const read = (name) => readFileSync(join(group, name), 'utf8');
  writeFileSync(join(group, 'cgroup.kill'), '1');
  const deadline = performance.now() + GRACE_MS;
  while (read('cgroup.events').includes('populated 1') && performance.now() < deadline)
    await sleep(20);
  const processorMs = Number(/^usage_usec (\d+)/m.exec(read('cpu.stat'))[1]) / 1000;
  const isEmpty = read('cgroup.events').includes('populated 0');
  if (isEmpty) removeGroup(group);
  return { processorMs, isEmpty };
}

/** Appends the output to the file `log`. Nothing that the command has started outlives it. Its temporary files are in memory unless `isOnDisk`. */
export async function runIsolated(command, { env, log, signal, isBackground, isOnDisk }) {
  const groups = groupsMount();
  const folder = mkdtempSync(join(tmpdir(), 'gb-'));
  const group = join(groups, basename(folder));
  mkdirSync(group);
  const niceness = String(isBackground ? BACKGROUND_NICENESS : 0);
  const output = openSync(log, 'a');
  writeFileSync(output, `$ ${command.join(' ')}\n`);
  const isolate = join(import.meta.dirname, 'isolate');
  const child = spawn(
    'unshare',
    ['--mount', isolate, groups, group, isOnDisk ? '' : folder, niceness, ...command],
    {
      env: { ...process.env, NO_COLOR: '1', GEOBOOTH_REQUIRE_ALL: '1', ...env },
      stdio: ['ignore', output, output],
      detached: true,
    },
  );
  closeSync(output);
  let timer;
  const stop = () => {
    child.kill('SIGTERM');
    timer = setTimeout(() => child.kill('SIGKILL'), GRACE_MS);
  };
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop);
  const [code] = await once(child, 'exit');
  signal.removeEventListener('abort', stop);
  clearTimeout(timer);
  rmdirSync(folder);
  const { processorMs, isEmpty } = await endGroup(group);
  if (!isEmpty) appendFileSync(log, `The processes in ${group} cannot be killed.\n`);
  return { isPassed: code === 0 && isEmpty, processorMs };
}

/** Aborts at Ctrl-C, and when the process is told to end. */
export function interruptionSignal() {
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => interruption.abort());
  return interruption.signal;
}
