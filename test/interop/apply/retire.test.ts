/** Types the runbook that replaces the holder of the ring of Getting started by a new host. */
import { expect, onTestFinished, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { chapterAddresses, hostNames, makeHosts } from '../chapter/hosts.ts';
import { retirement, yamlOf } from '../chapter/typed-pages.ts';
import { cloud, labNeeds, lyon, operate, paris, SLOW } from './applied-ring.ts';

const successor = 'cluster3-node1';
const addresses = { ...chapterAddresses, [successor]: '192.168.44.100' } as const;
const names = [...hostNames, successor] as const;

describeWith([...labNeeds, 'ocf-agents', 'nginx'], 'retiring the holder', () => {
  test('interrupts the service once, and leaves it protected by the new host', SLOW, async () => {
    const hosts = await makeHosts(addresses, names);
    onTestFinished(() => hosts.dispose());
    const ring = operate(hosts, names);
    const type = ({ host, command }, input = '') =>
      ring.say(host, `cd /etc/booth; set -o pipefail; ${command.replace('sudo ', '')}`, input);
    await ring.begin(yamlOf('docs/getting-started.md'), hostNames);
    await ring.apply(paris);
    await ring.untilProtected(paris, paris);

    const [standby, replace, join, ...rest] = retirement;
    await type(standby);
    const pid = await ring.say(lyon, 'cat /run/nginx.pid');
    const invitation = "grep -m 1 -oE 'geobooth1\\.\\S+' /run/said";
    await Promise.all([
      type({ ...replace, command: `${replace.command} 2>&1 | tee /run/said` }),
      ring.until(lyon, invitation).then(async () => type(join, await ring.say(lyon, invitation))),
    ]);
    for (const line of rest) await type(line);

    await ring.until(cloud, `geo status --check | grep '^OK.* next: ${successor} (ready)'`);
    expect(await ring.say(lyon, 'cat /run/nginx.pid')).toBe(pid);
    await ring.diff(lyon, 0);
    await ring.say(paris, 'test ! -e /etc/booth/booth.key && ! pgrep -x nginx');
    await ring.say(lyon, `geo move web ${successor}`);
    await ring.say(cloud, `wget -q -O /dev/null ${addresses[successor]}`);
  });
});
