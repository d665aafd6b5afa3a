/** Plans the booth.conf of all members. What the file does not describe must be the same everywhere, so that no edit is lost. */
import { fileText } from '../../base/file-text.ts';
import { problem, type Problem, warning } from '../../base/problem.ts';
import { secondsText } from '../../base/span.ts';
import { joinLines, type FileLine } from '../../ring/config/edit/text.ts';
import type { TicketConfig } from '../../ring/config/model.ts';
import { effectOf, type TuningFacts } from '../../ring/readiness/tuning.ts';
import type { Part, Difference } from '../model.ts';
import { partOf, differencesOf, mapValues, differenceAbout, withoutEmpty } from '../parts.ts';
import { settingsInLines } from '../site/local-settings.ts';
import type { HostSurvey } from '../tasks.ts';
import { layoutWarnings, locationParts, sitesTooOld, withWantedLocations } from './locations.ts';
import { type MatchedTicket, isSameTicket, matchTicket } from './match-ticket.ts';
import {
  configLines,
  located,
  holds,
  taskStep,
  labelOf,
  addDifferences,
  type PlanInput,
  type RingPlan,
  referenceConfigLines,
  type SurveyedMember,
  type PlanStep,
  surveyedCluster,
  sitesOf,
} from './plan.ts';
import {
  parseStanza,
  withStanzas,
  ticketPart,
  stanzasIn,
  withInherited,
  type Stanza,
  globalsIn,
} from './ticket-stanzas.ts';
import { tiedAt } from './transfers.ts';

interface WantedStanza extends MatchedTicket {
  readonly remark: string | null;
}

/** Returns the new text. */
export function planConfig(input: PlanInput, plan: RingPlan): string {
  const lines = referenceConfigLines(input);
  const { stanzas } = stanzasIn(lines);
  const wanted = wantedStanzas(input, plan);
  const changed = [...wanted].filter(([name, ticket]) => !matches(stanzas.get(name), ticket));
  const config = fileText(
    changed.length === 0
      ? joinLines(lines)
      : withStanzas(lines, new Map(changed.map(([name, { options }]) => [name, options]))),
  );
  const text = fileText(joinLines(withWantedLocations(input, configLines({ config }))));
  plan.problems.push(...layoutWarnings(input.file), ...sitesTooOld(input));
  for (const [name, ticket] of changed)
    checkHeldTicket(input, { old: stanzas.get(name), ticket }, plan);
  const listed = input.members.filter(({ isNew }) => !isNew);
  const needs = listed.map((member) => compareMember(input, { member, wanted, text }, plan));
  const isActivated = needs.some(({ daemon }) => daemon);
  if (isActivated)
    plan.steps.push(
      ...activationSteps(input, { from: fileText(joinLines(lines)), to: text }, plan),
    );
  else plan.steps.push(...needs.flatMap(({ nodes }) => nodes));
  return text;
}

const matches = (stanza: Stanza | undefined, ticket: MatchedTicket): boolean =>
  stanza !== undefined && isSameTicket(stanza, ticket);

function wantedStanzas(input: PlanInput, plan: RingPlan): ReadonlyMap<string, WantedStanza> {
  const { stanzas, defaults } = stanzasIn(referenceConfigLines(input));
  const atSites = sitesOf(input).map(({ hosts }) => stanzasIn(configLines(hosts[0])).stanzas);
  return new Map(
    input.file.tickets.flatMap((ticket) => {
      const { name, line, failoverMs } = ticket;
      const stopMs = Math.max(
        0,
        ...sitesOf(input).map((site) => surveyedCluster(site)?.stopsMs[name] ?? 0),
      );
      const factsFor = (config: TicketConfig): TuningFacts => ({
        ...input.factsFor(config),
        stopMs,
      });
      const matched = matchTicket(ticket, {
        inherited: stanzas.get(name)?.inherited ?? defaults,
        present: atSites.flatMap((all) => all.get(name) ?? all.get(ticket.was ?? name) ?? []),
        factsFor,
      });
      if (!matched.ok) {
        plan.problems.push(...matched.error.map((found) => ({ ...found, where: { line } })));
        return [];
      }
      const effect = effectOf(matched.value.config, factsFor(matched.value.config));
      const remark =
        failoverMs === null
          ? null
          : `fails over within ${secondsText(effect.failoverMs, Math.ceil)}, allows ${secondsText(stopMs, Math.ceil)} for stopping, and survives a network outage of ${secondsText(effect.survivesMs, Math.floor)}`;
      return [[name, { ...matched.value, remark }] as const];
    }),
  );
}

function checkHeldTicket(
  input: PlanInput,
  { old, ticket: { config } }: { readonly old: Stanza | undefined; readonly ticket: MatchedTicket },
  plan: RingPlan,
): void {
  const holder = input.members.find((member) => holds(input, member, config.name));
  const before = old && parseStanza(old.name, withInherited(old)).config?.tickets[0];
  if (holder === undefined || before === undefined) return;
  if (before.mode !== config.mode)
    plan.problems.push(
      problem(
        'apply-conflict',
        `the mode of ${config.name} cannot change while ${holder.label} holds it; first stop its service: geo revoke ${config.name}`,
      ),
    );
  if (config.handler !== null && JSON.stringify(config.handler) !== JSON.stringify(before.handler))
    plan.interruptions.push({
      ...located(holder),
      what: `stop the service of ${config.name} if its new before-acquire-handler fails`,
    });
}

/** All of a booth.conf that has an effect. */
export function configParts(lines: readonly FileLine[]): readonly Part[] {
  const { site = '', arbitrator = '' } = mapValues(settingsInLines(lines), (value) =>
    value.split('\n').toSorted().join(', '),
  );
  return [
    partOf('file', 'booth.conf', withoutEmpty({ ...globalsIn(lines), site, arbitrator })),
    ...locationParts(lines),
    ...[...stanzasIn(lines).stanzas.values()].map((stanza) =>
      ticketPart(stanza.name, withInherited(stanza)),
    ),
  ];
}

interface Comparison {
  readonly member: SurveyedMember;
  readonly wanted: ReadonlyMap<string, WantedStanza>;
  readonly text: string;
}

function compareMember(
  input: PlanInput,
  { member, wanted, text }: Comparison,
  plan: RingPlan,
): { readonly daemon: boolean; readonly nodes: readonly PlanStep[] } {
  const target = configParts(configLines({ config: text }));
  const described = new Set(input.file.tickets.map(({ name }) => name));
  const renamed = new Set(input.file.tickets.map(({ was }) => was));
  const own = stanzasIn(referenceConfigLines(input)).stanzas;
  const outdated = member.hosts.filter((host) => {
    const lines = configLines(host);
    const { stanzas } = stanzasIn(lines);
    const differences = differencesOf(configParts(lines), target).flatMap((one) => {
      const ticket = wanted.get(one.ticket ?? '');
      if (ticket === undefined) return one;
      return matches(stanzas.get(one.name), ticket)
        ? []
        : { ...one, ...(ticket.remark === null ? {} : { remark: ticket.remark }) };
    });
    const isDaemon = host === member.hosts[0];
    const isExpected = ({ ticket, state }: Difference): boolean =>
      ticket !== null &&
      (described.has(ticket) ||
        (state !== 'changed' && renamed.has(ticket)) ||
        (state !== 'changed' &&
          input.prunes &&
          (stanzas.get(ticket) ?? own.get(ticket))?.isOwn === true));
    const unexpected = isDaemon
      ? differences.filter((one) => one.kind !== 'location' && !isExpected(one))
      : [];
    plan.problems.push(...conflictsIn(unexpected, input, member));
    if (isDaemon && !member.usesItsFile)
      differences.push({
        ...differenceAbout(partOf('file', 'booth.conf', {}), 'changed'),
        remark: 'the daemon has not loaded it',
      });
    addDifferences(plan, located(member, host), differences);
    return differences.length > 0;
  });
  return {
    daemon: outdated.some((host) => host === member.hosts[0]),
    nodes: outdated.map((host) => copyStep(member, host, text)),
  };
}

/** A member that has missed a change catches up, unless that would leave resources without their ticket. */
function conflictsIn(
  unexpected: readonly Difference[],
  input: PlanInput,
  member: SurveyedMember,
): readonly Problem[] {
  if (!member.hasOlderConfig) return unexpected.length === 0 ? [] : [editedByHand(input, member)];
  return unexpected.flatMap(({ ticket, state }) =>
    state === 'removed' && ticket !== null && tiedAt(member, ticket).length > 0
      ? problem(
          'apply-conflict',
          `${member.label} has missed the removal of ticket ${ticket}, and still has its resources; add --prune`,
        )
      : [],
  );
}

const editedByHand = (input: PlanInput, { label }: SurveyedMember): Problem =>
  problem(
    'apply-conflict',
    `booth.conf differs between ${label} and ${labelOf(input, input.reference)} in lines that the ring file does not describe; on the host with the correct booth.conf, first run: geo booth sync --activate`,
  );

const copyStep = (member: SurveyedMember, host: HostSurvey, text: string): PlanStep =>
  taskStep('write booth.conf', member, { kind: 'config', text }, host);

export function activationSteps(
  { members, skipsOffline }: PlanInput,
  { from, to: text }: { readonly from: string; readonly to: string },
  plan: RingPlan,
): readonly PlanStep[] {
  for (const { access, label } of members) {
    if (access === 'silent' && !skipsOffline)
      plan.problems.push(
        problem(
          'apply-conflict',
          `booth.conf cannot change while ${label} does not answer; start its daemon, or add --skip-offline`,
        ),
      );
    if (access === 'untrusted')
      plan.problems.push(
        warning(
          'apply-waits',
          `${label} has not joined by invitation, so copy the new booth.conf there, and reload or restart its daemon`,
        ),
      );
  }
  return [
    {
      what: 'activate booth.conf at all members',
      member: null,
      action: { kind: 'activate', from, to: text },
    },
    ...members.flatMap((member) => [
      ...member.hosts.slice(1).map((host) => copyStep(member, host, text)),
      ...(member.missedNodes.length === 0
        ? []
        : [
            taskStep('copy booth.conf to the other nodes', member, {
              kind: 'sync-nodes',
              nodes: [...member.missedNodes],
            }),
          ]),
    ]),
  ];
}
