/** Describes a running ring as a file, and lists what the file cannot express. */
import { parseAddress } from '../../base/address.ts';
import type { MemberRole } from '../../base/role.ts';
import type { WithKinds } from '../data-kind.ts';
import { dataResourceId, kindFor } from '../model.ts';
import { filterValues, mapValues, keyOfPart } from '../parts.ts';
import { unequalParts } from './compare-sites.ts';
import {
  withoutBlanks,
  leaveOut,
  type Exporting,
  hideSecrets,
  type Fields,
  withOverrides,
} from './export-fields.ts';
import { exportResources } from './export-resources.ts';
import { exportLocations } from './locations.ts';
import { storedWitness } from './plan-members.ts';
import {
  labelOf,
  referenceConfigLines,
  type SurveyedMember,
  type RingSurvey,
  surveyedCluster,
  sitesOf,
  skippedSitesOf,
  dataAt,
} from './plan.ts';
import { globalsIn, stanzasIn, withInherited, type Stanza } from './ticket-stanzas.ts';

export interface ExportedRing {
  readonly content: Fields;
  readonly omissions: readonly string[];
}

export function exportRing(
  survey: WithKinds & RingSurvey,
  isSecret: Exporting['isSecret'],
): ExportedRing {
  const scene: Exporting = { survey, isSecret, ignored: new Set(), omissions: new Set() };
  const lines = referenceConfigLines(survey);
  const { stanzas } = stanzasIn(lines);
  const membersOf = (role: MemberRole): Fields =>
    Object.fromEntries(
      survey.members
        .filter((one) => one.role === role)
        .map(({ label, written }) => [label, written]),
    );
  omitOthers(scene);
  for (const { label } of skippedSitesOf(survey))
    scene.omissions.add(`what differs at ${label}, which does not answer`);
  for (const key of Object.keys(globalsIn(lines)).filter(
    (one) => !['authfile', 'enable-authfile', 'transport'].includes(one),
  ))
    scene.omissions.add(`${key} in booth.conf`);
  const content = withoutBlanks({
    sites: membersOf('site'),
    arbitrators: membersOf('arbitrator'),
    witness: witnessOf(scene),
    locations: exportLocations(survey, lines),
    tickets: Object.fromEntries(
      [...stanzas].map(([name, stanza]) => [name, ticketOf(stanza, scene, survey)]),
    ),
    ...withOverrides(sitesOf(survey).map((site) => [site.label, siteFields(site, stanzas, scene)])),
    ignore: [...scene.ignored],
  });
  return { content, omissions: [...scene.omissions] };
}

function omitOthers({ survey, ignored, omissions }: Exporting): void {
  for (const site of sitesOf(survey)) {
    const others = surveyedCluster(site)?.found.others ?? [];
    const unequal = unequalParts(survey, site).filter(({ kind }) => kind !== 'property');
    for (const { name } of [...others.filter(({ ticket }) => ticket !== null), ...unequal])
      ignored.add(name);
    for (const part of [...others, ...unequal])
      omissions.add(
        `the ${keyOfPart(part)} at ${site.label}${part.facts['why'] === undefined ? '' : `, because ${part.facts['why']}`}`,
      );
  }
}

function witnessOf({ survey, omissions }: Exporting): Fields {
  if (survey.witness === null) return {};
  const { url = 'https://HOST/BUCKET/KEY', region } = storedWitness(survey) ?? {};
  omissions.add('the credentials of the witness; a new ring needs "credentials: FILE"');
  return withoutBlanks({ url, region });
}

const oneOrList = (values: readonly string[]): string | readonly string[] | undefined =>
  values.length > 1 ? values : values[0];

function ticketOf(stanza: Stanza, scene: Exporting, known: WithKinds): Fields {
  const options = withInherited(stanza);
  const holder = scene.survey.holders.get(stanza.name);
  const data = dataOf(stanza.name, scene, known);
  return withoutBlanks({
    ...Object.fromEntries(options),
    'attr-prereq': oneOrList(
      options.flatMap(([key, value]) => (key === 'attr-prereq' ? value : [])),
    ),
    'start-at': holder === undefined ? undefined : labelOf(scene.survey, holder),
    ...data,
    resources: exportResources(
      stanza.name,
      Object.keys(data).map((kind) => dataResourceId({ kind, ticket: stanza.name })),
      scene,
    ),
  });
}

/** By the name of the kind. */
function dataOf(ticket: string, scene: Exporting, { kinds }: WithKinds): Fields {
  const found = sitesOf(scene.survey).map((site) => dataAt(site, ticket));
  const data = found.find((one) => one !== undefined);
  if (data === undefined) return {};
  const kind = kindFor(kinds, data);
  if (kind !== undefined && found.every((one) => one && kindFor(kinds, one) === kind))
    return { [kind.name]: kind.export(ticket, scene) };
  const why = kind === undefined ? 'it needs a newer release' : 'not all sites have it';
  leaveOut(dataResourceId(data), why, scene);
  return {};
}

function siteFields(
  site: SurveyedMember,
  tickets: ReadonlyMap<string, Stanza>,
  scene: Exporting,
): Fields {
  const { properties = {}, isPacemaker = false } = surveyedCluster(site)?.found ?? {};
  const labels = new Map(scene.survey.members.map(({ address, label }) => [address, label]));
  const settings = mapValues(
    hideSecrets(
      site.hosts[0]?.settings ?? {},
      { owner: 'the settings', secrets: ['webhook'] },
      { ...scene, isSecret: () => false },
    ),
    (value, key) => {
      if (typeof value !== 'string') return value;
      if (!['prefer', 'failover-sites', 'drill'].includes(key)) return oneOrList(value.split('\n'));
      const lines = value.split('\n').map((line) => line.split(' '));
      const isStray = lines.some(
        ([ticket = '', ...words]) =>
          !tickets.has(ticket) ||
          words.some((word) => parseAddress(word) !== null && !labels.has(word)),
      );
      return isStray
        ? void leaveOut(key, 'it names an unknown ticket or site', scene)
        : oneOrList(lines.map((words) => words.map((word) => labels.get(word) ?? word).join(' ')));
    },
  );
  // Every embedded cluster begins without fencing, and that must not be copied to a Pacemaker site.
  const isUsual = (name: string, value: string): boolean =>
    !isPacemaker &&
    name === 'stonith-enabled' &&
    value === 'false' &&
    unequalParts(scene.survey, site).every((part) => part.name !== name);
  return {
    settings: withoutBlanks(settings),
    properties: filterValues(properties, (value, name) => !isUsual(name, value)),
  };
}
