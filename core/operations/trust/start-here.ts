/** Starts what answers other hosts here, now and after a reboot: the daemon, or `geo host serve` where a cluster runs it. */
import { setTimeout as pause } from 'node:timers/promises';
import { hasErrors, ok, problem, type Problem } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';
import { localPeer } from '../../client/find-peer.ts';
import type { Here } from '../../client/here/here.ts';
import { clusterOf } from '../../client/here/member-and-key.ts';
import { runUnitJob, unitOf, unitState } from '../../client/service/booth-unit.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { bootLine, controlDaemon } from '../config/own-daemon.ts';
import type { OperationContext } from '../context.ts';
import { askCaller } from './member-rights.ts';
import { resolve } from 'node:path';
import { findDaemonOf } from '../../client/here/hidden-daemon.ts';
import { runningDaemon } from '../../client/service/start-without-systemd.ts';
import { familyOf, startHangTimer } from '../../host/hang-timer.ts';

const HOST_UNIT = 'geobooth-host.service';
const SERVE = 'geo host serve';
/** The HTTP interface of a daemon opens after the member runs. */
const OPEN_MS = 30_000;
const POLL_MS = 200;

/** Whether the cluster of the site runs the daemon, on one of its nodes. */
export const isRunByCluster = ({ local, stateDir }: Here, { role }: RingMember): boolean =>
  role === 'site' && clusterOf(local, stateDir) === 'pacemaker';

export const isServing = async ({ stateDir }: Here): Promise<boolean> =>
  (await askCaller(localPeer(stateDir))).ok;

/** Returns once this host answers. It changes nothing where all is as it should be. */
export async function startHere(
  context: OperationContext,
  self: RingMember,
): Promise<readonly Problem[]> {
  const here = context.here();
  const isNode = isRunByCluster(here, self);
  const named = isNode ? ok(HOST_UNIT) : unitOf(configNameOf(here.configPath));
  if (!named.ok) return [named.error];
  const unit = named.value;
  const enabled = unitState(unit).isEnabled ? undefined : await runUnitJob('enable', unit);
  if (enabled?.ok === false) return [enabled.error];
  if (enabled?.ok === true) context.noteChange?.({ kind: 'service', name: unit, state: 'enabled' });
  const started = await (isNode ? startHostService(here) : startDaemon(context));
  if (hasErrors(started)) return started;
  const line = isNode ? SERVE : bootLine(here);
  if (enabled === null)
    context.inform(`this host has no systemd: let its init system run at boot: ${line}`);
  context.waitFor('this host to answer requests', null);
  const failure = await untilServing(here, isNode);
  if (failure === null) return started;
  return [problem('daemon-offline', `${failure}: see the log of ${unit}`)];
}

/** Resolves with null once this host answers, or with the reason why it does not. Somebody else may have begun the start. */
async function untilServing(here: Here, isNode: boolean): Promise<string | null> {
  let pid: number | null = null;
  const daemon = (): readonly number[] => {
    pid ??= findDaemonOf(resolve(here.configPath), null);
    return pid === null ? [] : familyOf(pid);
  };
  const beganMs = performance.now();
  const timer = startHangTimer(OPEN_MS, daemon);
  try {
    for (; !timer.hasExpired; await pause(POLL_MS)) {
      if (await isServing(here)) return null;
      if (!isNode && (await runningDaemon(here)) === null) return 'the daemon has exited';
    }
    return `nothing answers on this host within ${spanText(performance.now() - beganMs)}`;
  } finally {
    timer.cancel();
  }
}

const startDaemon = async (context: OperationContext): Promise<readonly Problem[]> =>
  (await context.here().daemonPid()) === null ? controlDaemon(context, 'start') : [];

async function startHostService(here: Here): Promise<readonly Problem[]> {
  if (await isServing(here)) return [];
  const started = await runUnitJob('start', HOST_UNIT);
  if (started !== null) return started.ok ? [] : [started.error];
  const message = `nothing answers other hosts here, and this host does not run systemd: run "${SERVE}" first`;
  return [problem('init-system-does-not-support-service-instances', message)];
}
