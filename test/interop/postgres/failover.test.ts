/** The faults for which the size of the database does not matter. The folder `production` has the others. */
import { afterAll, beforeAll } from 'vitest';
import { playOrdeal } from '../../lab/ordeal.ts';
import { describeWith } from '../../support/requirements.ts';
import {
  makeDatabaseHostsWithDisks,
  needsWithDisks,
  setUpDatabase,
  type DatabaseHosts,
} from './database-hosts.ts';
import { chosen, faults } from './faults.ts';
import { databaseOn } from './stage.ts';

describeWith(needsWithDisks, 'PostgreSQL under a ticket', () => {
  let hosts: DatabaseHosts;

  beforeAll(async () => {
    hosts = await makeDatabaseHostsWithDisks();
    await setUpDatabase(hosts);
    await hosts.startWriter();
  });
  afterAll(() => hosts.dispose());

  playOrdeal({
    subject: () => databaseOn(hosts),
    trials: chosen(
      faults,
      'the arbitrator reboots',
      'replication is broken, then a move',
      'replication is broken, then a power cut',
      'the server crashes during a transaction with many subtransactions',
      'both sites reboot, the primary first',
      'both sites reboot, the standby first',
      'the target of a move loses its power during its promotion',
      'the target of a move loses its power just after its promotion',
    ),
    searched: faults,
  });
});
