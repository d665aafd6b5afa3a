/** The advice for a ring that is not called `booth`, from its first grant on. */
import { testWith } from '../../support/requirements.ts';
import { addresses, arbitrator, labNeeds, one, sites, two } from '../chapter/hosts.ts';
import { CREATE, hostsOfTest, TIMES } from '../chapter/service-ring.ts';
import { untilUpOnce } from './advice-table.ts';
import { followAdvice } from './follow-advice.ts';
import { serviceLabOf } from './service-lab.ts';

const typed = 'geo status --name shop';

testWith(labNeeds, 'the advice acts on the ring that it is about', async () => {
  const hosts = await hostsOfTest();
  const { say } = hosts;
  const lab = { ...serviceLabOf(hosts), name: 'shop' };
  await say(
    one,
    `geo booth setup --name shop sites ${addresses[one]} ${addresses[two]} arbitrators ${addresses[arbitrator]} tickets db ${TIMES}`,
  );
  for (const host of [two, arbitrator]) {
    const join = await say(one, `geo invite --name shop ${addresses[host]} 2>/dev/null`);
    await say(host, join.replace(/^sudo /, ''));
  }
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
});
