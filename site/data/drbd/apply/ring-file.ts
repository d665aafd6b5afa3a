/** The key `drbd` of a ticket in the ring file: how it is read, planned and exported. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import type { RingFileKind } from '../../../../core/apply/data-kind.ts';
import { closed } from '../../../../core/apply/file/schema.ts';
import type { WantedTicket } from '../../../../core/apply/file/wanted-ring.ts';
import {
  dataResourceId,
  noValues,
  Texts,
  type WantedData,
  type WantedSite,
} from '../../../../core/apply/model.ts';
import { differenceAbout, partOf } from '../../../../core/apply/parts.ts';
import {
  addDifferences,
  dataAt,
  labelOf,
  located,
  sitesOf,
  surveyedCluster,
  taskStep,
  type PlanInput,
  type RingPlan,
  type SurveyedMember,
} from '../../../../core/apply/ring/plan.ts';
import type { HostSurvey } from '../../../../core/apply/tasks.ts';
import { assert } from '../../../../core/base/assert.ts';
import { problem } from '../../../../core/base/problem.ts';
import { orNull } from '../../../../core/ring/report/or-null.ts';
import { NAME_FORM, TWO_SITES } from '../decide/settings.ts';

const NAME = 'drbd';
const [text, flag] = [Type.String(), Type.Boolean()];

export const DrbdSurvey = Type.Object({
  ticket: text,
  isKnown: flag,
  settings: Texts,
  /** Why this host cannot protect the resource. */
  fault: orNull(text),
  isPrimary: flag,
  needsSettings: flag,
});
export type DrbdSurvey = Static<typeof DrbdSurvey>;

export const ProtectTask = Type.Object({
  job: Type.Literal('protect'),
  ticket: text,
  resource: text,
  listed: Type.Array(text),
});

const FileDrbd = closed(
  { resource: Type.String({ description: 'its name in /etc/drbd.conf at both sites' }) },
  'a DRBD resource that is promoted before the resources of the ticket start',
);

export const drbdId = (ticket: string): string => dataResourceId({ kind: NAME, ticket });

export const wantedDrbd = ({ databases }: WantedSite): readonly WantedData[] =>
  databases.filter(({ kind }) => kind === NAME);

export const drbdInRingFile: RingFileKind = {
  name: NAME,
  title: 'DRBD',
  noun: 'disk',
  schema: FileDrbd,
  comparedFacts: ({ resource = '' }) => ({ resource }),
  adoptsInUse: true,
  plannedResource: ({ ticket, parameters }) => ({
    parameters: { ...parameters, ticket },
    meta: {},
    clone: { promotable: 'true', 'clone-max': '1' },
  }),
  read: (written, { ticket, path }, { refuse, lineOf, sites }) => {
    assert(Check(FileDrbd, written), 'the reader has checked the schema');
    const { resource } = written;
    if (!NAME_FORM.test(resource))
      refuse([...path, 'resource'], 'resource must name a DRBD resource, such as r0');
    if (sites.size !== 2) refuse(path, TWO_SITES);
    return { ticket, parameters: { resource }, settings: noValues, line: lineOf(path) };
  },
  plan: (input, plan) => input.file.tickets.flatMap((ticket) => planTicket(ticket, input, plan)),
  export: (ticket, { survey, omissions }) => {
    omissions.add(`the configuration of DRBD for ${ticket}`);
    return {
      resource: sitesOf(survey).flatMap((site) => dataAt(site, ticket) ?? [])[0]?.parameters[
        'resource'
      ],
    };
  },
};

interface Disk {
  readonly site: SurveyedMember;
  readonly host: HostSurvey;
  readonly wanted: WantedData;
  readonly found: DrbdSurvey;
}

/** Returns the ticket if a step grants it, which happens at a site whose disk is in use already. */
function planTicket(
  { name, startAt }: WantedTicket,
  input: PlanInput,
  plan: RingPlan,
): readonly string[] {
  const disks = sitesOf(input).flatMap((site) =>
    wantedDrbd(site.wanted).flatMap((wanted) =>
      wanted.ticket === name ? diskAt(site, wanted, input, plan) : [],
    ),
  );
  const primary = disks.find(
    ({ site, found }) => found.isPrimary && dataAt(site, name) === undefined,
  );
  const expected = input.holders.get(name) ?? startAt;
  if (primary !== undefined && expected !== null && expected !== primary.site.address)
    plan.problems.push(
      problem(
        'apply-conflict',
        `DRBD is the primary at ${primary.site.label}, but ${name} ${input.holders.has(name) ? 'is held by' : 'would start at'} ${labelOf(input, expected)}; make the two agree`,
        { line: primary.wanted.line },
      ),
    );
  for (const disk of disks.toSorted((a, b) => Number(b === primary) - Number(a === primary)))
    planDisk(disk, plan);
  return primary === undefined ? [] : [name];
}

function diskAt(
  site: SurveyedMember,
  wanted: WantedData,
  { file }: PlanInput,
  plan: RingPlan,
): readonly Disk[] {
  const { ticket, line } = wanted;
  const all = site.hosts.flatMap((host) =>
    host.servers.flatMap((found) =>
      found.kind === NAME && found.ticket === ticket && Check(DrbdSurvey, found)
        ? [{ site, host, wanted, found }]
        : [],
    ),
  );
  const disk =
    all.find(({ found }) => found.isKnown) ??
    all.find(({ found }) => found.fault === null) ??
    all[0];
  const conflict = file.ignored.includes(drbdId(ticket)) ? null : conflictAt(site, wanted);
  const unfit = disk === undefined ? 'it needs geobooth 0.11.0 for the key drbd' : disk.found.fault;
  // A mistyped name must not be answered with the advice to release what works.
  const fault = unfit ?? conflict;
  if (fault === null) return disk === undefined ? [] : [disk];
  plan.problems.push(
    problem(unfit === null ? 'apply-conflict' : 'drbd-settings', `${site.label}: ${fault}`, {
      line,
    }),
  );
  return [];
}

function conflictAt(
  site: SurveyedMember,
  { ticket, parameters: { resource } }: WantedData,
): string | null {
  const data = dataAt(site, ticket);
  if (site.wanted.databases.filter((one) => one.ticket === ticket).length > 1)
    return `${ticket} can have only one kind of data; give the other one a ticket of its own`;
  if (data !== undefined && (data.kind !== NAME || data.parameters['resource'] !== resource))
    return `${ticket} has other data already; first run there: geo ${data.kind ?? NAME} release ${ticket}`;
  if (data?.fault)
    return `${drbdId(ticket)} is ${data.fault}; correct that there, or list it under ignore`;
  const present = surveyedCluster(site)?.found.tied[ticket] ?? [];
  const rival = site.wanted.resources.find(
    ({ name, agent, parameters }) =>
      agent === 'ocf:linbit:drbd' &&
      parameters.values['drbd_resource'] === resource &&
      !present.includes(name),
  );
  return rival === undefined
    ? null
    : `the key drbd starts and promotes ${resource ?? ''}, so remove the resource ${rival.name} from the file`;
}

function planDisk(
  { site, host, found, wanted: { ticket, parameters } }: Disk,
  plan: RingPlan,
): void {
  const isSetUp = dataAt(site, ticket) !== undefined;
  if (isSetUp && !found.needsSettings) return;
  const { resource = '' } = parameters;
  addDifferences(plan, located(site, host), [
    {
      ...differenceAbout(partOf('disk', ticket, {}, ticket), isSetUp ? 'changed' : 'created'),
      remark: isSetUp
        ? `${resource} gets the settings for fencing`
        : `${resource} follows the ticket`,
    },
  ]);
  const listed = site.wanted.resources.map(({ name }) => name);
  const task = {
    kind: 'database',
    dataKind: NAME,
    job: 'protect',
    ticket,
    resource,
    listed,
  } as const;
  plan.steps.push(taskStep(`protect the DRBD resource ${resource}`, site, task, host));
}
