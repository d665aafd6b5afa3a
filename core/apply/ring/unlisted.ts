/** Finds what a ring has beyond its file. `geo apply` leaves it alone, and `geo diff` shows it. */
import { warning, type Problem } from '../../base/problem.ts';
import type { Part, WantedSite, Values } from '../model.ts';
import { dataResourceId, kindFor } from '../model.ts';
import { dataSettingParts, keyOfPart, partOf, differenceAbout } from '../parts.ts';
import { unequalParts, serviceParts } from './compare-sites.ts';
import {
  addDifferences,
  surveyedCluster,
  sitesOf,
  configLines,
  located,
  type PlanInput,
  type RingPlan,
  type SurveyedMember,
} from './plan.ts';
import { stanzasIn } from './ticket-stanzas.ts';
import { nameHint } from '../../base/spelling.ts';

export function addUnlisted(input: PlanInput, plan: RingPlan): void {
  const { ignored, tickets } = input.file;
  const described = new Set(tickets.map(({ name }) => name));
  const anywhere = new Set(
    sitesOf(input).flatMap(({ wanted }) => wanted.resources.map(({ name }) => name)),
  );
  const planned = new Set(plan.differences.map((one) => `${one.member} ${keyOfPart(one)}`));
  for (const site of sitesOf(input)) {
    const wanted = wantedKeys(input, site.wanted);
    const isUnlisted = (part: Part): boolean =>
      !wanted.has(keyOfPart(part)) &&
      !planned.has(`${site.address} ${keyOfPart(part)}`) &&
      !ignored.includes(ignoredName(input, part)) &&
      (part.ticket === null || described.has(part.ticket) || !ignored.includes(part.ticket));
    const unequal = unequalParts(input, site).filter(isUnlisted);
    const own = ownKeys(site);
    const isLocal = ({ kind, name }: Part): boolean => kind === 'resource' && !anywhere.has(name);
    const listed = [...serviceParts(input, site).filter(isUnlisted), ...surplusOrders(site)];
    const found = [
      ...listed,
      ...unequal.filter(
        (part) => !isLocal(part) && listed.every((one) => keyOfPart(one) !== keyOfPart(part)),
      ),
    ];
    addDifferences(
      plan,
      located(site),
      found.map((part) => ({
        ...differenceAbout(part, 'unlisted'),
        remark: own.has(keyOfPart(part))
          ? 'no longer in the file; --prune removes it'
          : remarkOn(input, part, unequal.includes(part)),
      })),
    );
    for (const { name } of unequal.filter(isLocal))
      plan.problems.push(
        warning(
          'apply-unlisted',
          `${site.label} has the resource ${name}, which is tied to no ticket of this ring; if that is right, add it to ignore`,
        ),
      );
  }
}

/** `ignore` may name what does not exist yet, so only a name that resembles something that it would have covered is reported. */
export function mistypedIgnores(input: PlanInput, { differences }: RingPlan): readonly Problem[] {
  const uncovered = differences.flatMap(({ state, name }) =>
    state === 'removed' || state === 'unlisted' ? name : [],
  );
  if (uncovered.length === 0) return [];
  const existing = new Set(
    sitesOf(input)
      .flatMap((site) => [
        ...serviceParts(input, site),
        ...unequalParts(input, site),
        ...(surveyedCluster(site)?.found.others ?? []),
      ])
      .map((part) => ignoredName(input, part)),
  );
  return input.file.ignored.flatMap((name) => {
    const hint = existing.has(name) ? '' : nameHint(name, uncovered);
    return hint === ''
      ? []
      : warning('apply-value', `ignore lists "${name}", which no site has${hint}`);
  });
}

/** Under `ignore`, data has the name of its resource. */
function ignoredName({ kinds }: PlanInput, part: Part): string {
  const kind = kinds.find(({ noun }) => noun === part.kind)?.name;
  return kind === undefined ? part.name : dataResourceId({ kind, ticket: part.name });
}

function remarkOn({ kinds }: PlanInput, part: Part, isUnequal: boolean): string {
  const kind = kinds.find(({ noun }) => noun === part.kind)?.name;
  const removal =
    kind === undefined ? 'remove it by hand' : `run at each site: geo ${kind} release ${part.name}`;
  return (
    part.facts['why'] ??
    (isUnequal
      ? 'not in the file, and differs between the sites; "geo diff" shows how'
      : `not in the file; add it there, list it under ignore, or ${removal}`)
  );
}

const namesIn = ({ values, kept }: Values): readonly string[] => [...Object.keys(values), ...kept];

const wantedKeys = (
  { kinds }: PlanInput,
  { tickets, resources, databases, properties, settings, renamedTickets = {} }: WantedSite,
): ReadonlySet<string> =>
  new Set([
    ...[...tickets, ...Object.values(renamedTickets)].map((name) => `ticket ${name}`),
    ...resources.flatMap(({ name, was = name }) => [`resource ${name}`, `resource ${was}`]),
    ...databases.flatMap(({ ticket, settings: own, ...data }) => {
      const kind = kindFor(kinds, data);
      const names = Object.fromEntries(namesIn(own).map((name) => [name.toLowerCase(), '']));
      return kind === undefined
        ? []
        : [`${kind.noun} ${ticket}`, ...dataSettingParts(kind, ticket, names).map(keyOfPart)];
    }),
    ...Object.keys(properties).map((name) => `property ${name}`),
    ...namesIn(settings).map((name) => `setting ${name}`),
  ]);

const ownKeys = (site: SurveyedMember): ReadonlySet<string> =>
  new Set([
    ...[...stanzasIn(configLines(site.hosts[0])).stanzas.values()].flatMap(({ name, isOwn }) =>
      isOwn ? `ticket ${name}` : [],
    ),
    ...(surveyedCluster(site)?.found.resources ?? []).flatMap(({ name, isOwn }) =>
      isOwn ? `resource ${name}` : [],
    ),
    ...(site.hosts[0]?.ownSettings ?? []).map((name) => `setting ${name}`),
  ]);

/** A hand-made group or constraint may order two resources that the file leaves independent. */
function surplusOrders(site: SurveyedMember): readonly Part[] {
  const { found, differences = [] } = surveyedCluster(site) ?? {};
  const afters = new Map(site.wanted.resources.map(({ name, after }) => [name, after]));
  return (differences.length === 0 ? (found?.resources ?? []) : []).flatMap(
    ({ name, ticket, after }) =>
      after
        .filter((first) => afters.has(first) && afters.get(name)?.includes(first) === false)
        .map((first) => partOf('order', `${name} after ${first}`, {}, ticket)),
  );
}
