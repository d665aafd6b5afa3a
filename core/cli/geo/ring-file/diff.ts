/** Runs `geo diff [FILE]`. Like diff(1), it exits with 1 for differences and with 2 for errors. */
import { compareSites } from '../../../apply/ring/compare-sites.ts';
import type { RingPlan } from '../../../apply/ring/plan.ts';
import { hasErrors, problem, type Problem } from '../../../base/problem.ts';
import { type ExitCode, exitCode } from '../../../client/exit-code.ts';
import { errnoText } from '../../../host/errno.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { type Terminal, tellErrors, printJson } from '../../terminal/terminal.ts';
import { loadFile } from '../../../operations/apply/load-file.ts';
import { shownProblems, withoutSecretValues, planText } from './plan-text.ts';
import { surveyWithoutFile } from '../../../operations/apply/survey-ring.ts';
import { planApply } from '../../../operations/apply/plan-apply.ts';
import type { ApplyRequest } from '../../../operations/apply/request.ts';
import { surveyForFile } from '../../../operations/apply/survey-for-file.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { requestOf } from './request-of.ts';

/** `geo apply` refuses these, but to `geo diff` they are differences. */
const isRefusal = ({ code }: Problem): boolean =>
  code === 'apply-conflict' || code.endsWith('-data-in-the-way');

export async function diffRing(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [path, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one file');
  // Interruptions are shown, and need no consent.
  const request = { ...(await requestOf(call, contextOf(call, terminal))), isForced: true };
  const plan = await (
    path === undefined ? betweenSites(request) : againstFile(path, request)
  ).catch((thrown: unknown) => failedPlan([problem('apply-failed', errnoText(thrown))]));
  const isDifferent = plan.differences.length > 0 || plan.problems.some(isRefusal);
  const findings = plan.problems.map((one): Problem =>
    isRefusal(one) ? { ...one, severity: 'warning' } : one,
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

type Comparison = Pick<RingPlan, 'differences' | 'interruptions' | 'problems'>;

const failedPlan = (problems: readonly Problem[]): Comparison => ({
  differences: [],
  interruptions: [],
  problems: [...problems],
});

async function betweenSites(request: ApplyRequest): Promise<Comparison> {
  const found = await surveyWithoutFile(request);
  const plan = failedPlan(shownProblems(found.ok ? found.value.problems : found.error, null));
  return found.ok ? { ...plan, differences: [...compareSites(found.value.survey)] } : plan;
}

async function againstFile(path: string, request: ApplyRequest): Promise<Comparison> {
  const file = await loadFile(path, request.context.kinds, request);
  if (!file.ok) return failedPlan(file.error);
  const { signal } = new AbortController();
  const surveyed = await surveyForFile(request, file.value, { checksTrust: true, signal });
  const plan = surveyed.ok ? planApply(surveyed.value.found) : failedPlan(surveyed.error);
  return { ...plan, problems: [...shownProblems(plan.problems, file.value)] };
}
