/** Finds the files that `geo booth sync` sends, and the hosts that get them. */
import { fileText } from '../../base/file-text.ts';
import { err, hasErrors, ok, warning, type Problem, type Result } from '../../base/problem.ts';
import { otherNodes } from '../../client/cluster/cluster-nodes.ts';
import { readConfigFile } from '../../client/here/config-file.ts';
import { onlyMemberNear, whoAmI } from '../../client/here/member-and-key.ts';
import { KEY_ELSEWHERE, readRingKey } from '../../client/here/ring-files.ts';
import type { Here } from '../../client/here/here.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import { hostsAmong } from '../../ring/config/witness-address.ts';
import type { OperationContext } from '../context.ts';
import type { WantedConfig } from './send-config.ts';
import type { ConfigChoices } from './plan-config.ts';

export interface FilesToSync {
  readonly wanted: WantedConfig;
  readonly warnings: readonly Problem[];
}

/** `detached`: files that were named on the command line; null: those of this host. */
export async function filesToSync(
  context: OperationContext,
  choices: ConfigChoices,
  detached: { readonly configPath: string; readonly keyPath: string } | null,
): Promise<Result<FilesToSync, readonly Problem[]>> {
  const here = context.here();
  const file = await (detached === null ? here.usableFile() : readConfigFile(detached.configPath));
  const { path, config, bytes, problems } = file;
  if (config === null || bytes === null || hasErrors(problems)) return err(problems);
  const found = await senderIn(config, here, detached !== null);
  // Before `geo booth create ip`, no node of a cluster has the address of its site.
  if (!found.ok && (here.self !== null || choices.activates)) return err([found.error]);
  return withTargets(
    { path, config, bytes, detached },
    found.ok ? found.value : null,
    here,
    choices,
  );
}

async function senderIn(
  config: RingConfig,
  here: Here,
  isDetached: boolean,
): Promise<Result<RingMember, Problem>> {
  const ring = isDetached ? null : await here.ring();
  if (ring?.ok === true) return ring.value.likely;
  const exact = whoAmI(config, here.self);
  return exact.ok || here.self !== null ? exact : onlyMemberNear(config);
}

interface ValidFile {
  readonly path: string;
  readonly config: RingConfig;
  readonly bytes: Uint8Array;
  readonly detached: { readonly keyPath: string } | null;
}

async function withTargets(
  { path, config, bytes, detached }: ValidFile,
  self: RingMember | null,
  here: Here,
  choices: ConfigChoices,
): Promise<Result<FilesToSync, readonly Problem[]>> {
  const key = await readRingKey(path, bytes, detached?.keyPath);
  if (!key.ok && key.error.code !== KEY_ELSEWHERE) return err([key.error]);
  const nodes = self?.role === 'arbitrator' ? ok([]) : await otherNodes(here);
  if (!nodes.ok && !choices.skipOffline)
    return err(nodes.error.map((one) => ({ ...one, override: '--skip-offline' })));
  const members = hostsAmong(config.members).filter(
    ({ id }) => choices.activates || id !== self?.id,
  );
  return ok({
    wanted: {
      ...choices,
      isForced: choices.isForced || detached !== null,
      isDetached: detached !== null,
      text: fileText(bytes),
      key: key.ok ? key.value : null,
      members: members.map(({ address }) => address.text),
      nodes: nodes.ok ? nodes.value : [],
      ...(self === null ? {} : { self: self.address.text }),
    },
    warnings: [...(key.ok ? [] : [key.error]), ...(nodes.ok ? [] : nodes.error)].map(
      ({ code, message }) => warning(code, message),
    ),
  });
}
