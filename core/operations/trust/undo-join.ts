/**
 * Remembers that a join is under way, and takes back what it has done. The note is a file beside booth.conf, so that a
 * join that was killed is finished, or taken back as a whole, by the next one.
 */
import { existsSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { routes } from '../../api/routes.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { askRing } from '../../client/ask-ring.ts';
import { localPeer } from '../../client/find-peer.ts';
import { removeBoothFile } from '../../client/here/booth-files.ts';
import type { Here } from '../../client/here/here.ts';
import { keptKeysIn } from '../../client/here/member-and-key.ts';
import type { RingFiles } from '../../client/here/ring-files.ts';
import { forgetHost } from '../../client/known-hosts.ts';
import { makeFolder, removeUnfinished, writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoText } from '../../host/errno.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import { runUnitJob, unitOf } from '../../client/service/booth-unit.ts';
import { stopOwnDaemon } from '../../client/service/start-without-systemd.ts';
import { knownHostsPath } from '../../client/known-hosts-path.ts';
import { handleFor, type MemberHandle } from '../../client/member-handle.ts';
import { discardTokensOf } from './exchange-tokens.ts';
import type { OperationContext } from '../context.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { loadText } from '../../host/owned-files.ts';

const noteOf = ({ configPath }: Here): string => `${configPath}.joining`;

/** Longer than an invitation is valid, nobody finishes a join: the host may have become a member that others rely on. */
const UNDER_WAY_MS = 3_600_000;

export function isUnderWay(here: Here): boolean {
  const note = statSync(noteOf(here), { throwIfNoEntry: false });
  return note !== undefined && Date.now() - note.mtimeMs < UNDER_WAY_MS;
}

const UNFINISHED = 'geo join has not finished: repeat it\n';
const NEW_STATE = `${UNFINISHED}It has made the state folder, too.\n`;

/** A site that holds a ticket is never taken back. */
async function isHolding({ stateDir }: Here): Promise<boolean> {
  const ring = await askRing(localPeer(stateDir));
  return ring.ok && ring.value.tickets.some(({ isHeldHere }) => isHeldHere);
}

export async function noteJoin(
  here: Here,
  files: RingFiles,
): Promise<Result<null, readonly Problem[]>> {
  const note = noteOf(here);
  try {
    await makeFolder(dirname(note), 0o755);
    for (const path of [note, ...pathsOf(here, files)]) await removeUnfinished(path);
    const before = existsSync(note) ? await loadText(note) : null;
    const text = before ?? (existsSync(here.stateDir) ? UNFINISHED : NEW_STATE);
    await writeFileAtomic(note, text, 0o600);
    return ok(null);
  } catch (thrown) {
    const message = `cannot write the file: ${errnoText(thrown)}; nothing has changed`;
    return err([problem('file-io-error', message, { file: note })]);
  }
}

const pathsOf = ({ configPath }: Here, { key }: RingFiles): readonly string[] => [
  configPath,
  ...(key === null ? [] : [join(dirname(configPath), key.name)]),
];

export const forgetJoin = (here: Here): Promise<void> => rm(noteOf(here), { force: true });

const START_MS = 60_000;
const LOOK_MS = 200;

/**
 * Each step does nothing where there is nothing to take back. A member that has forgotten its votes abstains when it
 * starts again, so its journal goes, too: unless it is older than the join, or a daemon still writes it.
 */
export async function undoJoin(
  context: OperationContext,
  inviter: MemberHandle,
  offer: { readonly config: RingConfig; readonly files: RingFiles },
): Promise<void> {
  const here = context.here();
  if (!isUnderWay(here) || (await isHolding(here))) return;
  await inviter.request(routes.joinUndo, {});
  const own = handleFor(() => Promise.resolve(ok(localPeer(here.stateDir))));
  for (const { address } of offer.config.members) {
    await forgetHost(knownHostsPath(context.knownHosts), address.text);
    await discardTokensOf(own, address.text);
  }
  const unit = unitOf(configNameOf(here.configPath));
  if (unit.ok) {
    await runUnitJob('disable', unit.value);
    if ((await runUnitJob('stop', unit.value)) === null) await stopWithoutSystemd(here);
  }
  const isStateNew = (await loadText(noteOf(here))) === NEW_STATE;
  const paths =
    isStateNew && (await here.daemonPid()) === null
      ? [here.stateDir]
      : Object.values(keptKeysIn(here.stateDir));
  for (const path of paths) await rm(path, { recursive: true, force: true, maxRetries: 5 });
  for (const path of pathsOf(here, offer.files)) {
    await removeUnfinished(path);
    await removeBoothFile(path);
  }
  await forgetJoin(here);
}

/** A daemon that is still starting cannot be stopped yet: the join that started it was killed. */
async function stopWithoutSystemd(here: Here): Promise<void> {
  const until = performance.now() + START_MS;
  while ((await here.daemonPid()) === 0 && performance.now() < until) await pause(LOOK_MS);
  await stopOwnDaemon(here);
}
