/** Runs `geo diff [FILE]`. Like diff(1), it exits with 1 for differences and with 2 for errors. */
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import { compareSites } from '../../../apply/ring/compare-sites.ts';
import type { RingPlan } from '../../../apply/ring/plan.ts';
import { hasErrors, problem, type Problem } from '../../../base/problem.ts';
import { type ExitCode, exitCode } from '../../../client/exit-code.ts';
import { errnoText } from '../../../host/errno.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { type Terminal, tellErrors, printJson } from '../../terminal/terminal.ts';
import { loadFile } from './load-file.ts';
import { planFor, failedPlan } from './make-plan.ts';
import { planNewRing, hasNoRing } from './new-ring.ts';
import { shownProblems, withoutSecretValues, planText } from './plan-text.ts';
import { reachMembers } from './reach-members.ts';
import { surveyWithoutFile } from './survey-ring.ts';

/** `geo apply` refuses these, but to `geo diff` they are differences. */
const REFUSALS: ReadonlySet<string> = new Set(['apply-conflict', 'postgres-data-in-the-way']);

export async function diffRing(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [path, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one file');
  const plan = await (path === undefined ? betweenSites(call) : againstFile(path, call)).catch(
    (thrown: unknown) => failedPlan([problem('apply-failed', errnoText(thrown))]),
  );
  const isDifferent =
    plan.differences.length > 0 || plan.problems.some(({ code }) => REFUSALS.has(code));
  const findings = plan.problems.map((one): Problem =>
    REFUSALS.has(one.code) ? { ...one, severity: 'warning' } : one,
  );
  if (call.format === 'json')
    printJson(terminal, {
      changes: withoutSecretValues(plan.differences),
      interruptions: plan.interruptions,
      findings,
    });
  else terminal.out(planText(plan));
  tellErrors(terminal, findings);
  if (hasErrors(findings)) return exitCode.trouble;
  return isDifferent ? exitCode.failure : exitCode.success;
}

async function betweenSites(call: Call): Promise<RingPlan> {
  const found = await surveyWithoutFile(call);
  const plan = failedPlan(shownProblems(found.ok ? found.value.problems : found.error, null));
  return found.ok ? { ...plan, differences: [...compareSites(found.value.survey)] } : plan;
}

async function againstFile(path: string, call: Call): Promise<RingPlan> {
  const file = await loadFile(path, call);
  if (!file.ok) return failedPlan(file.error);
  const plan = await previewOf(file.value, call);
  return { ...plan, problems: [...shownProblems(plan.problems, file.value)] };
}

export async function previewOf(file: WantedRing, call: Call): Promise<RingPlan> {
  if (hasNoRing(call)) return planNewRing(call, file);
  const reach = await reachMembers(call, file);
  return reach.ok ? planFor(reach.value, file) : failedPlan(reach.error);
}
