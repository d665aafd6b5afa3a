/** What the setup of a server does so that only the sites can connect, and only over TLS. The keeper does the rest. */
import { isDeepStrictEqual } from 'node:util';
import { readAsOwner, removeAsOwner } from '../../../../core/host/owned-files.ts';
import { basicPolicy, hasWeakRule, newestPolicy } from '../decide/access-policy.ts';
import { closingLine } from '../decide/hba-lines.ts';
import { isWithin } from '../decide/networks.ts';
import type { AccessPolicy, AccessWish, StoredAccess } from '../documents/access.ts';
import type { KeeperNote } from '../documents/notes.ts';
import { accessFile, readAccess, writeAccess } from '../server/access-file.ts';
import { obstacleToPolicy, readAccessRules } from '../server/access-rules.ts';
import { listensOnlyLocally } from '../server/configuration.ts';
import { connectLocally, using } from '../server/connection.ts';
import { PostgresFailure } from '../server/failure.ts';
import { HBA_LINES } from '../server/own-access.ts';
import { certificateFile, tlsSettingsFile } from '../server/own-certificate.ts';
import { markedLine, ROLE, setOwnLines } from '../server/replication-settings.ts';
import { configured, type Server } from '../server/server.ts';
import { sourceAddress, sourceAddresses } from '../server/source-address.ts';
import { openCluster } from '../../../../core/client/cluster/cib-source.ts';
import { must } from './database.ts';
import type { LocalDatabase } from './host-steps.ts';
import { orderTask, type KeeperAt } from './keepers.ts';
import { policyFor } from './secure.ts';

/** With a policy, the role stays shut out until the keeper has compared the addresses of the sites with the operator's rules. */
export async function allowSites(
  server: Server,
  access: StoredAccess = readAccess(server),
): Promise<void> {
  const path = await configured(server, 'hba_file');
  const closing = closingLine(ROLE);
  if (access.policy === undefined && access.allowsWeakLogin !== true)
    removeAsOwner(server.owner, accessFile(server));
  else writeAccess(server, access);
  if (access.policy === undefined) setOwnLines(server, path, { first: HBA_LINES });
  else if (!readAsOwner(server.owner, path, { mayBeLink: true })?.includes(markedLine(closing)))
    setOwnLines(server, path, { first: [closing] });
}

/** A server that has the certificate of geobooth has no TLS after its next reload. */
export async function forgetSites(server: Server): Promise<void> {
  setOwnLines(server, await configured(server, 'hba_file'), {});
  for (const file of [accessFile, tlsSettingsFile, certificateFile])
    removeAsOwner(server.owner, file(server));
}

/** The access of a new database. Throws if the running server could not have it. */
export async function firstAccess(
  { context, copies, self }: LocalDatabase,
  server: Server,
  wish: AccessWish,
  kept: AccessPolicy = basicPolicy,
): Promise<StoredAccess> {
  const policy = { ...policyFor(kept, wish), version: Date.now() };
  const others = copies.sites.filter(({ isSelf }) => !isSelf).map(({ address }) => address);
  const { isPacemaker } = must(await openCluster(context.here()));
  const host = (isPacemaker === true ? await sourceAddress(others[0] ?? self) : null) ?? self;
  const found = await using(connectLocally(server, { timeoutMs: 10_000 }), (connection) =>
    readAccessRules(server, connection),
  );
  // The other nodes and translated addresses are unknown yet, so the address of a site may be one that it never uses.
  const used = isPacemaker === true || policy.networks.length > 0 ? [] : others;
  const obstacle = await obstacleToPolicy(server, found, { policy, host, used });
  if (obstacle !== null) throw new PostgresFailure(obstacle, 'postgres-settings');
  return { policy, sites: {} };
}

export function refuseOtherAccess(
  { ticket }: LocalDatabase,
  server: Server,
  wish: AccessWish,
): void {
  const { policy } = readAccess(server);
  if (
    Object.keys(wish).length > 0 &&
    !isDeepStrictEqual(policy, policyFor(policy ?? basicPolicy, wish))
  )
    throw new PostgresFailure(
      `the server is set up already; give these options to: geo postgres secure ${ticket}`,
    );
}

/** What the first start by geobooth changes for the clients of a running server. */
export async function networkRemark(server: Server): Promise<string> {
  const changes = [
    ...((await listensOnlyLocally(server))
      ? ['listens on all addresses instead of only localhost']
      : []),
    ...((await configured(server, 'ssl')) === 'on'
      ? []
      : ['offers TLS with a certificate of its own']),
  ];
  return changes.length === 0 ? '' : `; it then ${changes.join(', and ')}`;
}

/** How a new standby connects. `note`: that of the primary. */
export function accessOfStandby(
  server: Server,
  note: KeeperNote | null,
  isSetUp: boolean,
): StoredAccess {
  const own: StoredAccess = isSetUp ? readAccess(server) : { sites: {} };
  const policy = newestPolicy([own.policy, note?.access?.policy]);
  return policy === undefined
    ? {
        sites: {},
        allowsWeakLogin: note?.configuration !== undefined && hasWeakRule(note.configuration),
      }
    : { policy, sites: own.sites };
}

/** This host may connect from another address than that of its site, and has no keeper that reports it. */
export async function askForAdmission(
  { self }: LocalDatabase,
  primary: KeeperAt,
  note: KeeperNote | null,
  host: string,
): Promise<void> {
  const { policy, enforced } = note?.access ?? {};
  if (policy === undefined) return;
  const sources = await sourceAddresses([host, primary.at]);
  if (enforced === undefined || !sources.every((one) => isWithin(one, enforced.admitted)))
    await orderTask(primary, { kind: 'admit', site: self, sources });
}
