/** The faults in which the third vote decides, with a witness in place of the arbitrator. */
import { afterAll, beforeAll } from 'vitest';
import { holder, repaired } from '../../lab/faults.ts';
import { playOrdeal } from '../../lab/ordeal.ts';
import { describeWith } from '../../support/requirements.ts';
import type { HostedStore } from '../chapter/store-host.ts';
import {
  makeDatabaseHostsWithDisks,
  needsWithDisks,
  type DatabaseHosts,
} from './database-hosts.ts';
import { chosen, faults } from './faults.ts';
import { databaseOn } from './stage.ts';
import { setUpWithWitness } from './witness-setup.ts';

describeWith([...needsWithDisks, 's3-store'], 'PostgreSQL with a witness', () => {
  let hosts: DatabaseHosts;
  let store: HostedStore;

  beforeAll(async () => {
    hosts = await makeDatabaseHostsWithDisks();
    store = await setUpWithWitness(hosts);
    await hosts.startWriter();
  });
  afterAll(() => hosts.dispose());

  const { 'the arbitrator reboots': reboot, ...others } = faults;
  playOrdeal({
    subject: () => databaseOn(hosts, { hasWitness: true }),
    trials: chosen(
      faults,
      'a power cut',
      'the holder is cut off while clients still reach it',
      'the standby is lost, and returns',
      'replication is broken, then a power cut',
      'the link between the sites is cut',
    ),
    searched: {
      ...others,
      'the store reboots': {
        steps: [repaired(...reboot.steps), () => store.start()],
        endsAt: holder,
      },
    },
  });
});
