/**
 * `geo join` between real hosts, when it cannot succeed and when it is killed: every obstacle has its own code, and
 * nothing is left of a join that failed.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { printInvitation, readInvitation } from '../../../core/api/invitation.ts';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { findFaketime } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { makeChapterHosts, type ChapterHosts, type HostName } from './hosts.ts';
import { unitFile } from './typed-pages.ts';

const inviter = 'cluster1-node1';
const joiner = 'cluster2-node1';
const needs = ['linux', 'root', 'namespaces', 'nft', 'faketime', 'geobooth-build'] as const;
const STORY_MS = 600_000;

/** What a join makes. */
const TRACES = `find /etc/booth /etc/systemd/system /var/lib/geobooth/booth -type f -o -type l | grep -v '@.service$'
grep -o '"192.168.11.100"' /var/lib/geobooth/known-hosts.json; pgrep -f '[b]oothd daemon|[g]eobooth-(site|guard)'`;
const blocked = (rule: string): string =>
  `nft 'add table ip f; add chain ip f i { type filter hook input priority 0; }; add rule ip f i ${rule}'`;

describeWith(needs, 'a host that joins', () => {
  let hosts: ChapterHosts;
  let invitation = '';
  let other = '';

  /** Runs a line that must succeed. */
  async function done(host: HostName, line: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await hosts.run(host, line, input);
    expect(code, `${host}: ${line}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }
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
    const lines = await done(inviter, `geo invite ${joiner} arbitrator-node`);
    [invitation = '', other = ''] = lines.split('\n').map((line) => line.split(' ').at(-1) ?? '');
  };

  beforeAll(async () => {
    hosts = await makeChapterHosts([inviter, joiner]);
    for (const host of [inviter, joiner] as const)
      hosts.write(host, 'etc-systemd-system/booth@.service', unitFile('booth@.service'));
    const members = 'sites 192.168.11.100 192.168.22.100 arbitrators 192.168.99.100';
    await done(inviter, `geo booth setup ${members} tickets db expire=60 timeout=5 retries=3`);
    await invite();
  }, STORY_MS);
  afterAll(() => hosts.dispose(), STORY_MS);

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
  ] as const)(
    'is told of a closed port: %s',
    async (_, host, rule) => {
      await done(host, blocked(rule));
      expect(await join(invitation)).toEqual(['port-closed']);
      await done(host, 'nft flush ruleset');
      await untilNoTrace();
      expect(await done(inviter, 'geo token list')).not.toContain('administer');
    },
    STORY_MS,
  );

  test('keeps the files of another ring', async () => {
    await done(joiner, 'echo "site = 10.0.0.1" >/etc/booth/booth.conf');
    expect(await join(invitation)).toEqual(['file-already-exists']);
    expect(await done(joiner, 'cat /etc/booth/* && rm /etc/booth/*')).toBe('site = 10.0.0.1\n');
  });

  test(
    'finishes what was killed, or takes all of it back',
    async () => {
      const killWhen = (condition: string): Promise<string> =>
        done(
          joiner,
          `geo join ${invitation} & until ${condition}; do sleep 0.01; done; kill -9 $! || true`,
        );
      await killWhen('[ -e /etc/booth/booth.conf.joining ]');
      await killWhen('[ -e /etc/booth/booth.conf ]');
      await killWhen('[ -e /etc/systemd/system/multi-user.target.wants/booth@booth.service ]');
      await killWhen('[ -e /var/run/booth/booth.pid ]');
      await done(joiner, blocked('tcp dport 19929 reject'));
      const note = '/etc/booth/booth.conf.joining';
      await done(joiner, `touch -d '2 hours ago' ${note}`);
      expect(await join(invitation)).toEqual(['port-closed']);
      expect(await traces(), 'a member for hours').toContain('journal');
      await done(joiner, `touch ${note}`);
      expect(await join(invitation)).toEqual(['port-closed']);
      await done(joiner, 'nft flush ruleset');
      await untilNoTrace();

      await killWhen('grep -q member /var/lib/geobooth/booth/api-tokens.json');
      await killWhen('[ -e /var/lib/geobooth/known-hosts.json ]');
      expect(await join(invitation)).toEqual([]);
      await done(inviter, 'geo booth config 192.168.22.100');
      await done(joiner, 'geo booth config 192.168.11.100');
      // The daemon writes these by itself, once it has heard from the others.
      const before = await waitUntil('the daemon to remember its ring', async () => {
        const found = await traces();
        return found.includes('/known-members.json') && found.includes('/ring-id') && found;
      });
      const again = await done(joiner, 'geo join --output-format json', invitation);
      expect(JSON.parse(again)).toEqual({ changes: [], findings: [] });
      expect(await traces()).toBe(before);
    },
    STORY_MS,
  );

  test(
    'is told of an invitation that is used up, or expired',
    async () => {
      await done(joiner, 'geo booth stop && geo booth disable && geo booth destroy');
      expect(await join(invitation)).toEqual(['invitation-used']);
      await invite();
      const tokens = '/var/lib/geobooth/booth/api-tokens.json';
      await done(
        inviter,
        `geo booth stop && sed -i 's/"expiresEpochMs": 1/"expiresEpochMs": /' ${tokens}`,
      );
      await done(inviter, 'geo booth start');
      expect(await join(invitation)).toEqual(['invitation-expired']);
    },
    STORY_MS,
  );
});

describeWith([...needs, 'pacemaker'], 'a site whose cluster brings up its address', () => {
  let hosts: ChapterHosts | null = null;
  afterAll(() => hosts?.dispose(), STORY_MS);

  test(
    'invites without it, and is heard when the cluster runs the daemon',
    async () => {
      const made = await makeChapterHosts([inviter, 'arbitrator-node']);
      hosts = made;
      const done = async (host: HostName, line: string, input = ''): Promise<string> => {
        const { code, stdout, stderr } = await made.run(host, line, input);
        expect(code, `${host}: ${line}\n${stdout}${stderr}\n${made.logs(host)}`).toBe(0);
        return stdout;
      };
      for (const name of ['booth@.service', 'geobooth-host.service'] as const)
        for (const host of [inviter, 'arbitrator-node'] as const)
          made.write(host, `etc-systemd-system/${name}`, unitFile(name));
      const address = '192.168.11.7';
      const route = 'ip route add default via 192.168.11.254';
      await done(inviter, `ip addr flush eth0; ip addr add ${address}/24 dev eth0; ${route}`);
      await startPacemakerSite('site1', [{ ...made.host(inviter), address }]);

      const members = 'sites 192.168.11.100 192.168.22.100 arbitrators 192.168.99.100';
      await done(inviter, `geo booth setup ${members} tickets db expire=60 timeout=5 retries=3`);
      const invite = 'geo invite arbitrator-node';
      expect((await made.run(inviter, invite)).stderr).toContain('run "geo host serve" first');
      made.startUnits(inviter);
      const patience = { timeoutMs: 60_000, everyMs: 1000 };
      const invited = async (): Promise<string | false> => {
        const { code, stdout } = await made.run(inviter, invite);
        return code === 0 && stdout;
      };
      const invitation = await waitUntil('an invitation', invited, patience);
      await done('arbitrator-node', 'geo join', invitation);
      await done(inviter, 'geo booth create ip 192.168.11.100 --wait=60');
      await done('arbitrator-node', 'geo booth config 192.168.11.100');
      const isHeard = async (): Promise<boolean> =>
        /^ {2}arbitrator-node +arbitrator 192\.168\.99\.100: answer(?:s|ed \d.* ago)$/m.test(
          await done(inviter, 'geo status'),
        );
      await waitUntil('the arbitrator to be heard', isHeard, patience);
    },
    STORY_MS,
  );
});

function withOtherCertificate(text: string): string {
  const read = readInvitation(text);
  if (read === null || read === 'other-format') throw new Error('no invitation');
  return printInvitation({ ...read, token: { ...read.token, fingerprint: 'ab'.repeat(32) } });
}
