/** Runs `geo booth destroy`, which deletes configuration and key if nothing uses them. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { hasErrors, problem, unlessForced, warning, type Problem } from '../../../base/problem.ts';
import { findBooth } from '../../../cluster/cib/edit/booth-resources.ts';
import { idOf, sectionOf } from '../../../cluster/cib/edit/document.ts';
import { leaseRulesOf } from '../../../cluster/cib/edit/lease-end.ts';
import { statePath } from '../../../host/state-files.ts';
import { authFileOf } from '../../../ring/config/edit/authfile.ts';
import { readLines } from '../../../ring/config/edit/text.ts';
import { ticketNames } from '../../../ring/config/edit/ticket.ts';
import { isThere, removeBoothFile } from '../../../client/here/booth-files.ts';
import { defaultsPath, readConfigBytes } from '../../../client/here/config-file.ts';
import { lockFolder } from '../../../host/lock-file.ts';
import type { Call } from '../../terminal/command.ts';
import { boothPlace, type BoothPlace } from '../../terminal/booth-place.ts';
import { findBoothSource } from '../cib-access/booth-source.ts';
import { unitOf, unitState } from '../../../client/service/booth-unit.ts';
import { witnessFilePath } from '../../../client/witness/settings-file.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { keptKeysIn } from '../../../client/here/member-and-key.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { instanceOf } from '../booth-service/booth-resource.ts';

/** Deletes the files that `geo booth setup` writes, their backups, and the copies of the key and of invitations in the state directory. */
export async function boothDestroy(call: Call, terminal: Terminal): Promise<ExitCode> {
  const place = boothPlace(call);
  if (!place.ok) return tellErrors(terminal, [place.error]);
  const isForced = call.flags.has('--force');
  const key = findKey(place.value, isForced);
  const findings = [...(await usesOf(call, place.value)), ...key.findings];
  tellErrors(terminal, findings);
  if (hasErrors(findings)) return exitCode.failure;
  tellErrors(terminal, await leftLeaseEnds(call, place.value));
  const { stateDir } = call.here;
  const { configPath } = place.value;
  const optional = [
    ...Object.values(keptKeysIn(stateDir)),
    statePath(stateDir, 'invitations.json'),
    defaultsPath(configPath),
    witnessFilePath(configPath),
  ];
  for (const path of [...optional.filter((one) => existsSync(one)), ...key.paths, configPath]) {
    const removed = await removeBoothFile(path);
    if (!removed.ok) return tellErrors(terminal, [removed.error]);
    terminal.account?.changes.push({ kind: 'file', name: path, state: 'removed' });
  }
  return exitCode.success;
}

/** Everything that still uses the configuration. `--force` does not override these errors. */
async function usesOf(call: Call, place: BoothPlace): Promise<readonly Problem[]> {
  const { name, config } = instanceOf(place);
  const used = (message: string): Problem => problem('booth-config-is-used', message);
  const findings: Problem[] = [];
  if (!(await isThere(place.configPath))) {
    const message = 'the configuration does not exist';
    return [problem('file-io-error', message, { file: place.configPath })];
  }
  findings.push(...call.here.clusterDoubts);
  const source = await findBoothSource(call.here);
  if (!source.ok) findings.push(...source.error);
  else {
    const services = source.value === null ? [] : findBooth(source.value.root, config);
    findings.push(
      ...services.map(({ element }) =>
        used(
          `the cluster runs the daemon of "${name}" as resource "${idOf(element)}": remove it with "geo booth remove"`,
        ),
      ),
    );
  }
  const unit = unitOf(name);
  const { isActive, isEnabled } = unit.ok
    ? unitState(unit.value)
    : { isActive: false, isEnabled: false };
  if (isActive)
    findings.push(used(`the unit booth@${name} is running: stop it with "geo booth stop"`));
  if (isEnabled) {
    findings.push(used(`the unit booth@${name} is enabled: disable it with "geo booth disable"`));
  }
  const pid = isActive ? null : await call.here.daemonPid();
  if (pid !== null)
    findings.push(used(`the daemon of "${name}" is running (pid ${pid}): stop it first`));
  const { stateDir: folder } = call.here;
  if (!isActive && pid === null && (await isStateInUse(folder)))
    findings.push(used(`a daemon uses the state directory ${folder}: stop it first`));
  return findings;
}

/** The lock of the state directory also shows a daemon with a lock file of its own (`-l`). */
async function isStateInUse(folder: string): Promise<boolean> {
  if (!existsSync(folder)) return false;
  const lock = await lockFolder(folder);
  if (!lock.ok) return false;
  await lock.value?.release();
  return lock.value === null;
}

/**
 * Warns of constraints that make a Pacemaker cluster stop a ticket's resources when the lease expires. They
 * stay, because without a daemon nothing else stops the resources before another site starts them.
 */
async function leftLeaseEnds(call: Call, place: BoothPlace): Promise<readonly Problem[]> {
  const source = await findBoothSource(call.here);
  const config = readConfigBytes(place.configPath);
  const lines = config.ok ? readLines(config.value, place.configPath) : config;
  if (!source.ok || source.value === null || !lines.ok) return [];
  const constraints = sectionOf(source.value.root, 'constraints');
  return ticketNames(lines.value).flatMap((ticket) => {
    const rules = leaseRulesOf(constraints, ticket);
    if (rules.length === 0) return [];
    const ids = rules.map(idOf).join(' ');
    const message = `the cluster stops the resources of ticket "${ticket}" when its lease expires, and does not start them again. Once no other site holds the ticket, allow it with "geo constraint delete ${ids}"`;
    return [warning('lease-end-stays', message)];
  });
}

interface FoundKey {
  /** The key to delete, if any. */
  readonly paths: readonly string[];
  readonly findings: readonly Problem[];
}

/** Finds the key to delete. A key in another folder stays, because other rings may use it. */
function findKey({ configPath }: BoothPlace, isForced: boolean): FoundKey {
  const read = readConfigBytes(configPath);
  const lines = read.ok
    ? readLines(read.value, configPath)
    : { ok: false as const, error: [read.error] };
  if (!lines.ok) {
    const findings = lines.error.map((one) => unlessForced(one, isForced));
    return { paths: [], findings };
  }
  const authFile = authFileOf(lines.value);
  if (authFile === null) return { paths: [], findings: [] };
  const folder = dirname(resolve(configPath));
  if (dirname(resolve(authFile)) === folder) return { paths: [authFile], findings: [] };
  const message = `the key ${authFile} was kept, because it is not in ${folder}: delete it if no other ring uses it`;
  return { paths: [], findings: [warning('booth-unsupported-file-location', message)] };
}
