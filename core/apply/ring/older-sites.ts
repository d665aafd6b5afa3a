/**
 * Changes a site that runs release 0.6.0, which removes and creates resources in separate steps. In between, it would start
 * what came after a removed resource. Those resources are therefore disabled first, and the last step enables them again.
 */
import { withFollowers } from '../site/start-order.ts';
import { surveyedCluster, taskStep, type PlanStep, type SurveyedMember } from './plan.ts';
import { resourcesAt } from './transfers.ts';

export function stepsForOlderSite(
  site: SurveyedMember,
  scope: readonly (string | null)[],
  isForced: boolean,
): readonly PlanStep[] {
  const own = (surveyedCluster(site)?.differences ?? []).filter(({ ticket }) =>
    scope.includes(ticket),
  );
  const removed = own.flatMap(({ kind, name, state }) =>
    kind === 'resource' && state === 'removed' ? name : [],
  );
  const followers = withFollowers(resourcesAt(site), removed);
  const disabled = site.wanted.resources.flatMap(({ name }) => (followers.has(name) ? name : []));
  const task = { wanted: site.wanted, scope: [...scope], isForced };
  const words = ['resource', 'disable', ...disabled, '--wait'];
  return [
    ...(disabled.length === 0
      ? []
      : [taskStep(`stop ${disabled.join(', ')}`, site, { kind: 'command', words })]),
    ...(removed.length === 0
      ? []
      : [taskStep(`remove ${removed.join(', ')}`, site, { kind: 'prune', ...task })]),
    ...(own.length === removed.length && disabled.length === 0
      ? []
      : [taskStep('configure the resources', site, { kind: 'configure', ...task })]),
  ];
}
