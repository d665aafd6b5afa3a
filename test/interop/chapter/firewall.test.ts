/** With a wrong firewall rule, every member says whether a failover would work, and the rule that status names repairs the ring. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { arbitrator, hostNames, installedHosts, labNeeds, one, two } from './hosts.ts';
import { runService, setUpRing } from './service-ring.ts';

const EMPTY =
  'flush ruleset; add table ip f; add chain ip f incoming { type filter hook input priority 0; }; add chain ip f outgoing { type filter hook output priority 0; }';
const [READY, UNPROTECTED, UNCONFIRMED] = [
  '\\(ready\\)',
  'UNPROTECTED: [^;]*UDP',
  'failover not confirmed',
];
const fromArbitrator = 'incoming ip saddr 192.168.99.100';

describeWith([...labNeeds, 'nft'], 'a firewall', () => {
  let hosts: Lab;
  beforeAll(async () => {
    hosts = await installedHosts();
    await setUpRing(hosts, 'expire=20 timeout=1 retries=3');
    await runService(hosts);
  });
  afterAll(() => hosts.dispose());

  test.each<[string, string[], string, string, string?]>([
    [
      two,
      ['incoming udp dport 9929 drop', 'outgoing udp dport 9929 drop'],
      'incoming and outgoing UDP',
      UNPROTECTED,
    ],
    [two, [`${fromArbitrator} udp dport 9929 drop`], 'incoming UDP', UNPROTECTED],
    [two, ['outgoing udp dport 9929 drop'], 'outgoing UDP', UNPROTECTED],
    [arbitrator, ['incoming udp dport 9929 reject'], 'incoming UDP', UNPROTECTED],
    [arbitrator, ['incoming iif eth0 tcp dport 9929 reject'], 'incoming TCP', READY],
    [two, [`${fromArbitrator} tcp dport 9929 drop`], 'incoming TCP', READY, UNCONFIRMED],
  ])('at %s with %j', async (host, rules, missing, ...verdicts) => {
    const [verdict, atArbitrator = verdict] = verdicts;
    const token = await hosts.say(one, 'geo booth ticket term db');
    const wrong = rules.map((rule) => `add rule ip f ${rule}`);
    await hosts.say(host, `nft '${[EMPTY, ...wrong].join('; ')}'`);
    for (const member of hostNames) {
      const first = `^db up at ${one}[^;]*; [^;]*${member === arbitrator ? atArbitrator : verdict}`;
      const advice = `allow ${missing} port 9929 in the firewall of ${host}`;
      const expected = new RegExp(`${first}.* ${advice}`);
      await untilReported(hosts, member, expected);
      await untilSaid(hosts, member, 'geo status', expected);
    }
    if (missing.includes('outgoing')) {
      const move = await hosts.run(one, `geo move db ${two}`);
      expect(move).toMatchObject({ code: 1, stderr: expect.stringContaining('UDP') as unknown });
    }
    const protocol = missing.slice(-3).toLowerCase();
    for (const chain of missing.slice(0, -4).split(' and '))
      await hosts.say(host, `nft insert rule ip f ${chain} ${protocol} dport 9929 accept`);
    for (const member of hostNames)
      await untilReported(hosts, member, /^db up .*\(ready\)(?!.*firewall)/);
    expect(await hosts.say(one, 'geo booth ticket term db')).toBe(token);
  });
});
