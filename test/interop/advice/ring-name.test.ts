/** The advice for a ring that is not called `booth`, from its first grant on. */
import { onTestFinished } from 'vitest';
import { testWith } from '../../support/requirements.ts';
import { addresses, makeDatabaseHosts, sites } from '../postgres/database-hosts.ts';
import { untilUpOnce } from './advice-table.ts';
import { followAdvice } from './follow-advice.ts';
import { arbitrator, CREATE, serviceLabOf, TIMES } from './service-lab.ts';

const [one, two] = sites;
const typed = 'geo status --name shop';

testWith(
  ['linux', 'root', 'namespaces', 'geobooth-build'],
  'the advice acts on the ring that it is about',
  async () => {
    const hosts = await makeDatabaseHosts();
    onTestFinished(() => hosts.dispose());
    const { say } = hosts;
    const lab = { ...serviceLabOf(hosts), name: 'shop' };
    await say(
      one,
      `geo booth setup --name shop sites ${addresses[one]} ${addresses[two]} arbitrators ${addresses[arbitrator]} tickets db ${TIMES}`,
    );
    for (const host of [two, arbitrator])
      await say(
        host,
        await say(one, `geo invite --name shop ${addresses[host]} 2>/dev/null`).then((line) =>
          line.replace(/^sudo /, ''),
        ),
      );
    for (const site of sites) await say(site, `${CREATE} --name shop`);

    await followAdvice(lab, arbitrator, {
      problem: 'never-granted',
      runs: 'geo grant',
      source: 'first lines',
      says: /never been granted/,
      typed,
    });
    await untilUpOnce(lab);

    await say(two, 'geo booth stop --name shop');
    await followAdvice(lab, one, { problem: 'member-silent', runs: 'geo booth start', typed });

    await say(two, "echo '# edit' >>/etc/booth/shop.conf && geo booth reload --name shop");
    await followAdvice(lab, one, { problem: 'config-differs', runs: 'geo booth pull', typed });
    await untilUpOnce(lab, lab.members, true);
  },
);
