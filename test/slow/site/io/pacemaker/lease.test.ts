/** The rules that make a Pacemaker cluster stop the resources of a ticket if nobody renews it (R14). */
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { after } from '../../../../../core/base/instant.ts';
import { describeWith } from '../../../../support/requirements.ts';
import { runOrThrow } from '../../../../support/run-command.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import {
  calls,
  change,
  cib,
  cibadmin,
  clock,
  constrain,
  crmTicket,
  endOf,
  first,
  inFolder,
  open,
  useCibOnFile,
  WAIT,
} from '../../../../site/io/cib-on-file.ts';

const tie = (ticket: string, resource: string): string =>
  `<rsc_ticket id="tie-${ticket}" ticket="${ticket}" rsc="${resource}"/>`;
const renewal = (ticket: string) => ({ ...change(ticket), leaseUntil: after(clock.now(), 90_000) });
/** The tool rewrites the file in place, so one read may find only a part of it. */
const isWhole = (): boolean => cib().trimEnd().endsWith('</cib>');
const hasNoEnd = (ticket: string) => (): boolean => isWhole() && Number.isNaN(endOf(ticket));

describeWith(['linux', 'pacemaker-tools'], 'the lease expiry rule', () => {
  useCibOnFile();

  test('is created by a grant, extended by a renewal, and removed by a revoke', async () => {
    constrain(tie('T', 'a'));
    const { commit, load } = open();
    await load('T');
    const grantedAt = Date.now();
    await commit(change('T'));
    const before = endOf('T');
    expect(before - grantedAt).toBeGreaterThan(40_000);
    expect(before - Date.now()).toBeLessThan(60_000);
    await commit(renewal('T'));
    expect(endOf('T')).toBeGreaterThan(before);
    await commit(change('T', false));
    await waitUntil('the rule to go', hasNoEnd('T'), WAIT);
    expect(cib()).toContain('<rsc_ticket id="tie-T"');
  });

  test('survives a daemon restart while the ticket is granted', async () => {
    constrain(tie('T', 'a'), tie('U', 'b'));
    const killed = open();
    await killed.load('T', 'U');
    await killed.commit(change('T'), change('U'));
    killed.close();
    const before = endOf('T');
    await cibadmin(
      ...['--modify', '--xpath', "//ticket_state[@id='U']"],
      ...['--xml-text', '<ticket_state id="U" granted="false"/>'],
    );
    const dated = cib().replace(/last-granted="[0-9]+"/g, 'last-granted="1700000000"');
    writeFileSync(inFolder('cib.xml'), dated);
    const { load, commit } = open();
    await load('T', 'U');
    await waitUntil('the rule of the other to go', hasNoEnd('U'), WAIT);
    expect(endOf('T')).toBe(before);
    // The new daemon takes the ticket over, and does not grant it again.
    await commit(change('T'));
    expect(cib()).toMatch(/id="T" granted="true" last-granted="1700000000"/);
  });

  test('is removed once it has expired and its ticket has left the ring, unless the ticket is granted and has resources', async () => {
    const rule = (ticket: string): string => `<rsc_location id="geobooth-lease-${ticket}-1">
      <resource_set id="${ticket}-set"><resource_ref id="a"/></resource_set>
      <rule id="${ticket}-rule" score="-INFINITY">
        <expression id="${ticket}-over" attribute="geobooth-lease-${ticket}" operation="not_defined"/>
      </rule></rsc_location>`;
    const lease = (ticket: string, year: number): string => {
      const id = `geobooth-lease-${ticket}-until`;
      return `<instance_attributes id="${id}"><rule id="${id}-rule" score="INFINITY">
        <date_expression id="${id}-end" operation="lt" end="${String(year)}-01-01T00:00:00Z"/></rule></instance_attributes>`;
    };
    const names = ['revoked', 'free', 'granted', 'T'];
    const ties = ['revoked', 'granted', 'T'].map((name) => tie(name, 'a'));
    constrain(...ties, ...[...names, 'later'].map(rule));
    const leases = [...names.map((name) => lease(name, 2020)), lease('later', 2120)];
    await cibadmin(
      ...['--modify', '--scope', 'status', '--xml-text', `<status>${leases.join('')}</status>`],
    );
    for (const name of ['free', 'granted', 'T']) await crmTicket('-t', name, '-g', '--force');
    const { load } = open({ lookEveryMs: 50 });
    await load('T');
    const left = (): readonly string[] => names.filter((name) => !hasNoEnd(name)());
    await waitUntil('two to go', () => isWhole() && left().length < 3, WAIT);
    expect(left()).toEqual(['granted', 'T']);
    await crmTicket('-t', 'granted', '-r', '--force');
    await waitUntil('the third to go', hasNoEnd('granted'), WAIT);
    expect(left()).toEqual(['T']);
    expect(endOf('later')).toBeGreaterThan(Date.now());
  });

  test('is removed immediately if enforcement is disabled, as before a rollback to booth', async () => {
    constrain(tie('T', 'a'));
    const before = open();
    await before.load('T');
    await before.commit(change('T'));
    before.close();
    const { load } = open({ isLeaseEnforced: false });
    await load('T');
    expect(endOf('T')).toBeNaN();
  });

  test('is extended even if a resource was deleted since the last poll', async () => {
    constrain(tie('T', 'a'), tie('U', 'b'));
    const { commit, load, shortcomings } = open();
    await load('T', 'U');
    await commit(change('T'), change('U'));
    const before = endOf('U');
    for (const id of ['tie-T', 'geobooth-lease-T-1', 'a']) {
      await cibadmin('--delete', '--force', '--xpath', `//configuration//*[@id='${id}']`);
    }
    const outcomes = await commit(renewal('T'), renewal('U'));
    expect([...outcomes.values()]).toEqual([null, null]);
    expect(endOf('U')).toBeGreaterThan(before);
    expect(endOf('T')).toBeNaN();
    expect(shortcomings()).toEqual([]);
  });

  test('is removed, and the problem is reported, while the cluster rejects updates to it', async () => {
    constrain(tie('T', 'a'));
    const { commit, load, shortcomings, events } = open({ lookEveryMs: 50 });
    await load('T');
    await commit(change('T'));
    first('cibadmin', '[ "$1" != --modify ] || { echo invalid >&2; exit 78; }');
    expect((await commit(renewal('T'))).get('T')).toBeNull();
    // The old date would come while the ticket is held.
    expect(endOf('T')).toBeNaN();
    expect(shortcomings()).toMatchObject([
      { code: 'lease-not-enforced', message: expect.stringContaining('code 78: invalid') },
    ]);
    expect(events.map(({ event }) => event)).toEqual(['lease-not-enforced']);
    first('cibadmin', '');
    await commit(renewal('T'));
    expect(endOf('T')).toBeGreaterThan(Date.now());
    expect(shortcomings()).toEqual([]);
  });

  test.each([
    ['loses its connection', '[ "$1" != --modify ] || exit 71'],
    ['finds the cluster busy', '[ "$1" != --modify ] || exit 113'],
    [
      'cannot connect after a rejected update',
      'case "$1" in --modify) exit 78;; *) exit 102;; esac',
    ],
    ['cannot delete the rule', 'case "$1" in --modify) exit 78;; --delete-all) exit 102;; esac'],
  ])('is kept, and the renewal fails, if cibadmin %s', async (_, lines) => {
    constrain(tie('T', 'a'));
    const { commit, load, shortcomings } = open();
    await load('T');
    await commit(change('T'));
    const before = endOf('T');
    first('cibadmin', lines);
    expect((await commit(renewal('T'))).get('T')).toContain('cibadmin');
    expect(endOf('T')).toBe(before);
    expect(shortcomings()).toEqual([]);
    first('cibadmin', '');
    expect((await commit(renewal('T'))).get('T')).toBeNull();
    expect(endOf('T')).toBeGreaterThan(before);
  });

  test('is removed only for its own ticket, even if another name has the same prefix', async () => {
    constrain(tie('shop', 'a'), tie('shop-on-call', 'b'));
    const { commit, load } = open();
    await load('shop', 'shop-on-call');
    await commit(change('shop'), change('shop-on-call'));
    await commit(change('shop', false));
    await waitUntil('the rule to go', hasNoEnd('shop'), WAIT);
    expect(cib()).not.toContain('"geobooth-lease-shop-until"');
    expect(endOf('shop-on-call')).toBeGreaterThan(Date.now());
    expect(cib()).toContain('id-ref="geobooth-lease-shop-on-call-until"');
  });

  test('is extended without a configuration change', async () => {
    constrain(tie('T', 'a'));
    const { commit, load } = open();
    await load('T');
    await commit(change('T'));
    const epoch = /epoch="\d+"/.exec(cib())?.[0];
    const before = endOf('T');
    await commit(renewal('T'));
    expect(endOf('T')).toBeGreaterThan(before);
    expect(/epoch="\d+"/.exec(cib())?.[0]).toBe(epoch);
  });

  test('is stored in the configuration on Pacemaker 3, which protects its status section', async () => {
    constrain(tie('T', 'a'));
    first('cibadmin', '[ "$1" != --version ] || { echo "Pacemaker 3.0.0"; exit; }');
    const { commit, load, takeSeat } = open();
    expect(await takeSeat({ stateDir: inFolder('state'), ring: 'booth' })).toMatchObject({
      ok: true,
    });
    await load('T');
    const dateOf = (): number =>
      Date.parse(/operation="gt" start="([^"]+)"/.exec(cib())?.[1] ?? '');
    expect((await commit(change('T'))).get('T')).toBeNull();
    const before = dateOf();
    expect((await commit(renewal('T'))).get('T')).toBeNull();
    expect(dateOf()).toBeGreaterThan(before);
    expect(cib()).toMatch(/<ticket_state id="T" granted="true"/);
    expect(cib()).not.toContain('id="geobooth-lease-T-until"');
    const writes = calls().filter((call) => call === '--modify').length;
    const many = Array.from({ length: 9 }, (_, index) => change(`many${String(index)}`));
    expect([...(await commit(...many)).values()]).toEqual(many.map(() => null));
    expect(calls().filter((call) => call === '--modify')).toHaveLength(writes + 1);
    expect(cib()).toMatch(/<ticket_state id="many8" granted="true"/);
    expect((await commit(change('T', false))).get('T')).toBeNull();
    expect(cib()).toMatch(/<ticket_state id="T" granted="false"/);
  });

  test.each([
    ['2.1.5', '3.0.0'],
    ['3.0.0', '2.1.5'],
  ])(
    'uses the later expiry after a change from Pacemaker %s to %s while the ticket is held',
    async (older, newer) => {
      constrain(tie('T', 'a'));
      const startedAt = Date.now();
      for (const [version, held] of [
        [older, change],
        [newer, renewal],
      ] as const) {
        first('cibadmin', `[ "$1" != --version ] || { echo "Pacemaker ${version}"; exit; }`);
        const { commit, load, takeSeat, close } = open();
        await takeSeat({ stateDir: inFolder('state'), ring: 'booth' });
        await load('T');
        expect((await commit(held('T'))).get('T')).toBeNull();
        close();
      }
      const endMs = Math.max(endOf('T'), Date.parse(/ start="([^"]+)"/.exec(cib())?.[1] ?? ''));
      expect(endMs - startedAt).toBeGreaterThan(60_000);
      const online = 'uname="alpha" crmd="online" join="member" expected="member"';
      writeFileSync(inFolder('online.xml'), cib().replace('uname="n1"', online));
      const startsAt = async (epochMs: number): Promise<boolean> => {
        const time = new Date(epochMs).toISOString().replace(/\.\d+/, '');
        const args = ['--xml-file', inFolder('online.xml'), '--run'];
        const { stdout } = await runOrThrow('crm_simulate', [...args, '--set-datetime', time]);
        return /\* Start +a /.test(stdout);
      };
      expect([await startsAt(endMs - 2000), await startsAt(endMs + 2000)]).toEqual([true, false]);
    },
  );

  test('is applied to a node that joins later', async () => {
    constrain(tie('T', 'a'));
    const { commit, load } = open({ lookEveryMs: 50 });
    await load('T');
    await commit(change('T'));
    const joined = '<node_state id="remote-2" uname="n2" in_ccm="true"/>';
    await cibadmin('--create', '--scope', 'status', '--xml-text', joined);
    const lease = /id="geobooth-lease-T-on-remote-2" id-ref="geobooth-lease-T-until"/;
    await waitUntil('its lease', () => lease.test(cib()), WAIT);
  });

  test('is repaired if it was overwritten with an older date', async () => {
    constrain(tie('T', 'a'));
    const { commit, load } = open({ lookEveryMs: 50 });
    await load('T');
    await commit(renewal('T'));
    const before = endOf('T');
    const id = 'geobooth-lease-T-until-end';
    const older = `<date_expression id="${id}" operation="lt" end="2020-01-01T00:00:00Z"/>`;
    await cibadmin('--modify', '--xpath', `//date_expression[@id='${id}']`, '--xml-text', older);
    await waitUntil('the date of before', () => Math.abs(endOf('T') - before) <= 1000, WAIT);
  });
});
