/** Hands the server of this host back to whatever ran it before. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readCopies } from '../../../../core/client/ask-copies.ts';
import { removeAsOwner } from '../../../../core/host/owned-files.ts';
import { writeRecord } from '../server/record.ts';
import { unusableData } from '../server/read-data.ts';
import { passwordFile } from '../server/replication-settings.ts';
import { configured, postmasterOf, serviceFile } from '../server/server.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { PROBE_FILE, probedFolders } from '../server/probed-folders.ts';
import { optionsIn } from '../decide/options.ts';
import { knownSettings } from '../server/shared-settings.ts';
import { slotRecordFile } from '../server/slot-record.ts';
import { forgetCommand, forgetSteps, keepStep, OPTION_FILES } from './kept-options.ts';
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
import { hostFile } from '../server/host-files.ts';
import { checkRelease } from './former-setup.ts';

const OWN_FILES = [passwordFile, serviceFile, hostFile, slotRecordFile, ...OPTION_FILES];

export interface ReleaseOptions {
  readonly ticket: string;
  /** Keep no option for the next setup, and delete those of an earlier release. */
  readonly forgets: boolean;
  /** The site will be set up again, so the poolers on its host stay in the list. */
  readonly keepsPoolers: boolean;
}

/** No step is rolled back. Each can be repeated, so the same command finishes a release that has failed. */
export const releaseServer = (context: OperationContext, options: ReleaseOptions): HostOperation =>
  hostOperation(context, { name: 'release', ticket: options.ticket }, (database) =>
    releaseWork(database, options),
  );

async function releaseWork(
  database: LocalDatabase,
  { forgets, keepsPoolers }: ReleaseOptions,
): Promise<HostWork> {
  const { context, ticket, self, copies, record } = database;
  const forgetting = forgets ? forgetSteps(database) : [];
  if (record === null)
    return {
      steps: forgetting,
      results: [`this host has no PostgreSQL server for ticket "${ticket}"`],
    };
  const server = await findServer(record.pgdata, null);
  const isPrimary = copies.holder === self;
  if (!keepsPoolers) await refuseWithOwnPoolers(await keepersOf(context, ticket)());
  await checkData(database, server, isPrimary);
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
    ...(forgets ? forgetting : [keepStep(database, server)]),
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
  const results = [`geobooth no longer runs the server in ${server.pgdata}: ${state}`];
  if (!forgets)
    results.push(
      `its options, with any passwords of poolers, are kept for the next setup; to delete them: ${forgetCommand(database)}`,
    );
  return { steps, results };
}

async function checkData(
  database: LocalDatabase,
  server: FoundServer,
  isPrimary: boolean,
): Promise<void> {
  const { ticket } = database;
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
  const { minCopies } = optionsIn(knownSettings(server));
  if (!isPrimary && minCopies >= Math.max(2, database.copies.sites.length))
    database.warn(
      `without this standby, all commits wait because of min-copies; unless you release the primary too, run there: geo postgres config ${ticket} min-copies=${String(Math.max(1, database.copies.sites.length - 1))}`,
    );
  if ((await configured(server, 'listen_addresses')) === 'localhost')
    database.warn(
      `without geobooth, the server listens only on localhost; for clients on other hosts, set listen_addresses in ${server.config}`,
    );
  if (usesOwnCertificate(server))
    database.warn(
      `without geobooth, the server has no TLS; if clients require it, give it a certificate in ${server.config}`,
    );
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
