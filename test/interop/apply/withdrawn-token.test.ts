/** A token that an operator has deleted comes back only with a new invitation. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TASK_COMMAND } from '../../../core/api/task-routes.ts';
import type { Lab } from '../../lab/lab.ts';
import { admit, buildRing } from '../../lab/ring.ts';
import { describeWith } from '../../support/requirements.ts';
import { chapterAddresses, hostNames, installedHosts, labNeeds } from '../chapter/hosts.ts';
import { cloud, lyon, paris } from './ring-file.ts';

describeWith(labNeeds, 'a ring of three sites', () => {
  let hosts: Lab;
  const [second, last] = [lyon, cloud].map((host) => chapterAddresses[host]);
  const hasAccess = async () => (await hosts.run(cloud, `geo booth config ${second}`)).code === 0;
  const knownHosts = () => hosts.say(cloud, 'cat /var/lib/geobooth/known-hosts.json');
  /** What `geo apply` of release 0.6.0 asks of each site. */
  const completeTrust = (host) =>
    hosts.say(host, `geo ${TASK_COMMAND}`, '{"node":null,"task":{"kind":"complete-trust"}}');

  beforeAll(async () => {
    hosts = await installedHosts();
    await buildRing(hosts, { sites: hostNames, tickets: 'db' });
  });
  afterAll(() => hosts.dispose());

  test('completes missing trust only on request, and logs who gets the tokens', async () => {
    await hosts.say(cloud, `geo host deauth ${second}`);
    const before = await knownHosts();
    await hosts.run(cloud, 'geo diff');
    expect(await knownHosts()).toBe(before);
    await completeTrust(cloud);
    expect(await hasAccess()).toBe(true);
    expect(await hosts.say(paris, 'grep tokens-sent /var/lib/geobooth/*/daemon.log')).toContain(
      last,
    );
  });

  test('keeps a deleted token deleted until the member is invited again', async () => {
    const { tokens } = JSON.parse(await hosts.say(lyon, 'geo token list --output-format json'));
    await hosts.say(lyon, `geo token delete ${tokens.find(({ user }) => user === last).id}`);
    await hosts.run(cloud, 'geo export');
    expect(await completeTrust(cloud)).toContain(`geo invite ${last}`);
    // Now only the host that has deleted the token knows of it.
    await hosts.say(cloud, `geo host deauth ${second}`);
    await hosts.say(lyon, `geo host deauth ${last}`);
    for (const host of [cloud, lyon])
      expect(await completeTrust(host)).toContain('token-withdrawn');
    expect(await hasAccess()).toBe(false);
    await admit(hosts, paris, cloud);
    expect(await hasAccess()).toBe(true);
  });
});
