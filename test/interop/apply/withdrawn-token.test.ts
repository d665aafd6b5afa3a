/** A token that an operator has deleted comes back only with a new invitation. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TASK_COMMAND } from '../../../core/api/task-routes.ts';
import { describeWith } from '../../support/requirements.ts';
import { chapterAddresses, hostNames, makeChapterHosts } from '../chapter/hosts.ts';
import { cloud, labNeeds, lyon, operate, paris, SLOW } from './applied-ring.ts';

describeWith(labNeeds, 'a ring of three sites', () => {
  let hosts;
  let ring: ReturnType<typeof operate<(typeof hostNames)[number]>>;
  const [first, second, third] = [paris, lyon, cloud].map((host) => chapterAddresses[host]);
  const admit = async (host) =>
    ring.say(host, 'geo join', await ring.say(paris, `geo invite ${chapterAddresses[host]}`));
  const hasAccess = async () => (await hosts.run(cloud, `geo booth config ${second}`)).code === 0;
  const knownHosts = () => ring.say(cloud, 'cat /var/lib/geobooth/known-hosts.json');
  /** What `geo apply` of release 0.6.0 asks of each site. */
  const completeTrust = (host) =>
    ring.say(host, `geo ${TASK_COMMAND}`, '{"node":null,"task":{"kind":"complete-trust"}}');

  beforeAll(async () => {
    hosts = await makeChapterHosts();
    ring = operate(hosts, hostNames);
    await ring.say(paris, `geo booth setup sites ${first} ${second} ${third} tickets db`);
    for (const host of [lyon, cloud]) await admit(host);
  }, SLOW.timeout);
  afterAll(() => hosts.dispose());

  test('completes missing trust only on request, and logs who gets the tokens', SLOW, async () => {
    await ring.say(cloud, `geo host deauth ${second}`);
    const before = await knownHosts();
    await hosts.run(cloud, 'geo diff');
    expect(await knownHosts()).toBe(before);
    await completeTrust(cloud);
    expect(await hasAccess()).toBe(true);
    expect(await ring.say(paris, 'grep tokens-sent /var/lib/geobooth/*/daemon.log')).toContain(
      third,
    );
  });

  test('keeps a deleted token deleted until the member is invited again', SLOW, async () => {
    const { tokens } = JSON.parse(await ring.say(lyon, 'geo token list --output-format json'));
    await ring.say(lyon, `geo token delete ${tokens.find(({ user }) => user === third).id}`);
    await hosts.run(cloud, 'geo export');
    expect(await completeTrust(cloud)).toContain(`geo invite ${third}`);
    // Now only the host that has deleted the token knows of it.
    await ring.say(cloud, `geo host deauth ${second}`);
    await ring.say(lyon, `geo host deauth ${third}`);
    for (const host of [cloud, lyon])
      expect(await completeTrust(host)).toContain('token-withdrawn');
    expect(await hasAccess()).toBe(false);
    await admit(cloud);
    expect(await hasAccess()).toBe(true);
  });
});
