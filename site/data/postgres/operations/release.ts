/** Hands the server of this host back to whatever ran it before. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readCopies } from '../../../../core/client/ask-copies.ts';
import { removeAsOwner } from '../../../../core/host/owned-files.ts';
import { writeRecord } from '../server/record.ts';
import { unusableData } from '../server/read-data.ts';
import { passwordFile } from '../server/replication-settings.ts';
import { configured, postmasterOf, poolersFile, serviceFile } from '../server/server.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { PROBE_FILE, probedFolders } from '../server/probed-folders.ts';
import { minCopiesFile, sharedSettingsFile } from '../server/shared-settings.ts';
import { slotRecordFile } from '../server/slot-record.ts';
import { keepersOf } from './keepers.ts';
import { forgetSites } from './site-access.ts';
import { usesOwnCertificate } from '../server/own-certificate.ts';
import { findServer, type FoundServer } from './find-server.ts';
import { discardFloor, leaveReplication, markOtherSites } from './leave-replication.ts';
import { refuseWithOwnPoolers } from './poolers.ts';
import { deleteResource, resourceId } from './resource.ts';
import {
  faultOfOwnData,
  hostOperation,
  type HostOperation,
  type HostStep,
  type HostWork,
  type LocalDatabase,
} from './host-steps.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import { must } from './database.ts';
import { handBack, logOf } from './starter.ts';
import { acceptedFile, hostFile } from '../server/host-files.ts';
import { checkRelease } from './former-setup.ts';

const OWN_FILES = [
  passwordFile,
  serviceFile,
  sharedSettingsFile,
  minCopiesFile,
  slotRecordFile,
  poolersFile,
  hostFile,
  acceptedFile,
];

/** No step is rolled back. Each can be repeated, so the same command finishes a release that has failed. */
export const releaseServer = (context: OperationContext, ticket: string): HostOperation =>
  hostOperation(context, { name: 'release', ticket }, releaseWork);

async function releaseWork(database: LocalDatabase): Promise<HostWork> {
  const { context, ticket, self, copies, record } = database;
  if (record === null)
    return { steps: [], results: [`this host has no PostgreSQL server for ticket "${ticket}"`] };
  const server = await findServer(record.pgdata, null);
  const isPrimary = copies.holder === self;
  await refuseWithOwnPoolers(await keepersOf(context, ticket)());
  const unusable = unusableData(server);
  if (unusable !== null)
    throw new PostgresFailure(
      `${unusable.detail}; first copy it again: geo postgres standby ${ticket} --replace-data`,
    );
  const fault = isPrimary ? await faultOfOwnData(database) : null;
  if (fault !== null)
    throw new PostgresFailure(
      `this site holds the ticket, but its server must not become writable: ${fault}`,
      'postgres-wrong-site',
    );
  await checkRelease(database, server, isPrimary);
  if ((await configured(server, 'listen_addresses')) === 'localhost')
    database.warn(
      `without geobooth, the server listens only on localhost; for clients on other hosts, set listen_addresses in ${server.config}`,
    );
  if (usesOwnCertificate(server))
    database.warn(
      `without geobooth, the server has no TLS; if clients require it, give it a certificate in ${server.config}`,
    );
  const keepOthersDown: HostStep = {
    what: 'record that the other sites are behind, so that none of them takes over',
    run: async () => {
      if (!must(await readCopies(database)).isGranted)
        throw new PostgresFailure('this site has lost the ticket; run the command again');
      await markOtherSites(database);
      await discardFloor(database, server);
    },
  };
  const steps: readonly HostStep[] = [
    {
      what: `stop the server, and delete the resource ${resourceId(database)}`,
      run: (signal) => deleteResource(database, signal),
    },
    ...(isPrimary ? [keepOthersDown] : []),
    {
      what: `start the server in ${server.pgdata} without geobooth, ${isPrimary ? 'writable' : 'read-only'}`,
      run: async () => {
        if (postmasterOf(server) === null) leaveReplication(server, isPrimary);
        await forgetSites(server);
        for (const file of OWN_FILES) removeAsOwner(server.owner, file(server));
        await handBack(server, record.starter, true);
        removeProbeFiles(database, server);
        await writeRecord(context.here().stateDir, ticket, null);
      },
    },
  ];
  const state = isPrimary
    ? 'it is writable, and has no standby'
    : 'it is read-only, and no longer receives changes';
  return { steps, results: [`geobooth no longer runs the server in ${server.pgdata}: ${state}`] };
}

/** A volume that has become read-only must not prevent the release. */
function removeProbeFiles({ warn }: LocalDatabase, server: FoundServer): void {
  for (const folder of probedFolders({ ...server, log: logOf(server) }).keys()) {
    const path = join(folder, PROBE_FILE);
    try {
      if (existsSync(path)) removeAsOwner(server.owner, path);
    } catch (thrown) {
      warn(`cannot remove ${path}: ${reasonOf(thrown)}`);
    }
  }
}
