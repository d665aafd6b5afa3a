/**
 * Finds out which ring, member and cluster a command works with, from its options, booth.conf and NAME.local.conf.
 * Each file is read once per command; slow parts, such as host names, are resolved when first needed.
 */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { ringNameIn } from '../../ring/config/config-name.ts';
import type { LocalSettings } from '../../ring/config/local-config.ts';
import type { SitePeer } from '../site-peer.ts';
import { parseConfigFile, readLocalFile, readRingFile, type ConfigFile } from './config-file.ts';
import { clusterOf, doubtOf, hiddenCluster, lockPathOf } from './member-and-key.ts';
import { stateDirOf } from './state-dir.ts';
import { type LookUp, lookUpOrRemember, withUnreachable } from './host-names.ts';
import { ringIn, type OwnRing } from './own-ring.ts';
import { isPacemakerNode } from './pacemaker-node.ts';
import { statePath } from '../../host/state-files.ts';

/** Options of a command; null: not given. */
export interface HereOptions {
  readonly configPath: string;
  /** `--self`: address of the member on this host. */
  readonly self: string | null;
  /** `--state-dir`. */
  readonly stateDir: string | null;
}

/** The cluster that runs the resources of this site. */
export type OwnCluster =
  { readonly kind: 'embedded'; readonly cibPath: string } | { readonly kind: 'pacemaker' };

export interface Here {
  readonly configPath: string;
  /** `--self`, else `self` in NAME.local.conf; null: found by the addresses of this host. */
  readonly self: string | null;
  /** Settings in NAME.local.conf; empty without that file. */
  readonly local: LocalSettings;
  /** `name` in booth.conf, even if the file has errors, else the name of the file. */
  readonly ringName: string;
  readonly stateDir: string;
  /** True if `--state-dir` was given. */
  readonly isStateDirTold: boolean;
  readonly cluster: Result<OwnCluster, Problem>;
  /** Reasons why `cluster` may be the wrong one. */
  readonly clusterDoubts: readonly Problem[];
  /** Contents of booth.conf. */
  readonly bytes: Result<Uint8Array, Problem>;
  /** Both files, parsed; the first call resolves host names. */
  readonly file: () => Promise<ConfigFile>;
  /** The same, but a member whose name does not resolve is only unreachable. No daemon would start with that. */
  readonly usableFile: () => Promise<ConfigFile>;
  /** The ring of `usableFile`, or all problems if its configuration or key is invalid. */
  readonly ring: () => Promise<Result<OwnRing, readonly Problem[]>>;
  /** The daemon of this site if this host is a passive node of a Pacemaker cluster, else null. */
  readonly activeNode: () => Promise<Result<SitePeer, Problem> | null>;
  /** Process id of the daemon; 0: it is still starting; null: it is not running. */
  readonly daemonPid: () => Promise<number | null>;
}

/** Reads booth.conf and NAME.local.conf. */
export function resolveHere({ configPath, ...told }: HereOptions): Here {
  const bytes = readRingFile(configPath);
  const parsed = readLocalFile(configPath);
  const local = parsed.settings;
  const ringName = ringNameIn(bytes.ok ? bytes.value : null, configPath);
  const stateDir = told.stateDir ?? local.stateDir ?? stateDirOf(ringName);
  const self = told.self ?? local.self ?? null;
  const lookUp = cached(lookUpOrRemember({ stateDir, ring: ringName }));
  const parse = (how: LookUp) => parseConfigFile(configPath, { bytes, local: parsed }, how);
  const cluster =
    told.stateDir === null ? clusterIn(local, stateDir, bytes) : ok(embedded(stateDir));
  const daemonPid = async (): Promise<number | null> => {
    const { inspectLockFile } = await import('./lock-inspection.ts');
    const lock = await inspectLockFile(lockPathOf(ringName));
    return lock.kind === 'held' ? lock.pid : null;
  };
  const host = {
    configPath,
    told: self,
    stateDir,
    listen: local.listen ?? null,
    isPacemakerNode: cluster.ok && cluster.value.kind === 'pacemaker',
    hasDaemon: async () => (await daemonPid()) !== null,
  };
  const usableFile = once(() => parse(withUnreachable(lookUp)));
  const ring = once(async () => ringIn(await usableFile(), host));
  const activeNode = once(async (): ReturnType<Here['activeNode']> => {
    const own = host.isPacemakerNode ? await ring() : null;
    if (own?.ok !== true || !own.value.isPassiveNode || !own.value.self.ok) return null;
    const { sitePeer } = await import('../site-peer.ts');
    return sitePeer(stateDir, own.value, own.value.self.value);
  });
  return {
    configPath,
    self,
    local,
    ringName,
    stateDir,
    isStateDirTold: told.stateDir !== null,
    cluster,
    clusterDoubts: told.stateDir === null && isPacemakerNode() ? doubtOf(local, stateDir) : [],
    bytes,
    file: once(() => parse(lookUp)),
    usableFile,
    ring,
    activeNode,
    daemonPid,
  };
}

const embedded = (stateDir: string): OwnCluster => ({
  kind: 'embedded',
  cibPath: statePath(stateDir, 'cib.xml'),
});

/** Follows the same rules as the daemon: NAME.local.conf decides, else whether this host is a Pacemaker node. */
function clusterIn(
  local: LocalSettings,
  stateDir: string,
  bytes: Here['bytes'],
): Result<OwnCluster, Problem> {
  const hidden = hiddenCluster(local, stateDir);
  if (hidden !== null) return err(hidden);
  const cluster = clusterOf(local, stateDir);
  if (cluster === 'pacemaker') return ok({ kind: 'pacemaker' });
  if (cluster === 'none') {
    const message = 'this member has no cluster (cluster = none); work on a file with -f FILE';
    return err(problem('cluster-not-embedded', message));
  }
  // A site may have a cluster before it has a ring.
  if (local.stateDir !== undefined || bytes.ok || bytes.error.code === 'config-missing') {
    return ok(embedded(stateDir));
  }
  const message = `${bytes.error.message}; name the cluster with -f FILE or --state-dir FOLDER, or the ring with -c FILE`;
  return err(problem('cluster-unknown', message));
}

/** Asks for each name only once. */
function cached(lookUp: LookUp): LookUp {
  const answers = new Map<string, ReturnType<LookUp>>();
  return (name) => {
    const answer = answers.get(name) ?? lookUp(name);
    answers.set(name, answer);
    return answer;
  };
}

/** Calls `make` only once, and then returns the same result. */
function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | null = null;
  return () => (made ??= { value: make() }).value;
}
