/**
 * Finds out which ring, member and cluster a command works with, from its options, booth.conf and NAME.local.conf.
 * Each file is read once per command; slow parts, such as host names, are resolved when first needed.
 */
import { join } from 'node:path';
import { hasErrors, problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { ringNameIn } from '../../ring/config/config-name.ts';
import type { LocalSettings } from '../../ring/config/local-config.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import {
  parseConfigFile,
  readLocalFile,
  readRingFile,
  resolveHostName,
  type ConfigFile,
} from './config-file.ts';
import {
  readKey,
  whoAmI,
  clusterOf,
  doubtOf,
  hiddenCluster,
  isPacemakerNode,
  lockPathOf,
  stateDirOf,
} from './member-and-key.ts';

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

/** A valid configuration, and what a client needs to send requests to the ring. */
export interface OwnRing {
  readonly config: RingConfig;
  /** null: the ring runs without authentication. */
  readonly key: AuthKey | null;
  /** The member on this host, or the reason why there is none. */
  readonly self: Result<RingMember, Problem>;
  /** The member on this host, else a member in the same network. */
  readonly nearest: Result<RingMember, Problem>;
  /** `listen` in NAME.local.conf; null: the daemon listens on the member's address. */
  readonly listenAddress: string | null;
  /** Warnings about the files. */
  readonly warnings: readonly Problem[];
}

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
  /** The ring, or all problems if its configuration or key is invalid. */
  readonly ring: () => Promise<Result<OwnRing, readonly Problem[]>>;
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
  const file = once(() => parseConfigFile(configPath, { bytes, local: parsed }, resolveHostName));
  return {
    configPath,
    self,
    local,
    ringName,
    stateDir,
    isStateDirTold: told.stateDir !== null,
    cluster: told.stateDir === null ? clusterIn(local, stateDir, bytes) : ok(embedded(stateDir)),
    clusterDoubts: told.stateDir === null && isPacemakerNode() ? doubtOf(local, stateDir) : [],
    bytes,
    file,
    ring: once(async () => ringIn(await file(), self)),
    daemonPid: async () => {
      const { inspectLockFile } = await import('./lock-inspection.ts');
      const lock = await inspectLockFile(lockPathOf(ringName));
      return lock.kind === 'held' ? lock.pid : null;
    },
  };
}

const embedded = (stateDir: string): OwnCluster => ({
  kind: 'embedded',
  cibPath: join(stateDir, 'cib.xml'),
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

async function ringIn(
  { config, problems, local }: ConfigFile,
  told: string | null,
): Promise<Result<OwnRing, readonly Problem[]>> {
  if (config === null || hasErrors(problems)) return err(problems);
  const key = await readKey(config);
  if (!key.ok) return err([...problems, key.error]);
  return ok({
    config,
    key: key.value,
    self: whoAmI(config, told, false),
    nearest: whoAmI(config, told, true),
    listenAddress: local.listen ?? null,
    warnings: problems,
  });
}

/** Calls `make` only once, and then returns the same result. */
function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | null = null;
  return () => (made ??= { value: make() }).value;
}
