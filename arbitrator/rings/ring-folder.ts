/** Keeps the served rings in step with the files of a folder. Whatever goes wrong with one ring leaves the others alone. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { problem, type Problem, err, ok, type Result } from '../../core/base/problem.ts';
import { STATE_ROOT } from '../../core/client/here/state-dir.ts';
import { logProblem, logWarning } from '../../core/daemon/daemon-log.ts';
import { isSameKey } from '../../core/daemon/reload/compare-settings.ts';
import {
  type DaemonArguments,
  type DaemonSettings,
  settingsFor,
} from '../../core/daemon/settings.ts';
import { storedKeys } from '../../core/daemon/reload/former-key.ts';
import { bootClock } from '../../core/host/boot-clock.ts';
import { errnoText } from '../../core/host/errno.ts';
import type { Log } from '../../core/ring/member/ports.ts';
import { type Admission, type Claim, admission } from './admission.ts';
import { type ServedRing, ringLog, startRing } from './served-ring.ts';
import { type SharedPorts, sharedPorts } from './shared-ports.ts';

export interface RingFolder {
  readonly rings: ReadonlyMap<string, ServedRing>;
  /** The rings whose files were refused at the last reading. Some of them may run with their previous files. */
  readonly refused: ReadonlySet<string>;
  /** Reads the folder again. If that fails, nothing changes. Call it only when the previous call has resolved. */
  readonly read: () => Promise<Result<null, Problem>>;
  readonly close: () => Promise<void>;
}

interface Folder {
  readonly path: string;
  readonly flags: DaemonArguments;
  readonly log: Log;
  readonly ports: SharedPorts;
  readonly rings: Map<string, ServedRing>;
  readonly refused: Set<string>;
  isClosed: boolean;
}

/** A start writes to the disk and runs a program. The rings that run already must not wait behind hundreds of those. */
const AT_ONCE = 3;

export function ringFolder(path: string, flags: DaemonArguments, log: Log): RingFolder {
  const ports = sharedPorts((found) => logWarning(log, found));
  const [rings, refused] = [new Map<string, ServedRing>(), new Set<string>()];
  const folder: Folder = { path, flags, log, ports, rings, refused, isClosed: false };
  return {
    rings,
    refused,
    read: () => readFolder(folder),
    close: async () => {
      folder.isClosed = true;
      await Promise.all([...rings.values()].map(({ running }) => promisify(running.prepareExit)()));
      await Promise.all([...rings.keys()].map((name) => stopRing(folder, name)));
      await ports.closeUnused();
    },
  };
}

const stateDirOf = ({ flags }: Folder, name: string): string =>
  join(flags.stateDir ?? STATE_ROOT, name);

async function readFolder(folder: Folder): Promise<Result<null, Problem>> {
  const { rings, refused, ports, log } = folder;
  const names = await namesIn(folder);
  if (!names.ok) return names;
  refused.clear();
  const present = new Set(names.value);
  for (const name of [...rings.keys()].filter((one) => !present.has(one))) {
    await stopRing(folder, name);
    const message = 'is no longer served, because its file has gone; its journal is kept';
    ringLog(log, name).write({ level: 'info', event: 'ring-removed', message, fields: {} });
  }
  const admit = admission();
  for (const ring of rings.values())
    admit({ ...claimOf(ring.name, ring.settings()), keys: ring.keys() });
  // If two rings have the same key, the one that has used it before wins, also after a restart.
  for (const name of names.value.filter((one) => !rings.has(one))) {
    const keys = await storedKeys(stateDirOf(folder, name), bootClock());
    if (keys.length > 0) admit({ name, keys, peers: [] });
  }
  const waiting = names.value.values();
  const work = async (): Promise<void> => {
    for (const name of waiting) if (!folder.isClosed) await readRing(folder, name, admit);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  await ports.closeUnused();
  return ok(null);
}

/** Hidden files are skipped, because editors and Kubernetes keep their own there. */
async function namesIn({ path }: Folder): Promise<Result<readonly string[], Problem>> {
  try {
    const files = (await readdir(path)).filter((file) => /^[^.].*(?<!\.local)\.conf$/.test(file));
    return ok(files.map((file) => file.slice(0, -'.conf'.length)).toSorted());
  } catch (thrown) {
    const message = `cannot read the folder of the rings, ${path}: ${errnoText(thrown)}`;
    return err(problem('file-io-error', message));
  }
}

const claimOf = (name: string, { key, config, self }: DaemonSettings): Claim => ({
  name,
  keys: key === null ? [] : [key],
  peers: config.members.filter(({ id }) => id !== self.id),
});

async function readRing(folder: Folder, name: string, admit: Admission): Promise<void> {
  const problems = await applyFile(folder, name, admit).catch((thrown: unknown) => [
    problem('file-io-error', errnoText(thrown)),
  ]);
  if (problems.length === 0) return;
  const log = ringLog(folder.log, name);
  folder.refused.add(name);
  for (const found of problems) logProblem(log, withPlace(found));
  const message = folder.rings.has(name)
    ? 'keeps its previous configuration; correct its files, and send SIGHUP'
    : 'is not served; correct its files, and send SIGHUP';
  log.write({ level: 'error', event: 'ring-refused', message, fields: {} });
}

function withPlace(found: Problem): Problem {
  const { file, line } = found.where ?? {};
  const place = [file, line].filter((part) => part !== undefined).join(':');
  return place === '' ? found : { ...found, message: `${place}: ${found.message}` };
}

/** Returns the reasons why the file is not in force. */
async function applyFile(
  folder: Folder,
  name: string,
  admit: Admission,
): Promise<readonly Problem[]> {
  const config = join(folder.path, `${name}.conf`);
  const flags = { ...folder.flags, config, stateDir: stateDirOf(folder, name) };
  const read = await settingsFor(flags, 'arbitrator', { text: null, key: null });
  if (!read.ok) return read.error;
  const refusal = admit(claimOf(name, read.value));
  if (refusal !== null) return [refusal];
  // Rings share their sockets, so only the flag decides the address: one ring on all addresses would take the port from the others.
  const { self, listenAddress } = read.value;
  const next = {
    ...read.value,
    listenAddress: flags.listen === null ? self.address.text : listenAddress,
  };
  const ring = folder.rings.get(name);
  if (ring === undefined) return begin(folder, name, next);
  if (isUnchanged(ring.settings(), next)) return [];
  const obstacles = await ring.reload(next);
  folder.ports.routerOf(ring)?.add(ring);
  return obstacles.some(({ code }) => code === 'reload-needs-restart')
    ? [...obstacles, RESTART_ONE]
    : obstacles;
}

const RESTART_ONE = problem(
  'reload-needs-restart',
  'to restart only this ring, move its file away and back, and send SIGHUP after each step',
);

const isUnchanged = (before: DaemonSettings, next: DaemonSettings): boolean =>
  Buffer.compare(before.configBytes, next.configBytes) === 0 &&
  isSameKey(before.key, next.key) &&
  JSON.stringify([before.local, before.addresses]) === JSON.stringify([next.local, next.addresses]);

async function begin(
  folder: Folder,
  name: string,
  settings: DaemonSettings,
): Promise<readonly Problem[]> {
  const sockets = await folder.ports.open(settings);
  if (!sockets.ok) return [sockets.error];
  const started = await startRing(name, settings, sockets.value, folder.log);
  if (!started.ok) return [started.error];
  if (folder.isClosed) return started.value.close().then(() => []);
  folder.rings.set(name, started.value);
  folder.ports.routerOf(started.value)?.add(started.value);
  const message = `is served at port ${String(settings.self.port)}`;
  ringLog(folder.log, name).write({ level: 'info', event: 'ring-added', message, fields: {} });
  return [];
}

async function stopRing({ rings, ports }: Folder, name: string): Promise<void> {
  const ring = rings.get(name);
  if (ring === undefined) return;
  rings.delete(name);
  ports.routerOf(ring)?.remove(ring);
  await ring.close();
}
