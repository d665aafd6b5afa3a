/** Runs `geo postgres release TICKET`, which hands the server of this host back to whatever ran it before. */
import { existsSync } from 'node:fs';
import { readCopies } from '../../../client/ask-copies.ts';
import { removeAsOwner } from '../../../host/postgres/owner.ts';
import { writeRecord } from '../../../host/postgres/record.ts';
import { passwordFile, rewindMark } from '../../../host/postgres/replication-settings.ts';
import {
  configured,
  PostgresFailure,
  postmasterOf,
  poolersFile,
} from '../../../host/postgres/server.ts';
import { keepersOf } from '../../../operations/database/keepers.ts';
import { tell } from '../../terminal/terminal.ts';
import { setAccess } from '../../../operations/database/access.ts';
import { findServer } from '../../../operations/database/find-server.ts';
import { discardFloor, leaveReplication, markOtherSites } from './own-use.ts';
import { refuseWithOwnPoolers } from '../../../operations/database/poolers.ts';
import { deleteResource, resourceId } from './resource.ts';
import { faultOfOwnData, sessionCommand, runSteps, warnOf, type Step } from './session.ts';
import { must } from '../../../operations/database/database.ts';
import { handBack } from './starter.ts';

/** No step is rolled back. Each can be repeated, so the same command finishes a release that has failed. */
export const postgresRelease = sessionCommand(async (session) => {
  const { call, terminal, ticket, self, copies, record } = session;
  if (record === null)
    return tell(terminal, 'info', `this host has no PostgreSQL server for ticket "${ticket}"`);
  const server = await findServer(record.pgdata, null);
  const isPrimary = copies.holder === self;
  await refuseWithOwnPoolers(await keepersOf(session.context, ticket)());
  if (existsSync(rewindMark(server)))
    throw new PostgresFailure(
      `a rewind was interrupted, so the data is unusable; first copy it again: geo postgres standby ${ticket} --replace-data`,
    );
  const fault = isPrimary ? await faultOfOwnData(session) : null;
  if (fault !== null)
    throw new PostgresFailure(
      `this site holds the ticket, but its server must not become writable: ${fault}`,
      'postgres-wrong-site',
    );
  if ((await configured(server, 'listen_addresses')) === 'localhost')
    warnOf(
      session,
      `without geobooth, the server listens only on localhost; for clients on other hosts, set listen_addresses in ${server.config}`,
    );
  const keepOthersDown: Step = {
    what: 'record that the other sites are behind, so that none of them takes over',
    run: async () => {
      if (!must(await readCopies(session)).isGranted)
        throw new PostgresFailure('this site has lost the ticket; run the command again');
      await markOtherSites(session);
      await discardFloor(session, server);
    },
  };
  const isDone = await runSteps(session, [
    {
      what: `stop the server, and delete the resource ${resourceId(session)}`,
      run: () => deleteResource(session),
    },
    ...(isPrimary ? [keepOthersDown] : []),
    {
      what: `start the server in ${server.pgdata} without geobooth, ${isPrimary ? 'writable' : 'read-only'}`,
      run: async () => {
        if (postmasterOf(server) === null) leaveReplication(server, isPrimary);
        await setAccess(server, false);
        for (const secrets of [passwordFile(server), poolersFile(server)])
          removeAsOwner(server.owner, secrets);
        await handBack(server, record.starter, true);
        await writeRecord(call.here.stateDir, ticket, null);
      },
    },
  ]);
  if (!isDone) return;
  const state = isPrimary
    ? 'it is writable, and has no standby'
    : 'it is read-only, and no longer receives changes';
  tell(terminal, 'info', `geobooth no longer runs the server in ${server.pgdata}: ${state}`);
});
