/** Nights of one member that the others do not hear, or do not believe: what it says of itself, and of a ticket. */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Explanation } from '../../../core/ring/view/explanation.ts';
import { describeWith } from '../../support/requirements.ts';
import { TICKET } from '../member-process.ts';
import { KEY, makeRing, type Ring } from '../ring.ts';
import { setClockOffset } from '../wall-clock.ts';
import { shortLease } from './short-lease.ts';
import { askSurfaces, expectTold } from './surfaces.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'faketime', 'geobooth-build'] as const;
describeWith(needs, 'nights of a member by itself', () => {
  let ring: Ring;
  let [site1, site2, arbitrator] = ['', '', ''];

  const explained = (member: number, isSo: (seen: Explanation) => boolean) =>
    ring.until(member, `/tickets/${TICKET}/explain`, isSo);
  const allSay = async (member: number, cause: RegExp) => {
    const { list, history, ...told } = await askSurfaces(ring, member);
    expectTold({ list, history, ...told }, cause, {
      history: 'it tells of tickets, not of members',
      list: 'it answers in the words of booth',
    });
    return { list, told: Object.values(told) };
  };

  beforeAll(async () => {
    ring = await makeRing({ hasHosts: true, ticket: shortLease });
    [site1, site2, arbitrator] = ring.addresses;
    writeFileSync(ring.keyPathOf(2), 'a key of another ring');
    await Promise.all(ring.members.map((member) => ring.start(member)));
  });
  afterAll(() => ring.close());

  test('its key differs: it says so, and what to type there', async () => {
    const seen = await explained(2, ({ findings }) =>
      findings.some(({ state, member }) => state === 'key-refused' && member === site2),
    );
    expect(seen).toMatchObject({
      standing: 'holder-silent',
      summary: `the holder of t is unknown here: the key here differs from that of ${site1} and ${arbitrator}; another site may hold it`,
      findings: expect.arrayContaining([
        expect.objectContaining({
          message: expect.stringContaining(`on ${site2}: geo booth pull ${site1} --force`),
        }),
      ]),
    });
    await allSay(2, /the key here differs/);
    await explained(1, ({ findings }) =>
      findings.some(({ state, member }) => state === 'key-refused' && member === site2),
    );
    writeFileSync(ring.keyPathOf(2), KEY);
    await ring.say(2, 'booth reload');
    await explained(2, ({ standing }) => standing === 'never-granted');
  });

  test('its booth.conf is newer than that of the others: how they get it', async () => {
    ring.editConfig((text) => text.replace('expire = 6', 'expire = 7'), [2]);
    await ring.say(2, 'booth reload');
    const differs = ({ findings }: Explanation) =>
      findings.some(({ state }) => state === 'config-differs');
    await explained(1, differs);
    await allSay(1, /has a newer booth\.conf than/);
    ring.editConfig(() => ring.text);
    await ring.say(2, 'booth reload');
    await explained(1, (seen) => !differs(seen));
  });

  test('a holder that is cut off does not know who holds the ticket; a grant there wins nothing', async () => {
    const grant = () => ring.booth(1, `grant ${TICKET}`);
    const first = await grant();
    expect(first.code, first.stdout + first.stderr).toBe(0);
    await ring.trust(1, [2, 3]);
    await ring.lab.network.cut('site1', ['site2', 'arbitrator1']);
    const synced = ring.geo(1, 'booth sync', ring.knownHostsOf(1));
    await explained(2, ({ holder }) => holder === site2);
    const alone = await explained(1, ({ standing }) => standing === 'holder-silent');
    expect(alone.summary).toMatch(
      /^the holder of t is unknown here: this host has reached no other member for \d+(\.\d)? s; another site may hold it$/,
    );
    expect(alone.next).toBeNull();
    const cause = /this host (?:has reached no other member|reaches only 1 of 3 members)/;
    const { list, told } = await allSay(1, cause);
    for (const { text } of told)
      expect(text).not.toMatch(/nobody holds|is boothd running|firewall-cmd/);
    expect(list.text).toBe(`ticket: ${TICKET}, leader: NONE\n`);
    const { code, stderr } = await synced;
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^Error: nothing was sent: this host is cut off from all other members/m,
    );
    expect(stderr.match(/no connection within 5 s/g)).toHaveLength(2);
    const granted = grant();
    await ring.member(1).waitForOutput(/"grant-requested"(?:[^]*"grant-requested")/);
    await ring.lab.network.heal();
    expect(await granted).not.toMatchObject({ code: 0 });
    // The member that was cut off learns from the new holder why it has the ticket.
    for (const member of ring.members)
      await ring.untilSaid(
        member,
        `booth history ${TICKET}`,
        /^(?!.*passed).*failover from \S+ to site2/,
      );
    // The newest event is the grant that failed.
    const { history, ...others } = await askSurfaces(ring, 1);
    expect(history.text).toContain('site2 got the ticket first');
    for (const { holder, text } of Object.values(others)) expect(holder, text).toBe(site2);
  });

  test('its clock is 20 min ahead: it says so, and what to type there', async () => {
    await ring.member(2).stop();
    setClockOffset(ring, 2, 1200);
    await ring.start(2);
    const seen = await explained(
      2,
      ({ findings, standing }) =>
        standing === 'holder-silent' &&
        findings.some(({ state, member }) => state === 'clock-skew' && member === site2),
    );
    expect(seen).toMatchObject({
      standing: 'holder-silent',
      next: { member: site2, command: 'chronyc makestep' },
    });
    expect(seen.findings[0]?.message).toBe(
      `the clock here is 20 min ahead of that of ${site1} and ${arbitrator}, so they refuse its messages: set it`,
    );
    await allSay(2, /the clock here is 20 min ahead/);
  });
});
