/**
 * `geo join` between real hosts, when it cannot succeed and when it is killed: every obstacle has its own code, and
 * nothing is left of a join that failed.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { printInvitation, readInvitation } from '../../../core/api/invitation.ts';
import type { Lab } from '../../lab/lab.ts';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { invitationIn } from '../../lab/ring.ts';
import { untilSaid } from '../../lab/until.ts';
import { findFaketime } from '../../support/machine.ts';
import { describeWith, testWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { arbitrator, installedHosts, labNeeds } from './hosts.ts';
import { hostsOfTest } from './service-ring.ts';

const inviter = 'cluster1-node1';
const joiner = 'cluster2-node1';
const needs = [...labNeeds, 'nft', 'faketime'] as const;

/** What a join makes. */
const TRACES = `find /etc/booth /etc/systemd/system /var/lib/geobooth/booth -type f -o -type l | grep -vE 'system/[^/]*.service$'
grep -o '"192.168.11.100"' /var/lib/geobooth/known-hosts.json; pgrep -f '[b]oothd daemon|[g]eobooth-(site|guard)'`;
const SETUP =
  'geo booth setup sites 192.168.11.100 192.168.22.100 arbitrators 192.168.99.100 tickets db expire=60 timeout=5 retries=3';
const blocked = (rule: string): string =>
  `nft 'add table ip f; add chain ip f i { type filter hook input priority 0; }; add rule ip f i ${rule}'`;

describeWith(needs, 'a host that joins', () => {
  let hosts: Lab;
  let invitation = '';
  let other = '';

  /** The codes of the errors of a join; empty: it succeeded. */
  async function join(text: string, before = ''): Promise<readonly string[]> {
    const line = `${before} geo join --output-format json`;
    const { stdout, stderr } = await hosts.run(joiner, line, text);
    const { findings } = JSON.parse(stdout) as { findings: { code: string }[] };
    expect(stderr).not.toContain(text.split('.').at(-1));
    return findings.map(({ code }) => code);
  }
  const traces = async (): Promise<string> => (await hosts.run(joiner, TRACES)).stdout;
  /** A daemon frees its lock just before it ends, and its guard ends after it. */
  const untilNoTrace = () =>
    waitUntil('the host to be as before', async () => {
      const left = await traces();
      if (left === '') return true;
      throw new Error(left);
    });
  const invite = async (): Promise<void> => {
    const lines = await hosts.say(inviter, `geo invite ${joiner} arbitrator-node 2>/dev/null`);
    [invitation = '', other = ''] = lines.split('\n').map((line) => line.split(' ').at(-1) ?? '');
  };

  beforeAll(async () => {
    hosts = await installedHosts([inviter, joiner]);
    await hosts.say(inviter, SETUP);
    await invite();
  });
  afterAll(() => hosts.dispose());

  const ahead = `LD_PRELOAD=${findFaketime() ?? ''} FAKETIME=+120 FAKETIME_DONT_FAKE_MONOTONIC=1`;
  test.each([
    ['a part of an invitation', 'invitation-form', () => join(invitation.slice(0, -1))],
    ['the invitation of another member', 'invitation-other-member', () => join(other)],
    ['another certificate', 'certificate-other', () => join(withOtherCertificate(invitation))],
    ['a clock that is 2 min ahead', 'clock-differs', () => join(invitation, ahead)],
  ])('is told of %s', async (_, code, attempt) => {
    expect(await attempt()).toEqual([code]);
    await untilNoTrace();
  });

  test.each([
    ['HTTPS at the other host', inviter, 'tcp dport 19929 reject'],
    ['TCP at the other host', inviter, 'tcp dport 9929 reject'],
    ['HTTPS', joiner, 'tcp dport 19929 reject'],
    ['TCP', joiner, 'tcp dport 9929 reject'],
    ['UDP', joiner, 'udp dport 9929 drop'],
    ['UDP at the other host', inviter, 'udp dport 9929 drop'],
  ] as const)('reports a closed port: %s', async (_, host, rule) => {
    await hosts.say(host, blocked(rule));
    expect(await join(invitation)).toEqual(['port-closed']);
    await hosts.say(host, 'nft flush ruleset');
    await untilNoTrace();
    expect(await hosts.say(inviter, 'geo token list')).not.toContain('administer');
  });

  test('keeps the files of another ring', async () => {
    await hosts.say(joiner, 'echo "site = 10.0.0.1" >/etc/booth/booth.conf');
    expect(await join(invitation)).toEqual(['file-already-exists']);
    expect(await hosts.say(joiner, 'cat /etc/booth/* && rm /etc/booth/*')).toBe('site = 10.0.0.1');
  });

  test('finishes what was killed, or takes all of it back', async () => {
    const killWhen = (condition: string): Promise<string> =>
      hosts.say(
        joiner,
        `geo join ${invitation} & until ${condition}; do sleep 0.01; done; kill -9 $! || true`,
      );
    await killWhen('[ -e /etc/booth/booth.conf.joining ]');
    await killWhen('[ -e /etc/booth/booth.conf ]');
    await killWhen('[ -e /etc/systemd/system/multi-user.target.wants/booth@booth.service ]');
    await killWhen('[ -e /var/run/booth/booth.pid ]');
    await hosts.say(joiner, blocked('tcp dport 19929 reject'));
    const note = '/etc/booth/booth.conf.joining';
    await hosts.say(joiner, `touch -d '2 hours ago' ${note}`);
    expect(await join(invitation)).toEqual(['port-closed']);
    expect(await traces(), 'a member for hours').toContain('journal');
    await hosts.say(joiner, `touch ${note}`);
    expect(await join(invitation)).toEqual(['port-closed']);
    await hosts.say(joiner, 'nft flush ruleset');
    await untilNoTrace();

    await killWhen('grep -q member /var/lib/geobooth/booth/api-tokens.json');
    await killWhen('[ -e /var/lib/geobooth/known-hosts.json ]');
    expect(await join(invitation)).toEqual([]);
    await hosts.say(inviter, 'geo booth config 192.168.22.100');
    await hosts.say(joiner, 'geo booth config 192.168.11.100');
    // The daemon writes these by itself, once it has heard from the others.
    const before = await waitUntil('the daemon to remember its ring', async () => {
      const found = await traces();
      return found.includes('/known-members.json') && found.includes('/ring-id') && found;
    });
    const again = await hosts.say(joiner, 'geo join --output-format json 2>/dev/null', invitation);
    expect(JSON.parse(again)).toEqual({ changes: [], findings: [] });
    expect(await traces()).toBe(before);
  });

  test('reports an invitation that was used or has expired', async () => {
    await hosts.say(joiner, 'geo booth stop && geo booth disable && geo booth destroy');
    expect(await join(invitation)).toEqual(['invitation-used']);
    await invite();
    const tokens = '/var/lib/geobooth/booth/api-tokens.json';
    await hosts.say(
      inviter,
      `geo booth stop && sed -i 's/"expiresEpochMs": 1/"expiresEpochMs": /' ${tokens}`,
    );
    await hosts.say(inviter, 'geo booth start');
    expect(await join(invitation)).toEqual(['invitation-expired']);
  });
});

testWith(
  [...needs, 'pacemaker'],
  'a site whose cluster brings up its address invites without it, and is heard when the cluster runs the daemon',
  async () => {
    const hosts = await hostsOfTest([inviter, arbitrator]);
    const address = '192.168.11.7';
    const route = 'ip route add default via 192.168.11.254';
    await hosts.say(inviter, `ip addr flush eth0; ip addr add ${address}/24 dev eth0; ${route}`);
    await startPacemakerSite('site1', [{ ...hosts.host(inviter), address }]);

    await hosts.say(inviter, SETUP);
    const invite = `geo invite ${arbitrator}`;
    expect((await hosts.run(inviter, invite)).stderr).toContain('run "geo host serve" first');
    hosts.startUnits(inviter);
    await hosts.say(arbitrator, 'geo join', invitationIn(await untilSaid(hosts, inviter, invite)));
    await hosts.say(inviter, 'geo booth create ip 192.168.11.100 --wait=60');
    await hosts.say(arbitrator, 'geo booth config 192.168.11.100');
    const isHeard = / arbitrator-node arbitrator 192\.168\.99\.100: answer(?:s|ed \d[^:]* ago)/;
    await untilSaid(hosts, inviter, 'geo status', isHeard);
  },
);

function withOtherCertificate(text: string): string {
  const read = readInvitation(text);
  if (read === null || read === 'other-format') throw new Error('no invitation');
  return printInvitation({ ...read, token: { ...read.token, fingerprint: 'ab'.repeat(32) } });
}
