/** Compares the sites with each other. */
import { isDefaultValue } from '../../cluster/cib/cluster-property.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import { type Texts, type Part, kindFor } from '../model.ts';
import {
  keyOfPart,
  clusterParts,
  dataSettingParts,
  valueParts,
  withoutEmpty,
  mapValues,
  differencesOf,
  filterValues,
} from '../parts.ts';
import { withoutOverrides } from '../site-overrides.ts';
import type { HostSurvey, DataSurvey } from '../tasks.ts';
import { configParts } from './plan-config.ts';
import { witnessParts } from './plan-members.ts';
import {
  type SurveyedMember,
  type RingSurvey,
  type PlannedDifference,
  surveyedCluster,
  sitesOf,
  configLines,
  located,
  dataAt,
} from './plan.ts';

export const settingParts = (settings: Texts): readonly Part[] =>
  valueParts(
    'setting',
    mapValues(withoutEmpty(settings), (value) => value.replaceAll('\n', '; ')),
    ['webhook'],
  );

function allClusterParts({ kinds }: RingSurvey, site: SurveyedMember): readonly Part[] {
  const cluster = surveyedCluster(site)?.found;
  return cluster === undefined ? [] : [...clusterParts(cluster, kinds), ...cluster.others];
}

const HALTING: readonly string[] = ['maintenance-mode', 'stop-all-resources'];

/** The tickets, what is tied to them, and the settings of the ring. */
export const serviceParts = (survey: RingSurvey, site: SurveyedMember): readonly Part[] => [
  ...[...configParts(configLines(site.hosts[0])), ...allClusterParts(survey, site)].filter(
    ({ ticket }) => ticket !== null,
  ),
  ...settingParts(site.hosts[0]?.settings ?? {}),
  ...valueParts(
    'property',
    filterValues(
      surveyedCluster(site)?.found.properties ?? {},
      (value, name) => HALTING.includes(name) && parseBoolean(value) === true,
    ),
  ),
];

const traitsOf = (site: SurveyedMember): readonly Part[] =>
  surveyedCluster(site)?.found.traits ?? [];

export const knownData = ({ hosts }: SurveyedMember): readonly DataSurvey[] =>
  hosts.flatMap(({ servers }) => servers.filter(({ isKnown }) => isKnown));

/** Properties, defaults, settings of the data, and resources without a ticket. Fence devices and the like always belong to one site. */
const surroundingParts = (survey: RingSurvey, site: SurveyedMember): readonly Part[] => [
  ...allClusterParts(survey, site).filter(
    ({ ticket, kind, name, facts: { value = '' } }) =>
      ticket === null &&
      (kind === 'property'
        ? !isDefaultValue(name, value)
        : ['defaults', 'resource'].includes(kind)),
  ),
  ...knownData(site).flatMap(({ ticket, settings, ...data }) => {
    const kind = kindFor(survey.kinds, data);
    return kind === undefined
      ? []
      : dataSettingParts(kind, ticket, settings, dataAt(site, ticket)?.secrets);
  }),
  ...traitsOf(site),
];

/** An embedded cluster needs other properties than Pacemaker, and a site without the data has no settings for it. */
function isComparable(
  part: Part,
  [site, other]: readonly [SurveyedMember, SurveyedMember],
): boolean {
  const { kind, name, ticket } = part;
  if (ticket !== null) return knownData(other).some((data) => data.ticket === ticket);
  if (traitsOf(site).includes(part) && !traitsOf(other).some((one) => one.name === name))
    return false;
  return (
    kind === 'resource' ||
    surveyedCluster(site)?.found.isPacemaker === surveyedCluster(other)?.found.isPacemaker
  );
}

/** The surrounding parts of a site that are missing or different at another site. */
export function unequalParts(survey: RingSurvey, site: SurveyedMember): readonly Part[] {
  const own = surroundingParts(survey, site);
  const keys = new Set(
    sitesOf(survey).flatMap((other) =>
      differencesOf(
        surroundingParts(survey, other),
        own.filter((part) => isComparable(part, [site, other])),
      )
        .filter(({ state }) => state !== 'removed')
        .map(keyOfPart),
    ),
  );
  return own.filter((part) => keys.has(keyOfPart(part)));
}

const hostParts = (host: HostSurvey | undefined): readonly Part[] => [
  ...configParts(configLines(host)),
  ...settingParts(host?.settings ?? {}),
  ...witnessParts(host?.witness ?? null),
];

/** Each member is compared with the first site, and each further node with the node of its daemon. */
export function compareSites(survey: RingSurvey): readonly PlannedDifference[] {
  const [first] = sitesOf(survey);
  if (first === undefined) return [];
  const partsOf = (site: SurveyedMember, other: SurveyedMember): readonly Part[] => [
    ...hostParts(site.hosts[0]),
    ...allClusterParts(survey, site).filter(({ ticket }) => ticket !== null),
    ...surroundingParts(survey, site).filter((part) => isComparable(part, [site, other])),
  ];
  return survey.members.flatMap((member) =>
    member.hosts.flatMap((host, index) => {
      const [base, own] =
        index > 0
          ? [hostParts(member.hosts[0]), hostParts(host)]
          : member.role === 'site'
            ? [partsOf(first, member), partsOf(member, first)]
            : [configParts(configLines(first.hosts[0])), configParts(configLines(host))];
      const place = `${located(member, host).place}, compared with ${index > 0 ? `node ${member.hosts[0]?.node ?? ''}` : first.label}`;
      const clusters = [first, member].flatMap((one) => surveyedCluster(one)?.found ?? []);
      return withoutOverrides(differencesOf(base, own), clusters).map((one) => ({
        ...one,
        member: member.address,
        place,
      }));
    }),
  );
}
