/** Starts what answers other hosts here, now and after a reboot: the daemon, or `geo host serve` where a cluster runs it. */
import { setTimeout as pause } from 'node:timers/promises';
import { CallerDocument } from '../../../api/token-documents.ts';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { askApi } from '../../../client/ask-api.ts';
import { exitCode } from '../../../client/exit-code.ts';
import { localPeer } from '../../../client/find-peer.ts';
import type { Here } from '../../../client/here/here.ts';
import { clusterOf } from '../../../client/here/member-and-key.ts';
import { configNameOf } from '../../../ring/config/config-name.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { runUnitJob, unitOf, unitState } from '../../../client/service/booth-unit.ts';
import { bootLine, runJob } from '../service/control-service.ts';
import { tell, type Terminal } from '../../terminal/terminal.ts';
import { secondsText } from '../../../base/span.ts';

const HOST_UNIT = 'geobooth-host.service';
const SERVE = 'geo host serve';
const ANSWER_MS = 2000;
/** The HTTP interface of a daemon opens after the member runs. */
const OPEN_MS = 30_000;
const LOOK_MS = 200;

/** Whether the cluster of the site runs the daemon, on one of its nodes. */
export const isRunByCluster = ({ local, stateDir }: Here, { role }: RingMember): boolean =>
  role === 'site' && clusterOf(local, stateDir) === 'pacemaker';

export async function isAnswering({ stateDir }: Here): Promise<boolean> {
  const question = { method: 'GET', path: '/caller', timeoutMs: ANSWER_MS } as const;
  return (await askApi(localPeer(stateDir), { ...question, answer: CallerDocument })).ok;
}

/** Resolves when this host answers; changes nothing where all is as it should be. */
export async function startHere(
  here: Here,
  self: RingMember,
  terminal: Terminal,
): Promise<Result<null, readonly Problem[]>> {
  const unit = isRunByCluster(here, self) ? ok(HOST_UNIT) : unitOf(configNameOf(here.configPath));
  if (!unit.ok) return err([unit.error]);
  const isEnabled = unitState(unit.value).isEnabled;
  const enabled = isEnabled ? ok(null) : runUnitJob('enable', unit.value);
  if (enabled?.ok === false) return err([enabled.error]);
  if (!isEnabled && enabled !== null)
    terminal.account?.changes.push({ kind: 'service', name: unit.value, state: 'enabled' });
  const started = isRunByCluster(here, self)
    ? await startHostService(here)
    : await startDaemon(here, terminal);
  if (!started.ok) return started;
  if (enabled === null) {
    const line = isRunByCluster(here, self) ? SERVE : bootLine(here);
    tell(terminal, 'info', `this host has no systemd: let its init system run at boot: ${line}`);
  }
  for (const until = performance.now() + OPEN_MS; performance.now() < until; await pause(LOOK_MS))
    if (await isAnswering(here)) return ok(null);
  const message = `nothing answers on this host within ${secondsText(OPEN_MS)}: see the log of ${unit.value}`;
  return err([problem('daemon-offline', message)]);
}

type Started = Result<null, readonly Problem[]>;

/** An empty list of problems: they are printed already. */
async function startDaemon(here: Here, terminal: Terminal): Promise<Started> {
  if ((await here.daemonPid()) !== null) return ok(null);
  return (await runJob('start', here, terminal)) === exitCode.success ? ok(null) : err([]);
}

async function startHostService(here: Here): Promise<Started> {
  if (await isAnswering(here)) return ok(null);
  const started = runUnitJob('start', HOST_UNIT);
  if (started !== null) return started.ok ? ok(null) : err([started.error]);
  const message = `nothing answers other hosts here, and this host does not run systemd: run "${SERVE}" first`;
  return err([problem('init-system-does-not-support-service-instances', message)]);
}
