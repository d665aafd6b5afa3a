/** Services whose agents lose track of them. `test/packages/hosts/leftovers.test.ts` runs the same table under systemd. */
import { afterAll, beforeAll, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { describeWith } from '../../support/requirements.ts';
import { addresses, arbitrator, installedHosts, labNeeds, one, two } from '../chapter/hosts.ts';
import { setUpRing } from '../chapter/service-ring.ts';
import { removeService, services, takeThroughFaults } from './leftover-table.ts';

const needs = ['own-control-group', 'ocf-agents', 'nginx', 'mariadb', 'redis'] as const;

describeWith([...labNeeds, ...needs], 'a service whose agent loses track of it', () => {
  let hosts: Lab;
  beforeAll(async () => {
    hosts = await installedHosts();
    await setUpRing(hosts, 'expire=60 timeout=2 retries=5');
  });
  afterAll(() => hosts.dispose());

  test.each(Object.entries(services))('%s never answers at both sites', async (_, service) => {
    const places = [
      [one, addresses[one]],
      [two, addresses[two]],
    ] as const;
    const ring = { sites: places, client: arbitrator, say: hosts.say };
    await takeThroughFaults(ring, service);
    await removeService(ring);
  });
});
