/** Plans everything that makes a ring match its file, in the order in which it has to happen. */
import { warning } from '../../base/problem.ts';
import type { WithKinds } from '../data-kind.ts';
import { differenceAbout, partOf, differencesOf } from '../parts.ts';
import type { HostSurvey } from '../tasks.ts';
import { checkTransfers } from './check-transfers.ts';
import { settingParts } from './compare-sites.ts';
import { planClusters } from './plan-clusters.ts';
import { planConfig } from './plan-config.ts';
import { planMembers } from './plan-members.ts';
import { planFirstGrant, planRemovedTickets, planSuccessors } from './plan-tickets.ts';
import {
  emptyPlan,
  located,
  holds,
  referenceConfigLines,
  taskStep,
  addDifferences,
  type PlanInput,
  type PlanStep,
  type RingPlan,
  type SurveyedMember,
} from './plan.ts';
import { checkSkippedSites } from './skipped-sites.ts';
import { stanzasIn } from './ticket-stanzas.ts';
import { findTransfers } from './transfers.ts';
import { addUnlisted, mistypedIgnores } from './unlisted.ts';

export function planRing(input: WithKinds & PlanInput): RingPlan {
  const plan = emptyPlan();
  planMembers(input, plan);
  const text = planConfig(input, plan);
  const standbysFirst = input.members.toSorted(
    (a, b) => Number(holds(input, a, null)) - Number(holds(input, b, null)),
  );
  for (const member of standbysFirst) planSettings(input, member, plan);
  const granted = input.kinds.flatMap((kind) => kind.plan(input, plan));
  checkSkippedSites(input, plan);
  const configured = new Set(stanzasIn(referenceConfigLines(input)).stanzas.keys());
  const transfers = findTransfers(input, configured);
  plan.problems.push(...checkTransfers(input, transfers));
  const placed = new Set([...granted, ...planSuccessors(input, transfers, plan)]);
  const needsAnotherRound = planClusters(input, transfers, plan);
  // Once booth.conf has a ticket again that it had before, the members remember its last revoke. So grants belong to this round.
  for (const ticket of input.file.tickets.filter(({ name }) => !placed.has(name)))
    planFirstGrant(input, ticket, transfers, plan);
  if (needsAnotherRound)
    plan.steps.push(
      ...plan.steps.splice(-1).map((last): PlanStep => ({ ...last, endsRound: true })),
    );
  planRemovedTickets(input, text, transfers, plan);
  addUnlisted(input, plan);
  plan.problems.push(...mistypedIgnores(input, plan));
  return plan;
}

function planSettings(input: PlanInput, member: SurveyedMember, plan: RingPlan): void {
  const { label, hosts, wanted } = member;
  const usualName = hosts[0]?.memberName === null ? member.reportedName : null;
  // The daemon comes last, because Pacemaker may restart it on another node.
  for (const host of hosts.toReversed()) {
    const { settings, settingChanges: changes, activation } = host;
    const present = host.memberName ?? usualName;
    const isNamed = input.file.members.some((one) => one.label === label && one.written !== label);
    const name = isNamed && label !== present ? label : null;
    const differences = [
      ...(name === null
        ? []
        : [
            {
              ...differenceAbout(partOf('name', name, {}), 'changed'),
              remark: `was ${present ?? 'not set'}`,
            },
          ]),
      ...differencesOf(settingParts(settings), settingParts({ ...settings, ...changes })),
    ];
    if (activation === 'restart' || (activation === 'reload' && differences.length === 0))
      differences.push({
        ...differenceAbout(partOf('daemon', 'of the ring', {}), 'changed'),
        remark: `needs a ${activation} for its settings, during which services keep running`,
      });
    if (differences.length === 0) continue;
    addDifferences(plan, located(member, host), differences);
    const step = taskStep('change the settings', member, { kind: 'settings', wanted, name }, host);
    plan.steps.push({
      ...step,
      action: { ...step.action, restartsDaemon: activation === 'restart' },
    });
    checkSettings(input, member, host, plan);
  }
}

function checkSettings(
  { members, holders }: PlanInput,
  member: SurveyedMember,
  { activation, settingChanges: changes }: HostSurvey,
  plan: RingPlan,
): void {
  const silent = members.find(({ access }) => access === 'silent');
  if (activation === 'restart' && silent !== undefined && holders.size > 0)
    plan.interruptions.push({
      ...located(member),
      what: `restart the daemon while ${silent.label} does not vote`,
    });
  if (member.missedNodes.length > 0 && Object.keys(changes).length > 0)
    plan.problems.push(
      warning(
        'apply-waits',
        `${member.missedNodes.join(' and ')} of ${member.label} cannot get the new settings now; apply the file again when "geo host serve" answers there`,
      ),
    );
}
