/** Real PostgreSQL servers and a client that writes all the time. test/interop/postgres has further faults. */
import { onTestFinished } from 'vitest';
import {
  installDebianClusters,
  makeDatabaseHosts,
  makeDatabaseHostsWithDisks,
} from '../interop/postgres/database-hosts.ts';
import { faults } from '../interop/postgres/faults.ts';
import { typePostgresPage } from '../interop/postgres/manual-setup.ts';
import { databaseOn } from '../interop/postgres/stage.ts';
import { suffer } from '../lab/ordeal.ts';
import { unmetRequirements } from '../support/machine.ts';
import { testWith } from '../support/requirements.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'geobooth-build', 'postgresql'] as const;

testWith(needs, 'PostgreSQL, set up as in the manual, loses no commit in a power cut', async () => {
  // CI may run in a container without loop devices. Its power cut then keeps unflushed writes.
  const hasDisks = unmetRequirements(['loop-devices']).length === 0;
  const hosts = await (hasDisks ? makeDatabaseHostsWithDisks() : makeDatabaseHosts());
  onTestFinished(() => hosts.dispose());
  await installDebianClusters(hosts);
  await typePostgresPage(hosts);
  await suffer(databaseOn(hosts), faults['a power cut']);
});
