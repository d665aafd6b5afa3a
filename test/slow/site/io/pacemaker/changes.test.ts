/** How a site reacts when somebody else changes tickets in its Pacemaker cluster. */
import { existsSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { LogEvent } from '../../../../../core/base/log-event.ts';
import { describeWith } from '../../../../support/requirements.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import {
  calls,
  change,
  cib,
  crmTicket,
  first,
  inFolder,
  open,
  useCibOnFile,
  withCibadminAt,
  WAIT,
} from '../../../../site/io/cib-on-file.ts';

const states = (events: readonly LogEvent[]) =>
  events.map(({ fields }) => [fields['ticket'], fields['state']]);

describeWith(['linux', 'pacemaker-tools'], 'in a Pacemaker cluster', () => {
  useCibOnFile();

  test('a renewal takes one write, and preserves and logs a revoke by an operator', async () => {
    const { commit, load, events } = open();
    await load('T');
    await commit(change('T'));
    const before = calls().length;
    await commit(change('T', true, 4));
    expect(calls().slice(before - 1)).toEqual(['--modify', '--query', '']);
    await crmTicket('-t', 'T', '-r', '--force');
    expect((await commit(change('T', true, 5))).get('T')).toBeNull();
    expect(cib()).toMatch(/id="T" granted="false".* term="5"/);
    expect(events.map(({ event }) => event)).toEqual(['ticket-changed-in-cluster']);
    expect(states(events)).toEqual([['T', 'revoked']]);
  });

  test.each(['refuses', 'is missing'])(
    'a renewal preserves a revoke and restores a lost grant even if cibadmin %s',
    async (how) => {
      const { commit, load } = open(
        how === 'is missing' ? withCibadminAt(inFolder('missing')) : {},
      );
      await load('T', 'U');
      first('cibadmin', '[ "$1" != --modify ] || exit 76');
      await commit(change('T'), change('U'));
      await crmTicket('-t', 'T', '-r', '--force');
      await crmTicket('-t', 'U', '-C', '--force');
      const outcomes = await commit(change('T', true, 4), change('U', true, 4));
      expect([...outcomes.values()]).toEqual([null, null]);
      expect(cib()).toMatch(/id="T" granted="false".* term="4"/);
      expect(cib()).toMatch(/id="U" (?=.*granted="true").* term="4"/);
    },
  );

  test('an external change is detected without a renewal', async () => {
    const { commit, load, events, changedThere } = open({ lookEveryMs: 50 });
    await load('T', 'U');
    await commit(change('T'), change('U'));
    expect(changedThere().size).toBe(0);
    await crmTicket('-t', 'T', '-r', '--force');
    await crmTicket('-t', 'U', '-s');
    await waitUntil('both changes to be told', () => events.length >= 2, WAIT);
    expect(states(events).toSorted()).toEqual([
      ['T', 'revoked'],
      ['U', 'standby'],
    ]);
    expect([...changedThere().keys()]).toEqual(['T']);
    await crmTicket('-t', 'T', '-g', '--force');
    await waitUntil('the grant to be seen', () => changedThere().size === 0, WAIT);
  });

  test('a grant from outside the ring is reported, but not revoked', async () => {
    const { commit, load, events, changedThere } = open({ lookEveryMs: 500 });
    await load('T', 'U');
    await commit(change('T'), change('U'));
    await commit(change('T', false));
    // Before the next look: it sees no ticket that is revoked.
    await crmTicket('-t', 'T', '-g', '--force');
    await waitUntil('the grant to be told', () => changedThere().size > 0, WAIT);
    expect([...changedThere()]).toMatchObject([
      ['T', { code: 'granted-in-cluster', next: 'crm_ticket --ticket T --revoke --force' }],
    ]);
    expect(states(events)).toEqual([['T', 'granted']]);
    expect(cib()).toMatch(/id="T" granted="true"/);
    await crmTicket('-t', 'T', '-r', '--force');
    await waitUntil('the revoke to be seen', () => changedThere().size === 0, WAIT);
  });

  test('a ticket that was removed from the ring is not monitored until it is added again', async () => {
    const { commit, load, follow, events, changedThere } = open({ lookEveryMs: 50 });
    await load('T', 'U');
    await commit(change('T'), change('U'));
    await commit(change('T', false), change('U', false));
    follow('U');
    for (const ticket of ['T', 'U']) await crmTicket('-t', ticket, '-g', '--force');
    await waitUntil('the grant of the other to be told', () => changedThere().size > 0, WAIT);
    expect(states(events)).toEqual([['U', 'granted']]);
    await load('T');
    await commit(change('T'), change('U'));
    await crmTicket('-t', 'T', '-r', '--force');
    await waitUntil('the revoke to be told', () => changedThere().has('T'), WAIT);
  });

  test('changes by the ring are never reported as external, even with frequent polling', async () => {
    const before = open();
    await before.load('T');
    await before.commit(change('T'));
    before.close();
    // It finds its own grant of before, and takes the ticket, loses it, and takes it again.
    const { commit, load, events, changedThere } = open({ lookEveryMs: 1 });
    await load('T');
    const asked = calls().length;
    await waitUntil('the cluster to be asked again', () => calls().length > asked + 3, WAIT);
    for (const isGranted of [true, false, true, true, false]) {
      await commit(change('T', isGranted));
      expect(changedThere().size).toBe(0);
    }
    expect(events).toEqual([]);
  });

  test('a query result from before a grant is not mistaken for a revoke', async () => {
    await crmTicket('-t', 'T', '-r', '--force');
    const { commit, load, events } = open({ lookEveryMs: 50 });
    await load('T');
    first(
      'cibadmin',
      `[ "$1" != --query ] || {
        rm "$here/cibadmin.first"; flock "$here/turn" cibadmin "$@" > "$here/answer"; touch "$here/asked"
        for _ in $(seq 400); do [ -e "$here/granted" ] && break; sleep 0.05; done
        cat "$here/answer"; touch "$here/answered"; exit 0
      }`,
    );
    await waitUntil('the cluster to be asked', () => existsSync(inFolder('asked')), WAIT);
    await commit(change('T'));
    writeFileSync(inFolder('granted'), '');
    await waitUntil('the old answer', () => existsSync(inFolder('answered')), WAIT);
    const before = calls().length;
    await waitUntil('the cluster to be asked again', () => calls().length > before + 3, WAIT);
    expect(events).toEqual([]);
  });

  test.each(['a renewal', 'the next poll'])(
    'a grant that the cluster has lost is restored at %s, and logged',
    async (at) => {
      const { commit, load, events } = open(at === 'a renewal' ? {} : { lookEveryMs: 50 });
      await load('T');
      await commit(change('T'));
      await crmTicket('-t', 'T', '-C', '--force');
      if (at === 'a renewal') expect((await commit(change('T', true, 4))).get('T')).toBeNull();
      await waitUntil('the grant', () => /id="T".* granted="true"/.test(cib()), WAIT);
      expect(states(events)).toEqual([['T', 'forgotten']]);
    },
  );
});
