/** The operation of `geo apply`. It surveys the ring, carries out the plan, and surveys again, until nothing is left to do. */
import { routes } from '../../api/routes.ts';
import { hasErrors, ok, type Problem } from '../../base/problem.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import { memberAt } from '../context.ts';
import type { Operation } from '../runner.ts';
import type { LoadedFile } from './load-file.ts';
import { observeServices, type ServiceState } from './observe-services.ts';
import { confirmConfig, performStep, type ApplyAction, type Round } from './perform-step.ts';
import { planApply, type ApplyPlan, type ApplySurvey } from './plan-apply.ts';
import type { Reach } from './reach-members.ts';
import type { ApplyRequest } from './request.ts';
import { surveyForFile } from './survey-for-file.ts';

export interface ApplyOperation extends Operation<ApplySurvey, ApplyAction, ApplyPlan> {
  /** What the last survey has found. */
  readonly reach: () => Reach | null;
  /** The state of the services, also after a step has failed. Empty if the ring does not run. */
  readonly services: () => Promise<readonly ServiceState[]>;
}

/** These steps come after the activation of booth.conf, which the members must not revert under them. */
const reliesOnConfig = (action: ApplyAction): boolean =>
  action.kind === 'grant' ||
  (action.kind === 'task' && ['change', 'configure', 'database'].includes(action.task.kind));

export function applyOperation(request: ApplyRequest, file: LoadedFile): ApplyOperation {
  const { context } = request;
  const grants = new Map<string, string>();
  let round: Round = { context, file, reach: null, reference: null };
  let before: ReportsDocument | null = null;
  let services: readonly ServiceState[] | null = null;
  // An exchange of tokens that fails is not repeated, so that the member can get an invitation instead.
  let checksTrust = true;
  let isConfirmed = false;
  const observe = async (
    changed: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<readonly Problem[]> => {
    if (round.reach === null || round.reference === null) return [];
    const self = memberAt(context, round.reach.self.address.text);
    const isMemberDown = round.reach.members.some(({ access }) => access === 'silent');
    const seen = await observeServices(
      self,
      { file, changed, before, grants, isMemberDown },
      signal,
    );
    services = seen.states;
    return seen.problems;
  };
  return {
    name: 'apply',
    converges: true,
    file: { name: file.path, digest: file.digest },
    reach: () => round.reach,
    services: async () => {
      if (services === null) await observe(new Set(), new AbortController().signal);
      return services ?? [];
    },
    survey: async (signal) => {
      const surveyed = await surveyForFile(request, file, { checksTrust, signal });
      if (!surveyed.ok) return surveyed;
      const { found, reach } = surveyed.value;
      const reference = found.stage === 'running' ? found.input.reference : null;
      round = { context, file, reach, reference };
      if (before !== null || reach === null || reference === null) return ok(found);
      const reports = await memberAt(context, reach.self.address.text).request(routes.reports, {});
      before = reports.ok ? reports.value : null;
      return ok(found);
    },
    plan: planApply,
    perform: async (action, signal) => {
      if (!isConfirmed && reliesOnConfig(action)) {
        const unconfirmed = await confirmConfig(round);
        if (hasErrors(unconfirmed)) return unconfirmed;
        isConfirmed = true;
      }
      if (action.kind === 'grant') grants.set(action.ticket, action.site);
      if (
        action.kind === 'trust' ||
        (action.kind === 'task' && action.task.kind === 'complete-trust')
      )
        checksTrust = false;
      return performStep(round, action, signal);
    },
    verify: async (plans, signal) => {
      if (round.reach === null || round.reference === null) return [];
      const unconfirmed = await confirmConfig(round);
      const changed = new Set(plans.flatMap(({ tickets = [] }) => tickets));
      context.waitFor('the services', null);
      return [...unconfirmed, ...(await observe(changed, signal))];
    },
  };
}
