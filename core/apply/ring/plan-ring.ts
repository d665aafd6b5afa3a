/** Plans everything that makes a ring match its file, in the order in which it has to happen. */
import { fileText } from '../../base/file-text.ts';
import { problem, warning } from '../../base/problem.ts';
import type { WantedTicket } from '../file/wanted-ring.ts';
import { differenceAbout, partOf, differencesOf } from '../parts.ts';
import { prunedResources } from '../site/match-cluster.ts';
import type { HostSurvey } from '../tasks.ts';
import { settingParts } from './compare-sites.ts';
import { activationSteps, planConfig } from './plan-config.ts';
import { planDatabases } from './plan-databases.ts';
import { planMembers } from './plan-members.ts';
import {
  emptyPlan,
  type PlanStep,
  surveyedCluster,
  sitesOf,
  configLines,
  located,
  holds,
  taskStep,
  addDifferences,
  type PlanScene,
  type RingPlan,
  type SurveyedMember,
} from './plan.ts';
import { ticketPart, stanzasIn, withStanzas } from './ticket-stanzas.ts';
import { addUnlisted } from './unlisted.ts';

export function planRing(scene: PlanScene): RingPlan {
  const plan = emptyPlan();
  planMembers(scene, plan);
  const text = planConfig(scene, plan);
  const standbysFirst = scene.members.toSorted(
    (a, b) => Number(holds(scene, a, null)) - Number(holds(scene, b, null)),
  );
  for (const member of standbysFirst) planSettings(scene, member, plan);
  const databases = planDatabases(scene, plan);
  planClusters(scene, plan);
  for (const ticket of scene.file.tickets.filter(({ name }) => !databases.includes(name)))
    planGrant(scene, ticket, plan);
  planPrunedTickets(scene, text, plan);
  addUnlisted(scene, plan);
  return plan;
}

function planSettings(scene: PlanScene, member: SurveyedMember, plan: RingPlan): void {
  const { label, hosts, wanted } = member;
  const usualName = hosts[0]?.memberName === null ? member.reportedName : null;
  // The daemon comes last, because Pacemaker may restart it on another node.
  for (const host of hosts.toReversed()) {
    const { settings, settingChanges: changes, activation } = host;
    const present = host.memberName ?? usualName;
    const isNamed = scene.file.members.some((one) => one.label === label && one.written !== label);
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
    checkSettings(scene, member, host, plan);
  }
}

function checkSettings(
  { members, holders }: PlanScene,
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

/** Everything is removed before anything is created, so that a service that gets another name or ticket never runs twice. */
function planClusters(scene: PlanScene, plan: RingPlan): void {
  for (const site of sitesOf(scene)) {
    const { differences = [], interruptions = [] } = surveyedCluster(site) ?? {};
    addDifferences(plan, located(site), differences);
    plan.interruptions.push(
      ...[...interruptions, ...outsideStops(scene, site)].map((what) => ({
        ...located(site),
        what,
      })),
    );
  }
  for (const kind of ['prune', 'configure'] as const)
    for (const isHeld of [false, true])
      plan.steps.push(...sitesOf(scene).flatMap((site) => clusterStep(scene, site, kind, isHeld)));
}

/** A site without the ticket stops a service that it finds running. That needs no consent if it is a second copy of the holder's. */
function outsideStops(scene: PlanScene, site: SurveyedMember): readonly string[] {
  const running = new Set(surveyedCluster(site)?.runningOutside);
  return site.wanted.resources
    .filter(({ name }) => running.has(name))
    .flatMap(({ name, ticket }) => {
      const holder = scene.members.find((member) => holds(scene, member, ticket));
      const isCopy =
        holder && surveyedCluster(holder)?.found.resources.some((one) => one.name === name);
      return holder === site || isCopy === true ? [] : `stop ${name} (started outside the cluster)`;
    });
}

function clusterStep(
  scene: PlanScene,
  site: SurveyedMember,
  kind: 'prune' | 'configure',
  isHeld: boolean,
): readonly PlanStep[] {
  const own = (surveyedCluster(site)?.differences ?? []).filter(
    (one) =>
      (one.kind === 'resource' && one.state === 'removed') === (kind === 'prune') &&
      holds(scene, site, one.ticket) === isHeld,
  );
  const scope = [...new Set(own.map(({ ticket }) => ticket))];
  const names =
    own.length > NAMES_MAX ? `${own.length} resources` : own.map(({ name }) => name).join(', ');
  return own.length === 0
    ? []
    : [
        taskStep(`${kind === 'prune' ? 'remove' : 'configure'} ${names}`, site, {
          kind,
          wanted: site.wanted,
          scope,
          isForced: scene.isForced,
        }),
      ];
}

const NAMES_MAX = 5;

function planGrant(scene: PlanScene, { name, startAt }: WantedTicket, plan: RingPlan): void {
  const site = scene.members.find(({ address }) => address === startAt);
  if (site === undefined || scene.granted.has(name)) return;
  addDifferences(plan, located(site), [
    differenceAbout(partOf('grant', name, {}, name), 'created'),
  ]);
  plan.steps.push({
    what: `grant ${name} to ${site.label}`,
    action: { kind: 'command', words: ['booth', 'ticket', 'grant', name, site.address, '-w'] },
  });
}

function planPrunedTickets(scene: PlanScene, text: string, plan: RingPlan): void {
  const lines = configLines({ config: text });
  const kept = new Set([...scene.file.tickets.map(({ name }) => name), ...scene.file.ignored]);
  const names = [...stanzasIn(lines).stanzas.values()].flatMap(({ name, isOwn }) =>
    scene.prunes && isOwn && !kept.has(name) ? name : [],
  );
  if (names.length === 0) return;
  for (const name of names) {
    for (const member of scene.members) {
      addDifferences(plan, located(member), differencesOf([ticketPart(name, [])], []));
      // Scripts and load balancers may follow a ticket that has no resources.
      if (holds(scene, member, name))
        plan.interruptions.push({ ...located(member), what: `revoke ${name}` });
      const left = leftOf(name, member);
      if (left.length > 0)
        plan.problems.push(
          problem(
            'apply-conflict',
            `cannot remove ticket ${name}, because ${member.label} still has ${left.join(', ')}; first use "geo resource delete" or "geo postgres release" there`,
          ),
        );
    }
    if (scene.holders.has(name))
      plan.steps.push({
        what: `revoke ${name}`,
        action: { kind: 'command', words: ['booth', 'ticket', 'revoke', name, '-w'] },
      });
  }
  plan.steps.push(
    ...activationSteps(
      scene,
      fileText(withStanzas(lines, new Map(names.map((name) => [name, null])))),
      plan,
    ),
  );
  for (const site of sitesOf(scene).filter((one) => surveyedCluster(one) !== null))
    plan.steps.push(
      taskStep('delete the state of removed tickets', site, {
        kind: 'command',
        words: ['booth', 'ticket', 'cleanup'],
      }),
    );
}

/** What is tied to the ticket, and is not removed with it. */
function leftOf(ticket: string, member: SurveyedMember): readonly string[] {
  const cluster = surveyedCluster(member)?.found;
  if (cluster === undefined) return [];
  const pruned = new Set(prunedResources(cluster, member.wanted).map(({ name }) => name));
  return (new Map(Object.entries(cluster.tied)).get(ticket) ?? []).filter(
    (name) => !pruned.has(name),
  );
}
