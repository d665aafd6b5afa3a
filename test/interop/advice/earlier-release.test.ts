/** The advice of `geo doctor` for a database that release 0.6.0 has set up. */
import { onTestFinished } from 'vitest';
import { untilReported } from '../../lab/until.ts';
import { buildRelease } from '../../released/build-release.ts';
import { distDirectory } from '../../support/machine.ts';
import { testWith } from '../../support/requirements.ts';
import { arbitrator, hostNames, labNeeds, one, two } from '../chapter/hosts.ts';
import { setUpRing } from '../chapter/service-ring.ts';
import { installDebianClusters, makeDatabaseHosts } from '../postgres/database-hosts.ts';
import { INCLUDED, PASSWORD_FILE, startPgBouncer } from '../postgres/pgbouncer.ts';
import { followAdvice } from './follow-advice.ts';
import { hostOf } from './service-lab.ts';

const HOME = '/usr/lib/geobooth-under-test';
const source = 'doctor';

testWith(
  [...labNeeds, 'postgresql', 'pgbouncer'],
  'the advice closes what an earlier release has left open',
  async () => {
    const [old, hosts] = [await buildRelease('0.6.0'), await makeDatabaseHosts()];
    onTestFinished(() => hosts.dispose());
    const { say } = hosts;
    const install = (host, programs: string) =>
      say(
        host,
        `cp -a ${programs} ${HOME}.new && { [ ! -e ${HOME} ] || mv ${HOME} ${HOME}.old; } && mv ${HOME}.new ${HOME} && ln -sf ${HOME}/{geo,boothd,booth} /usr/local/sbin`,
      );
    const untilInSync = () => untilReported(hosts, one, /\(ready, in sync\)/);
    for (const host of hostNames) await install(host, old);
    await installDebianClusters(hosts);
    await setUpRing(hosts, 'expire=60 renewal-freq=5 timeout=1 retries=3');
    await say(one, 'geo postgres primary db');
    await say(two, 'geo postgres standby db --replace-data');
    await startPgBouncer(hosts, one);
    await say(
      one,
      `geo postgres pooler add db 127.0.0.1:6432 --include ${INCLUDED} --password-file ${PASSWORD_FILE}`,
    );
    for (const host of [two, one, arbitrator]) {
      await install(host, distDirectory);
      await say(host, 'geo booth restart');
      await untilInSync();
    }

    const ring = { hosts, hostOf, members: hostNames };
    await followAdvice(ring, one, {
      problem: 'orders-use-password',
      runs: 'geo postgres rotate-password',
      source,
    });
    // One run ends both problems, so both are read before it.
    await followAdvice(ring, one, {
      problem: 'replication-unverified',
      runs: 'geo booth secure',
      source,
      first: [
        /TLS/,
        () =>
          followAdvice(ring, one, {
            problem: 'pooler-unverified',
            runs: 'geo booth secure',
            source,
          }),
      ],
    });
    await untilInSync();
  },
);
