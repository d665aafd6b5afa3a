/** The manual's ring of two sites, typed on real hosts: set up, lose the holder, take over, and repair the double grant. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { makeChapterHosts, type ChapterHosts, type HostName } from './hosts.ts';
import { untilSaid } from './say.ts';
import { twoSites, unitFile, type TypedLine } from './typed-pages.ts';

const sites = ['cluster1-node1', 'cluster2-node1'] as const;
const [one, two] = sites;
const [setUp = [], takeOver = [], repair = []] = twoSites;
const REVOKE = 'geo revoke web cluster1-node1';
const needs = ['linux', 'root', 'namespaces', 'nft', 'geobooth-build'] as const;
const STORY_MS = 300_000;

describeWith(needs, 'two sites without an arbitrator', () => {
  let hosts: ChapterHosts;
  let invitation = '';

  /** Returns all that the lines print. */
  async function type(lines: readonly TypedLine[]): Promise<string> {
    expect(lines).not.toEqual([]);
    let said = '';
    for (const { host, command } of lines) {
      const line = command.replace(/^sudo /, '');
      const { code, stdout, stderr } = await hosts.run(host, line, invitation);
      expect(code, `${host}: ${line}\n${stdout}${stderr}`).toBe(0);
      if (line.includes(' invite ')) invitation = stdout.trim().split(' ').at(-1) ?? '';
      said += stdout + stderr;
    }
    return said;
  }
  const says = (host: HostName, line: string, expected: RegExp) =>
    untilSaid(hosts, host, line, expected);

  beforeAll(async () => {
    hosts = await makeChapterHosts(sites);
    for (const host of sites)
      hosts.write(host, 'etc-systemd-system/booth@.service', unitFile('booth@.service'));
  }, STORY_MS);
  afterAll(() => hosts.dispose(), STORY_MS);

  test('are set up with a warning, and nothing else is wrong', { timeout: STORY_MS }, async () => {
    expect(await type(setUp)).toContain('cannot fail over automatically');
    const status = await says(two, 'geo status', /^web up at cluster1-node1/);
    expect(status).toContain('no automatic failover');
    expect(status).not.toMatch(/stops all tickets|arbitrator/);
  });

  test(
    'an operator starts the service at the site that is left, and can stop and start it again',
    { timeout: STORY_MS },
    async () => {
      await hosts.cutPower(one);
      const status = await says(two, 'geo status', /only if nothing runs at cluster1-node1/);
      expect(status).not.toMatch(/are needed|neither take/);
      await type(takeOver);
      await says(two, 'geo status', /^web up at cluster2-node1/);
      await type([{ host: two, command: 'geo revoke web' }]);
      await says(two, 'geo resource status', /Stopped/);
      await type([{ host: two, command: 'geo grant web' }]);
      await says(two, 'geo status', /^web up at cluster2-node1/);
    },
  );

  test(
    'when the lost site returns, both sites say that the ticket is held twice, and name the same remedy',
    { timeout: STORY_MS },
    async () => {
      await hosts.restorePower(one);
      for (const host of sites) {
        for (const line of ['geo status', 'geo booth ticket explain web', 'geo doctor'])
          await says(host, line, new RegExp(`HELD TWICE.*${REVOKE}`));
        await says(host, 'geo move web --dry-run', /held twice.*geo revoke web/);
        await says(host, 'booth list', /granted to multiple sites.*Revoke the ticket/);
        await says(host, 'geo metrics', /standing="held-twice"\} 1/);
        await says(host, 'geo history web', /must stop: geo revoke web/);
      }
      expect(hosts.logs(one)).toContain('must stop: geo revoke web');
    },
  );

  test(
    'the revoke leaves one holder, and a move brings the ticket back',
    { timeout: STORY_MS },
    async () => {
      expect(repair[0]?.command).toBe(`sudo ${REVOKE}`);
      await type(repair.slice(0, 1));
      for (const host of sites) await says(host, 'geo status', /^web up at cluster2-node1/);
      await says(one, 'geo resource status', /Stopped/);
      await type(repair.slice(1));
      for (const host of sites) await says(host, 'geo status', /^web up at cluster1-node1/);
    },
  );
});
