/** The key `postgres` of a ticket in the ring file. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import type { RingFileKind } from '../../../../core/apply/data-kind.ts';
import type { Path } from '../../../../core/apply/file/read-yaml.ts';
import {
  closed,
  mapOf,
  names,
  overrides,
  text,
  Value,
} from '../../../../core/apply/file/schema.ts';
import { overrideIn, valuesIn, type SiteScene } from '../../../../core/apply/file/wanted-site.ts';
import { filterValues, withoutEmpty } from '../../../../core/apply/parts.ts';
import { knownData } from '../../../../core/apply/ring/compare-sites.ts';
import {
  hideSecrets,
  withOverrides,
  withoutBlanks,
  type Exporting,
  type Fields,
} from '../../../../core/apply/ring/export-fields.ts';
import { sitesOf } from '../../../../core/apply/ring/plan.ts';
import { assert } from '../../../../core/base/assert.ts';
import { bytesOfSize } from '../../../../core/base/byte-size.ts';
import type { WantedDatabase } from '../documents/apply.ts';
import { databaseAt, databaseResource, serversOf } from './databases.ts';
import { planDatabases } from './plan-databases.ts';
import { basicPolicy, withWish } from '../decide/access-policy.ts';
import { readOptions } from '../decide/options.ts';
import type { AccessWish } from '../documents/access.ts';

const serverFields = {
  pgdata: text('the data directory; default: that of the only cluster of the host'),
  waldir: text('the folder for the WAL of a new standby'),
  node: text(
    'the node of a Pacemaker site that runs the server; default: the only one that has PostgreSQL',
  ),
  'max-lag': text(
    'a standby that lags by more, such as 64MB, does not take over; without `replication: nearby`, commits then wait for no standby',
  ),
  'keep-wal': text('how much WAL is kept for a standby, such as 20GB'),
};

const FileDatabase = closed(
  {
    ...serverFields,
    replication: Type.Optional(
      Type.Enum(['everywhere', 'nearby'], {
        description:
          'the standbys that a commit waits for: all, or with max-lag those in the location of the primary',
      }),
    ),
    'min-copies': text('how many sites must have a commit before it is acknowledged; default: 1'),
    slots: names('physical replication slots that exist at every site; []: none'),
    settings: mapOf(Value, 'settings of the servers at all sites; DEFAULT removes one'),
    'tls-ca': text(
      "the file with the authority of the servers' certificates, at each site; none removes it",
    ),
    'tls-cert': text(
      'the file with the client certificate for replication, at each site; none removes it',
    ),
    'tls-key': text('the file with the key of that certificate'),
    'allow-from': text(
      'further addresses or networks from which sites connect, with commas between them; none removes them',
    ),
    at: overrides(serverFields),
  },
  'a PostgreSQL server at each site, whose primary follows the ticket',
);

const accessKeys = [
  ['tls-ca', 'ca'],
  ['tls-cert', 'cert'],
  ['tls-key', 'key'],
  ['allow-from', 'networks'],
] as const;

export const postgresInRingFile: RingFileKind = {
  ...databaseResource,
  schema: FileDatabase,
  read: readDatabase,
  plan: planDatabases,
  export: exportDatabase,
};

function readDatabase(
  written: unknown,
  { ticket, path }: { readonly ticket: string; readonly path: Path },
  scene: SiteScene,
): WantedDatabase {
  assert(Check(FileDatabase, written), 'the reader has checked the schema');
  const server = { ...written, ...overrideIn(written, path, scene) };
  const {
    pgdata = null,
    waldir = null,
    node = null,
    'max-lag': lag = '',
    'keep-wal': wal = '',
  } = server;
  for (const key of ['max-lag', 'keep-wal'] as const)
    if (server[key] && !bytesOfSize(server[key]))
      scene.refuse([...path, key], `${key} must be a size such as 64MB`);
  for (const key of ['pgdata', 'waldir'] as const)
    if (server[key]?.startsWith('/') === false)
      scene.refuse([...path, key], `${key} must be an absolute path`);
  return {
    ticket,
    ...readOwnOptions(written, (message) => scene.refuse(path, message)),
    ...readAccess(written, (message) => scene.refuse(path, message)),
    pgdata,
    waldir,
    node,
    parameters: {
      ...readReplication(written, lag, path, scene),
      ...withoutEmpty({ keep_wal: wal }),
    },
    settings: valuesIn(written.settings ?? {}, (name) => [...path, 'settings', name], scene),
    line: scene.lineOf(path),
  };
}

/** The parameters of the agent. An empty one is removed. */
function readReplication(
  { replication }: Static<typeof FileDatabase>,
  lag: string,
  path: Path,
  { refuse }: SiteScene,
): Record<'max_lag' | 'distant_lag', string> {
  if (replication === 'nearby' && lag === '')
    refuse(
      [...path, 'replication'],
      'nearby needs max-lag, such as 64MB, which limits what the loss of a location may cost',
    );
  if (replication === 'everywhere' && lag !== '')
    refuse(
      [...path, 'replication'],
      'with everywhere, commits wait for all standbys, so remove max-lag',
    );
  return replication === 'nearby'
    ? { max_lag: '', distant_lag: lag }
    : { max_lag: lag, distant_lag: '' };
}

function readAccess(
  written: Static<typeof FileDatabase>,
  refuse: (message: string) => void,
): Pick<WantedDatabase, 'access'> {
  const access: AccessWish = {};
  for (const [key, name] of accessKeys) if (written[key] !== undefined) access[name] = written[key];
  const policy = withWish(basicPolicy, access);
  if (!policy.ok) refuse(policy.error);
  return Object.keys(access).length === 0 ? {} : { access };
}

function readOwnOptions(
  { 'min-copies': copies, slots }: Static<typeof FileDatabase>,
  refuse: (message: string) => void,
): Pick<WantedDatabase, 'options'> {
  if (copies === undefined && slots === undefined) return {};
  const options = readOptions(copies, slots === undefined ? slots : [slots].flat().filter(Boolean));
  if (!options.ok) refuse(options.error);
  return options.ok ? { options: options.value } : {};
}

function exportDatabase(ticket: string, scene: Exporting): Fields {
  const sites = sitesOf(scene.survey);
  const servers = sites.map((site) => {
    const { parameters = {} } = databaseAt(site, ticket) ?? {};
    const host = site.hosts.find((one) =>
      one.servers.some((server) => server.ticket === ticket && server.isKnown),
    );
    const fields = {
      pgdata: parameters['pgdata'],
      node: host?.node ?? undefined,
      'max-lag': parameters['distant_lag'] ?? parameters['max_lag'],
      'keep-wal': parameters['keep_wal'],
    };
    return [site.label, fields] as const;
  });
  scene.omissions.add(`the files postgresql.conf and pg_hba.conf of ${ticket}, and any poolers`);
  const settings = sites.flatMap(knownData).find((one) => one.ticket === ticket)?.settings ?? {};
  const holder = scene.survey.holders.get(ticket);
  const { access, options } =
    sites
      .toSorted((a, b) => Number(b.address === holder) - Number(a.address === holder))
      .flatMap(({ hosts }) => hosts.flatMap(serversOf))
      .find((one) => one.ticket === ticket && one.isKnown) ?? {};
  return withoutBlanks({
    replication: sites.some((site) => databaseAt(site, ticket)?.parameters['distant_lag'])
      ? 'nearby'
      : undefined,
    'min-copies': options && options.minCopies > 1 ? String(options.minCopies) : undefined,
    slots: options?.slots,
    ...withOverrides(servers),
    ...Object.fromEntries(accessKeys.map(([key, name]) => [key, access?.[name]])),
    settings: hideSecrets(
      filterValues(settings, (_, name) => !scene.ignored.has(name)),
      { owner: ticket, secrets: sites.flatMap((site) => databaseAt(site, ticket)?.secrets ?? []) },
      scene,
    ),
  });
}
