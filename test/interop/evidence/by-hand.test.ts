/** What an operator does by hand: starts or unties a service at the site without the ticket, or cleans up a resource. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { arbitrator, installedHosts, labNeeds, one, two } from '../chapter/hosts.ts';
import { runService, setUpRing, untilUpAt } from '../chapter/service-ring.ts';
import { history, untilRecorded } from './records.ts';

describeWith(labNeeds, 'an operator who works by hand', () => {
  let hosts: Lab;
  const untilDanger = () => untilReported(hosts, arbitrator, /^db DANGER/);
  const untilUp = () => untilReported(hosts, arbitrator, /^db up at cluster1-node1/);
  beforeAll(async () => {
    hosts = await installedHosts();
    await setUpRing(hosts, 'expire=30 renewal-freq=5 timeout=1 retries=3');
    const create = (id: string) =>
      `geo resource create ${id} ocf:geobooth:dummy state=/run/${id} op monitor interval=2s stop timeout=3s --ticket db`;
    await runService(
      hosts,
      `set -e; ${create('first')}; ${create('second')}; ${create('third')}
geo constraint order first then second; geo constraint order second then third`,
    );
  });
  afterAll(() => hosts.dispose());

  test('restarts no resource that is ordered after the one that is cleaned up', async () => {
    await hosts.say(one, 'rm /run/first');
    await untilSaid(hosts, one, 'geo resource failcount show', /first/);
    // A stop removes the file of the agent, and with it this mark.
    await hosts.say(one, 'geo resource enable third --wait && echo mark >>/run/third');

    await hosts.say(one, 'geo resource cleanup first && geo resource enable third --wait');
    expect(await hosts.say(one, 'geo resource failcount show')).not.toContain('first');
    expect(await hosts.say(one, 'cat /run/third')).toContain('mark');
  });

  test('finds in the history that a resource has run untied at the standby', async () => {
    await untilUpAt(hosts, one);
    expect(await history(hosts, arbitrator, 'ran-without-ticket')).toEqual([]);
    await hosts.say(two, 'geo constraint ticket remove db first --force');
    await untilDanger();
    await untilRecorded(hosts, arbitrator, 'ran-without-ticket');
    await hosts.say(two, 'geo constraint ticket add db first');
    await untilUp();
  });

  test('sees DANGER as long as a frozen or unmanaged resource runs at the standby', async () => {
    const create = `set -e; geo resource create svc ocf:geobooth:dummy state=/run/svc op stop timeout=3s --disabled
geo constraint ticket add db svc loss-policy=freeze; geo resource enable svc`;
    await hosts.say(one, create);
    await hosts.say(two, await hosts.say(one, 'geo resource config svc --output-format cmd'));
    await untilUpAt(hosts, one);
    await hosts.say(two, 'test ! -e /run/svc');
    expect(await hosts.say(one, 'geo constraint ticket remove db svc --dry-run')).toContain(
      'starts-without-ticket',
    );

    for (const line of [
      'true',
      'geo property set maintenance-mode=true; geo constraint ticket remove db svc; geo constraint ticket add db svc',
    ]) {
      await hosts.say(two, `${line}; touch /run/svc`);
      await untilDanger();
      await hosts.say(two, 'rm /run/svc');
      await untilUp();
    }
  });
});
