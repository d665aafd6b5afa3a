/** Ties a DRBD resource of this host to a ticket. It never changes the data, and never stops a service that uses it. */
import { warning, type Problem } from '../../../../core/base/problem.ts';
import { requestOwnTicket } from '../../any-kind/own-site.ts';
import { reasonOf } from '../../any-kind/reason.ts';
import { drbdId } from '../apply/ring-file.ts';
import { faultText, skipsResyncs, TWO_SITES } from '../decide/settings.ts';
import { readNote, writeNote } from '../host/notes.ts';
import { configurationOf, run, runningFaults, versionOfDrbd } from '../host/tools.ts';
import {
  changeCluster,
  createResource,
  isOrderedAfter,
  orderAfter,
  ownResource,
  primitivesIn,
  readCluster,
  type Primitive,
} from './cluster.ts';
import {
  must,
  viewAt,
  waitFor,
  type HostStep,
  type OwnSite,
  type WorkFor,
} from './host-operation.ts';
import { surveyDrbd, writeConfiguration, type FoundDrbd } from './survey.ts';

/** `listed`: the resources of a ring file, which `geo apply` orders in a step of its own. */
export const protect =
  (resource: string, listed: readonly string[] = []): WorkFor =>
  async (site) => {
    const { ticket, view } = site;
    const found = surveyDrbd(resource);
    const isPrimary = found.state?.isPrimary === true;
    checkRing(site, resource, isPrimary);
    const { root } = await readCluster(site);
    const all = primitivesIn(root);
    const [own, linbit] = [ownResource(all, ticket), checkCluster(all, ticket, resource)];
    const users = linbit === undefined ? usersOf(all, resource, found) : [linbit];
    const tied = users.filter(({ ties }) => ties.some((one) => one.ticket === ticket));
    const unordered = tied
      .map(({ id }) => id)
      .filter((id) => !listed.includes(id) && (!own || !isOrderedAfter(root, ticket, id)));
    const steps = [
      readNote(resource, 'released') !== null && resumeStep(resource),
      found.edit !== null && editStep(resource, found.edit),
      found.state === null && !own && !linbit && upStep(resource),
      isPrimary && !view.copies.isGranted && grantStep(site),
      !own && createStep(site, resource, { linbit, isPrimary }),
      // Before the keeper runs, nothing would answer the handler.
      found.needsAdjust && adjustStep(site, resource),
      unordered.length > 0 && orderStep(site, unordered),
    ].filter((step) => step !== false);
    const results = [
      `the DRBD resource ${resource} follows ticket "${ticket}" at this site`,
      ...(own ? [] : nextSteps(site, isPrimary, tied.length > 0)),
    ];
    return {
      steps,
      results,
      warnings: [
        ...users.filter((one) => !tied.includes(one)).map((one) => untied(one, ticket)),
        ...oldVersion(versionOfDrbd(), resource),
      ],
    };
  };

const nextSteps = (
  { ticket, view }: OwnSite,
  isPrimary: boolean,
  isUsed: boolean,
): readonly string[] =>
  [
    view.sites.every(({ note }) => note === undefined) &&
      `unless the other site is protected already, it needs the same command; "geo drbd status ${ticket}" shows both`,
    !isUsed &&
      `order each resource that uses it: geo constraint order promote ${drbdId(ticket)}-clone then start RESOURCE`,
    view.copies.holder === null &&
      !isPrimary &&
      `if no site holds the ticket yet, grant it: geo grant ${ticket} SITE`,
  ].filter((line) => line !== false);

const untied = ({ id }: Primitive, ticket: string): Problem =>
  warning(
    'drbd-caution',
    `${id} uses the DRBD device without the ticket, so it could prevent a move; tie it: geo constraint ticket add ${ticket} ${id}`,
  );

const oldVersion = (version: string, resource: string): readonly Problem[] =>
  skipsResyncs(version)
    ? [
        warning(
          'drbd-caution',
          `DRBD ${version} can skip a resync if its link fails repeatedly, and the disks then differ unnoticed; upgrade to 9.2.21, 9.3.5 or later, or run "drbdadm verify ${resource}" after such a failure`,
        ),
      ]
    : [];

function checkRing({ view, self, ticket }: OwnSite, resource: string, isPrimary: boolean): void {
  const { holder, sites } = view.copies;
  if (sites.length !== 2) throw new Error(TWO_SITES);
  if (!view.takesFloor)
    throw new Error(
      'the ring cannot record which disk is current, because it has no quorum, or a member runs booth or a release before 0.4.0',
    );
  if (isPrimary && holder !== null && holder !== self)
    throw new Error(
      `${resource} is the primary here, but ${holder} holds ticket "${ticket}"; move the ticket here, or stop using the device and run: drbdadm secondary ${resource}`,
    );
}

/** Returns the resource of LINBIT's agent that runs this DRBD resource. */
function checkCluster(
  all: readonly Primitive[],
  ticket: string,
  resource: string,
): Primitive | undefined {
  for (const { agent, parameters } of all) {
    const [, kind] = /^ocf:geobooth:(drbd|postgres)$/.exec(agent) ?? [];
    const { ticket: other = '', resource: name } = parameters;
    if (kind !== undefined && (other === ticket) !== (kind === 'drbd' && name === resource))
      throw new Error(
        other === ticket
          ? `ticket "${ticket}" has other data already; use another ticket, or first run: geo ${kind} release ${ticket}`
          : `${resource} follows ticket "${other}" already; first run: geo drbd release ${other}`,
      );
  }
  const linbit = all.find(
    ({ agent, parameters }) =>
      agent === 'ocf:linbit:drbd' && parameters['drbd_resource'] === resource,
  );
  const isTied = linbit?.ties.some(
    (one) => one.ticket === ticket && one.isOnlyPromoted && one.lossPolicy !== 'freeze',
  );
  if (linbit !== undefined && isTied !== true)
    throw new Error(
      `${linbit.outerId} must need the ticket only for its promotion; remove any other ticket constraint of it, and run: geo constraint ticket add ${ticket} Promoted ${linbit.outerId} loss-policy=demote`,
    );
  const own = ownResource(all, ticket);
  if (own !== undefined && (own.parameters['watch_only'] === 'true') !== (linbit !== undefined))
    throw new Error(
      `a resource of ocf:linbit:drbd for ${resource} has been ${linbit ? 'added' : 'removed'}; first run: geo drbd release ${ticket}`,
    );
  return linbit;
}

/** The resources that have one of its devices as a parameter. */
const usersOf = (
  all: readonly Primitive[],
  resource: string,
  { minors }: FoundDrbd,
): readonly Primitive[] =>
  all.filter(({ parameters }) =>
    Object.values(parameters).some(
      (value) =>
        minors.some((minor) => value === `/dev/drbd${minor}`) ||
        `${value}/`.startsWith(`/dev/drbd/by-res/${resource}/`),
    ),
  );

const editStep = (
  resource: string,
  { path, before, after, lines }: NonNullable<FoundDrbd['edit']>,
): HostStep => ({
  what: `add to ${resource} in ${path}: ${lines.join(' ')}`,
  action: async () => {
    await writeConfiguration(path, after);
    const { faults } = configurationOf(resource);
    if (faults.length > 0)
      throw new Error(`another line overrules it, so ${faults.map(faultText).join('; ')}`);
  },
  undo: () => writeConfiguration(path, before),
});

const resumeStep = (resource: string): HostStep => ({
  what: `manage ${resource} again`,
  action: () => writeNote(resource, 'released', null),
});

const upStep = (resource: string): HostStep => ({
  what: `bring ${resource} up`,
  action: () =>
    run('drbdadm', 'up', resource).catch(async (thrown: unknown) => {
      await run('drbdadm', 'down', resource).catch(() => undefined);
      const reason = reasonOf(thrown);
      // That command erases a disk, so no other failure may lead to it.
      const advice = /no valid meta.?data/i.test(reason)
        ? `a new disk first needs "drbdadm create-md ${resource}"`
        : 'if you have renamed the resource, it may still run under its former name';
      throw new Error(`${reason}; ${advice}`);
    }),
});

const grantStep = (site: OwnSite): HostStep => ({
  what: `grant ticket "${site.ticket}" to this site, where the disk is in use`,
  action: async (signal) => {
    if (site.view.copies.holder === null) must(await requestOwnTicket(site, 'grant'));
    await waitFor(site, 'the grant', signal, async () => (await viewAt(site)).copies.isGranted);
  },
});

const createStep = (
  site: OwnSite,
  resource: string,
  { linbit, isPrimary }: { readonly linbit: Primitive | undefined; readonly isPrimary: boolean },
): HostStep => ({
  what: `create the resource ${drbdId(site.ticket)}-clone${linbit ? `, which watches ${linbit.outerId}` : ''}`,
  commits: true,
  action: async (signal) => {
    await changeCluster(site, createResource(site, resource, linbit), signal);
    const answers = (): boolean => /^\d+ \d+ (?!starting)/.test(readNote(resource, 'state') ?? '');
    await waitFor(
      site,
      'the keeper',
      signal,
      () => answers() && (!isPrimary || readNote(resource, 'phase') === 'promoted'),
    );
  },
});

const adjustStep = (site: OwnSite, resource: string): HostStep => ({
  what: `give the running ${resource} the settings of its file`,
  action: async (signal) => {
    await run('drbdadm', 'adjust', resource);
    const faults = runningFaults(resource);
    if (faults.length > 0) throw new Error(faults.map(faultText).join('; '));
    if (readNote(resource, 'setup') === null) return;
    writeNote(resource, 'adjusted', '');
    await waitFor(site, 'the keeper', signal, () => readNote(resource, 'adjusted') === null);
  },
});

/** An order that comes together with the new resource would restart what runs. */
const orderStep = (site: OwnSite, ids: readonly string[]): HostStep => ({
  what: `let ${ids.join(' and ')} wait for the promotion of ${drbdId(site.ticket)}-clone`,
  action: (signal) => changeCluster(site, orderAfter(site.ticket, ids), signal),
});
