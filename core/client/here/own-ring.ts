/** Combines the configuration, the key and the member of this host into what a command needs to talk to the ring. */
import { hasErrors, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import type { ConfigFile } from './config-file.ts';
import { readKey } from './member-and-key.ts';
import { findOwnPlace, type HostFacts, type OwnPlace } from './own-place.ts';

/** A valid configuration, and what a client needs to send requests to the ring. */
export interface OwnRing extends OwnPlace, Pick<HostFacts, 'stateDir' | 'isPacemakerNode'> {
  readonly config: RingConfig;
  /** null: the ring runs without authentication. */
  readonly key: AuthKey | null;
  /** `listen` in NAME.local.conf; null: the daemon listens on the member's address. */
  readonly listenAddress: string | null;
  /** Warnings about the files. */
  readonly warnings: readonly Problem[];
}

export async function ringIn(
  { config, problems, local }: ConfigFile,
  host: HostFacts,
): Promise<Result<OwnRing, readonly Problem[]>> {
  if (config === null || hasErrors(problems)) return err(problems);
  const key = await readKey(config);
  if (!key.ok) return err([...problems, key.error]);
  return ok({
    config,
    key: key.value,
    ...(await findOwnPlace(config, host)),
    stateDir: host.stateDir,
    isPacemakerNode: host.isPacemakerNode,
    listenAddress: local.listen ?? null,
    warnings: problems,
  });
}
