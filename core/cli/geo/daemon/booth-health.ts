/** Runs `geo booth health`, by which a cluster monitors the daemon of this host. */
import type { ReportedFinding, Readiness } from '../../../ring/view/explanation.ts';
import type { Trouble } from '../../../ring/report/named-state.ts';
import { printJson, tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import type { Call } from '../../terminal/command.ts';
import { selectedPeer } from '../../terminal/selected-peer.ts';
import { ownPeer } from '../../../client/own-peer.ts';
import { isBoothItself } from '../../../host/process-line.ts';

/** Problems that a restart, or another host of the site, may solve. */
const failures: ReadonlySet<Trouble> = new Set(['journal-unusable', 'cluster-unseen']);
/** Serious problems that a restart would not solve. */
const impediments: ReadonlySet<Trouble> = new Set([
  'no-quorum',
  'cluster-slow',
  'no-guard',
  'revoke-not-stored',
  'grant-not-stored',
  'resource-failed',
  'resource-blocked',
  'ticket-frozen',
  'runs-twice',
  'key-refused',
  'clock-skew',
  'cib-not-written',
  'cluster-no-quorum',
]);

/** Exit code 0: the daemon works; 5: something hinders it; 1: it fails; 7: it is not running. */
export async function boothHealth(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { readinessOf } = await import('../../../client/ring-knowledge.ts');
  // Pacemaker probes every node, so a passive one must not answer for the daemon of its site.
  const peer = call.flags.has('--node') ? await selectedPeer(call) : ownPeer(call.here);
  const ready = await readinessOf(peer);
  if (!ready.ok) {
    const pid = await call.here.daemonPid();
    if (pid !== null && (await isWorkingBooth(pid, call))) return exitCode.success;
    if (pid !== null) return tellErrors(terminal, ready.error);
    tell(terminal, 'error', 'the daemon of this host is not running');
    return exitCode.notRunning;
  }
  const { findings, exit } = healthOf(ready.value);
  if (call.format === 'json') printJson(terminal, { findings });
  else terminal.out(findings.map(({ message }) => `${message}\n`).join(''));
  return exit;
}

/**
 * The package may have been installed while booth's daemon runs, which has no HTTP interface. A failure would make
 * Pacemaker replace it before the operator has asked for that.
 */
async function isWorkingBooth(pid: number, call: Call): Promise<boolean> {
  if (!isBoothItself(pid)) return false;
  const { askRing } = await import('../ring-queries/ring-answers.ts');
  return (await askRing(call)).ok;
}

/** Members that say nothing hinder the ring, whichever they are. */
const silences: ReadonlySet<Trouble> = new Set(['member-silent', 'one-way']);

/** Judges the ring and the answering member; what other members say of themselves is for their own check. */
export function healthOf({ server, findings }: Pick<Readiness, 'server' | 'findings'>): {
  readonly findings: readonly ReportedFinding[];
  readonly exit: ExitCode;
} {
  const own = findings.filter(({ member }) => member === null || member === server);
  const failed = own.filter(({ state }) => failures.has(state));
  const impeded = findings.filter(
    (found) => silences.has(found.state) || (impediments.has(found.state) && own.includes(found)),
  );
  if (failed.length > 0) return { findings: failed, exit: exitCode.failure };
  const exit = impeded.length > 0 ? exitCode.attention : exitCode.success;
  return { findings: impeded, exit };
}
