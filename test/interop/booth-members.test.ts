// What geobooth does in a ring where other members run Debian's booth. The rings mostly wait, so they run at the same time.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Explanation } from '../../core/ring/view/explanation.ts';
import { addressOf, type BoothRing, onBoothRing, ticketLines } from '../lab/booth-ring.ts';
import { installGeobooth, stateDirectoryOf } from '../lab/members.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';

const { site1, site2, arbitrator } = addressOf;
const needs = ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'] as const;
const PATIENCE = { timeoutMs: 90_000, everyMs: 500 };
const plan = {
  lines: ticketLines(['T'], { expireSeconds: 18, timeoutSeconds: 2, retries: 3 }),
  key: 'the key of the ring\n',
};

const geo = ({ lab }: BoothRing, host: string, words: string) =>
  lab.run(host, `${distDirectory}/geo ${words} --state-dir ${stateDirectoryOf(lab.host(host))}`);

async function grantAtSite1(ring: BoothRing): Promise<void> {
  await ring.untilVoting();
  const granted = await ring.run('geobooth', 'site1', ['booth', 'grant', '-w', 'T']);
  expect(granted.code, granted.stderr).toBe(0);
  await ring.untilLeader('T', site1);
}

async function explainMembers(ring: BoothRing): Promise<void> {
  await ring.start({ site1: 'geobooth', site2: 'c', arbitrator: 'c' });
  const explainBoth = async () => {
    const { stdout, stderr } = await geo(ring, 'site1', 'booth ticket explain T --json');
    const { findings } = JSON.parse(stdout) as Explanation;
    if (findings.filter(({ state }) => state === 'booth-member').length === 2) return findings;
    throw new Error(stdout + stderr);
  };
  const findings = await waitUntil('both to be known as booth daemons', explainBoth, PATIENCE);
  const named = findings.flatMap(({ state, member }) => (state === 'booth-member' ? member : []));
  expect(named.toSorted()).toEqual([site2, arbitrator]);
  // There is no cluster behind the shim.
  expect(findings.map(({ state }) => state)).toContain('cluster-unseen');
  for (const host of ['site2', 'arbitrator'])
    expect(ring.member(host).log()).not.toMatch(/unknown|invalid|MRep/i);
}

async function moveThereAndBack(ring: BoothRing): Promise<void> {
  await ring.start({ site1: 'geobooth', site2: 'c', arbitrator: 'geobooth' });
  await grantAtSite1(ring);
  const move = (words: string) => geo(ring, 'arbitrator', `booth ticket move T --to ${words}`);
  const expectArrival = async (words: string, from: string, to: string): Promise<void> => {
    const { code, stderr } = await move(words);
    expect(code, stderr).toBe(0);
    await ring.untilGranted(to, 'T', true, { timeoutMs: 10_000 });
    await ring.untilGranted(from, 'T', false, { timeoutMs: 10_000 });
  };
  const { stdout, stderr } = await move(`${site2} --dry-run`);
  expect(stdout, stderr).toContain(`${site2} runs booth, which gives no reports`);
  await expectArrival(site2, 'site1', 'site2');
  // The shim is only crm_ticket, so nobody can say what would run there.
  expect(await move(site1)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('use --force to override'),
  });
  await expectArrival(`${site1} --force`, 'site2', 'site1');
}

/** booth reads its key at the start, and knows no other. */
async function changeKey(ring: BoothRing): Promise<void> {
  const sites = ['site1', 'site2'];
  const writeKey = (host: string) =>
    ring.lab.host(host).writeConfiguration('booth.key', 'the next key of the ring\n', 0o600);
  const untilLogged = (host: string, text: string) =>
    waitUntil(`${host} to log ${text}`, () => ring.member(host).log().includes(text), PATIENCE);
  await ring.start({ site1: 'geobooth', site2: 'geobooth', arbitrator: 'c' });
  await grantAtSite1(ring);
  for (const site of sites) {
    await writeKey(site);
    ring.member(site).process.signal('SIGHUP');
    await untilLogged(site, 'a new key is in use');
  }
  await ring.untilLeader('T', site1, { at: sites });
  expect(ring.member('site1').log()).not.toContain('every member has the new key');
  await writeKey('arbitrator');
  await ring.member('arbitrator').process.kill();
  await ring.start({ arbitrator: 'c' });
  for (const site of sites) await untilLogged(site, 'every member has the new key');
  await ring.untilLeader('T', site1);
}

async function arbitrateAsInManual(ring: BoothRing): Promise<void> {
  const manual = readFileSync('docs/arbitrators.md', 'utf8');
  const [serve, reload] = [...manual.matchAll(/^ {4}sudo (.*)$/gm)].map(([, line]) => line);
  const host = ring.lab.host('arbitrator');
  await installGeobooth(host);
  const daemon = await host.spawn('bash', ['-c', `exec ${serve}`]);
  const untilLogged = (text: string) =>
    waitUntil(text, () => daemon.output().includes(text) || expect.fail(daemon.output()), PATIENCE);
  await untilLogged('rings served: 1');
  await ring.start({ site1: 'c', site2: 'c' });
  await untilLogged('abstention-ended');
  await ring.lab.say('site1', 'booth grant -F -w T');
  await ring.untilLeader('T', site1, { at: ['arbitrator'] });
  await host.say(reload);
  await untilLogged('read again');
  await ring.member('site1').process.kill();
  await ring.untilLeader('T', site2, { at: ['arbitrator'] });
}

describeWith(needs, 'beside members that run booth', () => {
  test.concurrent.each([
    ['geobooth says what it cannot know of them, and never asks for a report', explainMembers],
    ['a ticket moves to a site with booth, and back', moveThereAndBack],
    ['geobooth takes a new key while it runs, and booth at its next start', changeKey],
    ["the manual's arbitrator of many rings lets two sites fail over", arbitrateAsInManual],
  ])('%s', (_, play) => onBoothRing(plan, play));
});
