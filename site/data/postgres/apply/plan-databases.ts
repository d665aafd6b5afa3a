/** Plans the setup and the settings of PostgreSQL. Data is only ever copied from the holder, and only to a site that has no server yet. */
import { problem, warning, type Problem } from '../../../../core/base/problem.ts';
import type { WantedTicket } from '../../../../core/apply/file/wanted-ring.ts';
import {
  filterValues,
  differencesOf,
  mapValues,
  differenceAbout,
  dataSettingParts,
  withoutEmpty,
  partOf,
} from '../../../../core/apply/parts.ts';
import type { HostSurvey } from '../../../../core/apply/tasks.ts';
import {
  labelOf,
  addDifferences,
  type PlanInput,
  type RingPlan,
  type SurveyedMember,
  taskStep,
  sitesOf,
  located,
  holds,
  isOlderHost,
  type PlanStep,
} from '../../../../core/apply/ring/plan.ts';
import {
  wordsOf,
  type DatabaseTask,
  type ServerSurvey,
  type WantedDatabase,
} from '../documents/apply.ts';
import {
  databaseAt,
  databaseId,
  databaseResource,
  serversOf,
  wantedDatabases,
  type Server,
} from './databases.ts';
import { planOptions } from './plan-options.ts';
import { basicPolicy, withWish } from '../decide/access-policy.ts';
import type { AccessWish } from '../documents/access.ts';

/** Returns the tickets that the setup of a primary grants. */
export const planDatabases = (input: PlanInput, plan: RingPlan): readonly string[] =>
  input.file.tickets.flatMap((ticket) => {
    const servers = sitesOf(input).flatMap((site) =>
      wantedDatabases(site.wanted)
        .filter((one) => one.ticket === ticket.name)
        .map((wanted) => serverAt(site, wanted, plan)),
    );
    plan.problems.push(...nearbyWithoutNeighbours(servers, input));
    const isNew = servers.length > 0 && servers.every(({ isSetUp }) => !isSetUp);
    const source = servers.every(({ isSetUp }) => isSetUp)
      ? undefined
      : sourceAmong(servers, ticket, input, plan);
    const holderFirst = servers.toSorted(
      (a, b) =>
        Number(holds(input, b.site, ticket.name)) - Number(holds(input, a.site, ticket.name)),
    );
    for (const server of holderFirst) planResumption(server, input, plan);
    if (!isNew) planAccess(servers, input, plan);
    if (source !== undefined) {
      if (isNew) planPrimary(source, plan);
      for (const server of servers.filter((one) => one !== source && !one.isSetUp))
        planStandby(server, source, input, plan);
    }
    planServerSettings(
      servers.filter((one) => one.isSetUp || one === source),
      input,
      plan,
    );
    const main = source ?? holderFirst.find(({ found }) => found !== undefined);
    if (main !== undefined) planOptions(servers, main, input, plan);
    return isNew ? ticket.name : [];
  });

function nearbyWithoutNeighbours(servers: readonly Server[], { file }: PlanInput): Problem[] {
  const { wanted } = servers.find((one) => one.wanted.parameters['distant_lag']) ?? {};
  const locations = file.members
    .filter(({ role }) => role === 'site')
    .flatMap(({ label }) => file.locations.get(label) ?? []);
  if (wanted === undefined || new Set(locations).size < locations.length) return [];
  const message = `no two sites share a location, so commits of ${wanted.ticket} wait for all standbys despite "replication: nearby"; list the neighbours under "locations"`;
  return [warning('location-missing', message, { line: wanted.line })];
}

function serverAt(site: SurveyedMember, wanted: WantedDatabase, plan: RingPlan): Server {
  const { ticket, node, line } = wanted;
  const isSetUp = databaseAt(site, ticket) !== undefined;
  const all = site.hosts.flatMap((host) =>
    serversOf(host)
      .filter((one) => one.ticket === ticket)
      .map((found) => ({ host, found })),
  );
  const server = { site, wanted, isSetUp };
  if (isSetUp) return { ...server, ...all.find(({ found }) => found.isKnown) };
  const named = all.filter(({ host }) => node === null || host.node === null || host.node === node);
  const [only, second] = named.filter(({ found }) => found.fault === null);
  const isClear = second === undefined && (node !== null || site.missedNodes.length === 0);
  if (only !== undefined && isClear) return { ...server, ...only };
  const why = isClear
    ? (named[0]?.found.fault ?? `the node ${node ?? ''} does not answer`)
    : `name the node that runs PostgreSQL, as in at: { ${site.label}: { node: NAME } }`;
  plan.problems.push(problem('postgres-not-found', `${site.label}: ${why}`, { line }));
  return server;
}

/** `start-at` counts only while no site has a server. Afterwards it may name a site that was wiped. */
function sourceAmong(
  servers: readonly Server[],
  { name, startAt }: WantedTicket,
  input: PlanInput,
  plan: RingPlan,
): Server | undefined {
  const holder = input.holders.get(name);
  const existing = servers.filter(({ isSetUp }) => isSetUp);
  const refuse = (message: string): undefined =>
    void plan.problems.push(
      problem('postgres-wrong-site', message, { line: servers[0]?.wanted.line ?? 1 }),
    );
  if (existing.length > 0)
    return (
      existing.find(({ site }) => site.address === holder) ??
      refuse(
        `a new standby copies from the holder of ${name}, but no site with the database holds it; see "geo status ${name}"`,
      )
    );
  if (holder !== undefined && startAt !== null && holder !== startAt)
    return refuse(
      `it is unclear which site has the data, because ${labelOf(input, holder)} holds ${name}, and start-at names ${labelOf(input, startAt)}; move the ticket, or correct start-at`,
    );
  return (
    servers.find(({ site }) => site.address === startAt) ??
    refuse(`ticket ${name} needs start-at, to name the site that has the data`)
  );
}

const databaseStep = (
  what: string,
  site: SurveyedMember,
  task: DatabaseTask,
  host: HostSurvey | undefined,
): PlanStep =>
  isOlderHost(site, host)
    ? taskStep(what, site, { kind: 'command', words: wordsOf(task) }, host)
    : {
        ...taskStep(what, site, task, host),
        ...((task.job === 'config' || task.job === 'restart') && { handlesAbsentSites: true }),
      };

type Setup =
  | {
      readonly job: 'primary';
      readonly maxLag?: string;
      readonly distantLag?: string;
      readonly access?: AccessWish;
    }
  | { readonly job: 'standby'; readonly replacesData: boolean; readonly waldir?: string };

function addSetup(
  { site, host, isSetUp, wanted: { ticket, pgdata } }: Server,
  setup: Setup,
  remark: string,
  plan: RingPlan,
): void {
  addDifferences(plan, located(site, host), [
    {
      ...differenceAbout(partOf('database', ticket, {}, ticket), isSetUp ? 'changed' : 'created'),
      remark,
    },
  ]);
  plan.steps.push(
    databaseStep(
      `set up the ${setup.job} of ${ticket}`,
      site,
      { kind: 'database', ticket, ...setup, ...(pgdata ? { pgdata } : {}) },
      host,
    ),
  );
}

function planPrimary(server: Server, plan: RingPlan): void {
  const {
    site,
    host,
    found,
    wanted: {
      line,
      access,
      parameters: { max_lag: lag = '', distant_lag: distantLag = '' },
    },
  } = server;
  if (found?.primaryFault)
    plan.problems.push(
      problem('postgres-settings', `${site.label}: ${found.primaryFault}`, { line }),
    );
  plan.interruptions.push({ ...located(site, host), what: 'restart PostgreSQL once' });
  addSetup(
    server,
    {
      job: 'primary',
      ...(lag === '' ? {} : { maxLag: lag }),
      ...(distantLag === '' ? {} : { distantLag }),
      ...(access && { access }),
    },
    'its server becomes the primary',
    plan,
  );
}

/** A setup that was killed leaves the resource disabled, but so does an operator who restores a backup. */
function planResumption(server: Server, input: PlanInput, plan: RingPlan): void {
  const {
    site,
    host,
    wanted: { ticket },
  } = server;
  const [id, fault] = [databaseId(ticket), databaseAt(site, ticket)?.fault ?? null];
  if (fault === null || input.file.ignored.includes(id)) return;
  if (fault !== 'disabled' || host === undefined || !input.holders.has(ticket))
    return void plan.problems.push(
      problem(
        'apply-conflict',
        `${id} is ${fault} at ${site.label}; correct that there, or list it under ignore`,
      ),
    );
  plan.interruptions.push({ ...located(site, host), what: `resume the disabled resource ${id}` });
  addSetup(
    server,
    holds(input, site, ticket) ? { job: 'primary' } : { job: 'standby', replacesData: false },
    'its server is disabled, and starts again',
    plan,
  );
}

/** The folder, unless it is empty or can follow the original as it is. */
const dataInTheWay = (data: ServerSurvey['data'], original: ServerSurvey['data']): string | null =>
  data === null || (data.isCopy && data.system === (original ?? data).system) ? null : data.folder;

function planStandby(
  server: Server,
  source: Server,
  { replacesData }: PlanInput,
  plan: RingPlan,
): void {
  const {
    site: { label },
    found: { version = null, data = null } = {},
    wanted: { line, waldir },
  } = server;
  const { version: needed = null, data: original = null } = source.found ?? {};
  const ownData = dataInTheWay(data, original);
  if (data?.hasClients === true)
    plan.interruptions.push({
      ...located(server.site, server.host),
      what: 'end the connections of PostgreSQL',
    });
  if (version !== null && needed !== null && version !== needed)
    plan.problems.push(
      problem(
        'postgres-not-found',
        `${label} has PostgreSQL ${version}, and ${source.site.label} has ${needed}; install the same major version`,
        { line },
      ),
    );
  if (ownData !== null && !replacesData)
    plan.problems.push(
      problem(
        'postgres-data-in-the-way',
        `${label} has data of its own in ${ownData}; add --replace-data to replace it with a copy from ${source.site.label}; the old data is kept under another name`,
      ),
    );
  addSetup(
    server,
    { job: 'standby', replacesData: ownData !== null, ...(waldir ? { waldir } : {}) },
    `its server becomes a standby of ${source.site.label}`,
    plan,
  );
}

/** It comes before new standbys, which may need it to connect. A key that the file lacks stays as it is. */
function planAccess(servers: readonly Server[], input: PlanInput, plan: RingPlan): void {
  const known = servers.filter(({ isSetUp, found }) => isSetUp && found !== undefined);
  const main = known.find(({ site, wanted }) => holds(input, site, wanted.ticket)) ?? known[0];
  const { site, host, found, wanted } = main ?? {};
  if (site === undefined || wanted?.access === undefined) return;
  const { ticket, access, line } = wanted;
  if (found?.access === undefined)
    return void plan.problems.push(
      problem(
        'postgres-settings',
        `${site.label} needs geobooth 0.9.0 for the keys tls-* and allow-from`,
        { line },
      ),
    );
  const present = found.access && withWish(basicPolicy, found.access);
  const next = present?.ok === true ? withWish(present.value, access) : null;
  if (next !== null && JSON.stringify(next) === JSON.stringify(present)) return;
  addDifferences(plan, located(site, host), [
    {
      ...differenceAbout(partOf('database', ticket, {}, ticket), 'changed'),
      remark: 'its certificates or its allowed addresses change',
    },
  ]);
  plan.steps.push(
    databaseStep(
      `secure the replication of ${ticket}`,
      site,
      { kind: 'database', job: 'secure', ticket, access },
      host,
    ),
  );
}

function planServerSettings(servers: readonly Server[], input: PlanInput, plan: RingPlan): void {
  const known = servers.flatMap(({ found, ...server }) =>
    found === undefined ? [] : { ...server, ...found },
  );
  const main = known.find(({ site, ticket }) => holds(input, site, ticket)) ?? known[0];
  if (main === undefined) return;
  const { site, host, ticket } = main;
  for (const { settings, changes, wanted, ...server } of known) {
    const next = withoutEmpty(
      mapValues({ ...settings, ...changes }, (value) => (value === '' ? "''" : (value ?? ''))),
    );
    const [before = [], after = []] = [settings, next].map((all) =>
      dataSettingParts(
        databaseResource,
        ticket,
        filterValues(all, (_, name) => name in changes),
        [
          ...wanted.settings.secrets.map((name) => name.toLowerCase()),
          ...(databaseAt(site, ticket)?.secrets ?? []),
        ],
      ),
    );
    addDifferences(plan, located(server.site, server.host), differencesOf(before, after));
  }
  const changes = known.flatMap((one) => Object.entries(one.changes));
  const restarts = [...new Set(known.flatMap((one) => one.restarts))].join(', ');
  if (changes.length > 0)
    plan.steps.push(
      databaseStep(
        `change the PostgreSQL settings of ${ticket}`,
        site,
        { kind: 'database', job: 'config', ticket, changes: Object.fromEntries(changes) },
        host,
      ),
    );
  if (restarts === '') return;
  addDifferences(plan, located(site, host), [
    {
      ...differenceAbout(partOf('database', ticket, {}, ticket), 'changed'),
      remark: `needs a restart for ${restarts}`,
    },
  ]);
  plan.interruptions.push({ ...located(site, host), what: `restart PostgreSQL for ${restarts}` });
  // After a change, the next survey shows whether the servers really wait for a restart.
  if (changes.length === 0)
    plan.steps.push({
      ...databaseStep('', site, { kind: 'database', job: 'restart', ticket }, host),
      what: `restart the servers of ${ticket}`,
    });
}
