/** Runs `geo booth start|stop|enable|disable|restart`, which control the daemon of this host. */
import { problem, type Problem } from '../../../base/problem.ts';
import { clusterOf } from '../../../client/here/member-and-key.ts';
import type { Call } from '../../terminal/command.ts';
import { unitOf, unitState, type UnitJob } from '../../../client/service/booth-unit.ts';
import { runJob } from '../booth-service/control-service.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { stepThroughPacemaker, activeDaemonResource } from '../cib-access/daemon-resource.ts';
import { tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { afterDaemon } from '../ring-queries/stopping-text.ts';
import { instanceOf } from '../booth-service/booth-resource.ts';

const job =
  (what: UnitJob) =>
  (call: Call, terminal: Terminal): Promise<ExitCode> =>
    runJob(what, call, terminal);

/** A daemon beside that of Pacemaker would keep it from starting, or run on a node without the address of the site. */
const jobOutsidePacemaker =
  (what: 'start' | 'enable') =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const { here, flags } = call;
    const isPacemaker = clusterOf(here.local, here.stateDir) === 'pacemaker';
    const step = isPacemaker && !flags.has('--force') ? stepThroughPacemaker(here) : null;
    if (step === null || step.resource === null) return runJob(what, call, terminal);
    const instead =
      step.node === null
        ? `to let it start the daemon: ${step.command}`
        : `it runs on ${step.node}`;
    const message = `Pacemaker runs the daemon of this site as resource "${step.resource}"; ${instead}`;
    return tellErrors(terminal, [
      { ...problem('service-of-pacemaker', message), override: '--force' },
    ]);
  };

export const boothStart = jobOutsidePacemaker('start');
const stopDaemon = job('stop');

/** Pacemaker would count a stop as a failure and start the daemon again, and on a passive node nothing would stop. */
function runByPacemaker({ here, flags }: Call): Problem | null {
  const isPacemaker = clusterOf(here.local, here.stateDir) === 'pacemaker';
  const resource = isPacemaker && !flags.has('--force') ? activeDaemonResource(here) : null;
  const unit = unitOf(instanceOf(here).name);
  if (resource === null || (unit.ok && unitState(unit.value).isActive)) return null;
  const message = `Pacemaker runs the daemon of this site as resource "${resource.id}" on ${resource.node}; to stop it, and with it the resources of its tickets: geo resource disable ${resource.id}`;
  return { ...problem('service-of-pacemaker', message), override: '--force' };
}

async function prepareStop(call: Call, terminal: Terminal): Promise<ExitCode> {
  const isHandedOver = call.flags.has('--hand-over');
  if (!isHandedOver && (await call.here.daemonPid()) === null) return exitCode.success;
  const { predictStop } = await import('../ring-queries/predict-ring.ts');
  tellErrors(terminal, await predictStop(call.here));
  if (!isHandedOver) return exitCode.success;
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { self } = ring.value;
  if (!self.ok) return tellErrors(terminal, [self.error]);
  if (self.value.role !== 'site') return exitCode.success;
  const { drainSite } = await import('../ticket/move.ts');
  // Here, --force is about Pacemaker, and must not force the moves.
  const flags = new Map([...call.flags].filter(([name]) => name !== '--force'));
  const exit = await drainSite(
    { ...call, flags, format: 'text', words: [self.value.address.text] },
    terminal,
  );
  return exit === exitCode.success
    ? exit
    : tellErrors(terminal, [
        problem(
          'site-not-drained',
          'the daemon was not stopped, because this site may still hold tickets; to stop it anyway, leave out --hand-over',
        ),
      ]);
}

/** Also tells until when the resources go on running. */
export async function boothStop(call: Call, terminal: Terminal): Promise<ExitCode> {
  const refusal = runByPacemaker(call);
  if (refusal !== null) return tellErrors(terminal, [refusal]);
  const prepared = await prepareStop(call, terminal);
  if (prepared !== exitCode.success) return prepared;
  const sinceEpochMs = Date.now();
  const exit = await stopDaemon(call, terminal);
  const left = exit === exitCode.success ? await afterDaemon(call.here, sinceEpochMs) : null;
  if (left !== null) tell(terminal, 'info', left);
  return exit;
}

export const boothEnable = jobOutsidePacemaker('enable');
export const boothDisable = job('disable');

export const boothRestart = job('restart');
