/**
 * Runs `geo apply FILE`. It surveys the ring, carries out the plan, and surveys again, until nothing is left to do.
 * It keeps no state of its own, so a run that was interrupted is finished by the next one.
 */
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import type { RingPlan, PlanStep, PlannedDifference } from '../../../apply/ring/plan.ts';
import { problem, hasErrors, warning, type Problem, unlessForced } from '../../../base/problem.ts';
import { spanText } from '../../../base/span.ts';
import { type ExitCode, exitCode } from '../../../client/exit-code.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { type Terminal, tell, tellErrors, ringWords, printJson } from '../../terminal/terminal.ts';
import { previewOf } from './diff.ts';
import { inviteUnjoined, type OpenInvitation } from './invitations.ts';
import { loadFile } from './load-file.ts';
import { type SiteLocks, lockSites } from './lock-sites.ts';
import { planFor } from './make-plan.ts';
import { planNewRing, createRing, hasNoRing } from './new-ring.ts';
import { shownProblems, withoutSecretValues, planText } from './plan-text.ts';
import { reachMembers, type Reach, completeTrustAtSites } from './reach-members.ts';
import { confirmConfig, runStep } from './run-step.ts';
import { serviceStates, type ServiceState } from './service-states.ts';

interface Run {
  readonly call: Call;
  readonly terminal: Terminal;
  readonly file: WantedRing;
  /** Deduplicated by their JSON, because a later round plans again what an earlier one has not reached. */
  readonly changes: Map<string, PlannedDifference>;
  readonly problems: Problem[];
  readonly steps: string[];
  invitations: readonly OpenInvitation[];
  services: readonly ServiceState[];
}

export async function applyFile(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [path, surplus] = call.words;
  if (path === undefined || surplus !== undefined)
    return misusedBecause(call, terminal, 'name one file');
  const file = await loadFile(path, call);
  if (!file.ok) return tellErrors(terminal, file.error);
  const run: Run = {
    call,
    terminal,
    file: file.value,
    changes: new Map(),
    problems: [],
    steps: [],
    invitations: [],
    services: [],
  };
  if (call.flags.has('--dry-run')) await preview(run);
  else if (!hasNoRing(call) || (await create(run))) await configure(run);
  return conclude(run);
}

async function preview(run: Run): Promise<void> {
  const plan = await previewOf(run.file, run.call);
  accept(run, plan);
  run.problems.push(...plan.differences.filter(({ state }) => state === 'unlisted').map(leftAlone));
}

/** Shows the plan. False: it must not be carried out. */
function accept({ call, terminal, changes, problems }: Run, plan: RingPlan): boolean {
  const differences = plan.differences.filter(
    (one) => one.state !== 'unlisted' && !changes.has(JSON.stringify(one)),
  );
  for (const one of differences) changes.set(JSON.stringify(one), one);
  if (call.format !== 'json' && differences.length > 0)
    terminal.out(planText({ ...plan, differences }));
  problems.push(...plan.problems);
  if (plan.interruptions.length > 0 && !call.flags.has('--force')) {
    const all = plan.interruptions.map(({ what, place }) => `${what} at ${place}`);
    problems.push(
      unlessForced(
        problem(
          'apply-interrupts',
          `this would ${all.slice(0, NAMED_MAX).join(', ')}${all.length > NAMED_MAX ? ', and more' : ''}`,
        ),
        false,
      ),
    );
  }
  return !hasErrors(problems);
}

const NAMED_MAX = 5;

async function create(run: Run): Promise<boolean> {
  const plan = await planNewRing(run.call, run.file);
  if (!accept(run, plan)) return false;
  run.problems.push(...(await createRing(run.call, run.file, plan)));
  if (!hasErrors(run.problems)) run.steps.push('create the ring');
  return !hasErrors(run.problems);
}

/** null: a member has to join first, or a site does not answer. */
async function reachAll(run: Run): Promise<Reach | null> {
  const reach = await reachMembers(run.call, run.file);
  if (reach.ok && reach.value.unjoined.length > 0) {
    const invited = await inviteUnjoined(reach.value, run.terminal);
    if (invited.ok) run.invitations = invited.value;
    else run.problems.push(...invited.error);
    return null;
  }
  run.problems.push(...(reach.ok ? reach.value.problems : reach.error));
  return reach.ok && !hasErrors(run.problems) ? reach.value : null;
}

async function configure(run: Run): Promise<void> {
  const { call, terminal, file, problems, changes } = run;
  const reach = await reachAll(run);
  if (reach === null) return;
  const locks = await lockSites(reach, terminal);
  if (!locks.ok) return void problems.push(...locks.error);
  if (!(await converge(run, locks.value).finally(locks.value.release))) return;
  const changed = new Set([...changes.values()].map(({ ticket }) => ticket));
  const seen = await whileWaiting(terminal, { what: 'the services', leftMs: null }, () =>
    serviceStates(call, file, changed),
  );
  run.services = seen.states;
  problems.push(...seen.problems);
}

/** A new member, a witness and a restart of PostgreSQL each need a round of their own. */
const ROUNDS_MAX = 8;

/** True: a survey has shown that the ring matches the file. */
async function converge(run: Run, locks: SiteLocks): Promise<boolean> {
  for (let [round, last] = [1, '']; ; round += 1) {
    const reach = await reachAll(run);
    if (reach === null) return false;
    const plan = await planFor(reach, run.file);
    if (!accept(run, plan)) return false;
    if (plan.steps.length === 0) {
      if (run.steps.length > 0) await completeTrustAtSites(reach);
      run.problems.push(...(await confirmConfig(reach)), ...plan.differences.map(leftAlone));
      return true;
    }
    const planned = JSON.stringify(plan.steps);
    if (planned === last || round > ROUNDS_MAX) {
      run.problems.push(
        problem(
          'apply-failed',
          `the step "${plan.steps[0]?.what ?? ''}" has had no lasting effect; "geo diff" shows what still differs`,
        ),
      );
      return false;
    }
    last = planned;
    if (!(await carryOut(run, reach, plan.steps, locks))) return false;
  }
}

const leftAlone = ({ kind, name, remark = '', place }: PlannedDifference): Problem => ({
  ...warning('apply-unlisted', `${kind} ${name}: ${remark}`),
  member: place,
});

async function carryOut(
  { terminal, problems, steps: begun }: Run,
  reach: Reach,
  steps: readonly PlanStep[],
  locks: SiteLocks,
): Promise<boolean> {
  for (const step of steps) {
    problems.push(...(await locks.renew()));
    if (hasErrors(problems)) return false;
    tell(terminal, 'info', `step ${begun.push(step.what)}: ${step.what}`);
    const found = await whileWaiting(terminal, { what: `step ${begun.length}`, leftMs: null }, () =>
      runStep(reach, step),
    );
    problems.push(
      ...found.map((one) =>
        one.severity === 'error'
          ? { ...one, message: `step ${begun.length} (${step.what}): ${one.message}` }
          : one,
      ),
    );
    if (hasErrors(found)) return false;
    if (step.endsRound) break;
  }
  return true;
}

function conclude(run: Run): ExitCode {
  const { call, terminal, file, changes, problems, steps, invitations, services } = run;
  const findings = shownProblems(problems, file);
  if (call.format === 'json')
    printJson(terminal, {
      isChanged: steps.length > 0,
      changes: withoutSecretValues([...changes.values()]),
      steps,
      invitations,
      services,
      findings,
    });
  else {
    for (const { ticket, text } of services) terminal.out(`${ticket}  ${text}\n`);
    for (const { name, member, command, expiresEpochMs } of invitations) {
      tell(
        terminal,
        'info',
        `run this on ${name} (${member}), within ${spanText(expiresEpochMs - Date.now())}; it works once:`,
      );
      terminal.out(`${command}\n`);
    }
  }
  tellErrors(terminal, findings);
  const isWaiting = invitations.length > 0 || findings.some(({ code }) => code === 'apply-waits');
  const exit = hasErrors(findings.filter(({ code }) => code !== 'apply-waits'))
    ? exitCode.failure
    : isWaiting
      ? exitCode.partly
      : exitCode.success;
  tell(terminal, 'info', lastLine(run, exit));
  return exit;
}

function lastLine({ call, file: { path }, steps, problems }: Run, exit: ExitCode): string {
  if (call.flags.has('--dry-run')) return 'nothing was changed, because of --dry-run';
  if (exit === exitCode.partly)
    return `afterwards, run again: sudo geo apply ${path}${ringWords(call.flags)}`;
  if (exit === exitCode.failure)
    return steps.length === 0
      ? 'nothing was changed'
      : 'the changes made so far were not rolled back; fix the cause, and run the command again';
  const state = problems.some(({ code }) => code === 'apply-unlisted')
    ? `has everything in ${path}`
    : `matches ${path}`;
  return steps.length === 0 ? `nothing to change: the ring ${state}` : `the ring now ${state}`;
}
