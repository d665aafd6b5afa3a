/** Writes tickets into a CIB with Pacemaker's own tools, and checks what is stored and which tool was used. */
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeWith } from '../../../../support/requirements.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import {
  calls,
  change,
  cib,
  constrain,
  first,
  hangOnce,
  inFolder,
  open,
  useCibOnFile,
  withCibadminAt,
  WAIT,
} from '../../../../site/io/cib-on-file.ts';

describeWith(['linux', 'pacemaker-tools'], 'a Pacemaker cluster', () => {
  useCibOnFile();

  test('stores many tickets in one change, as booth stores them', async () => {
    const { commit, load } = open();
    const names = Array.from({ length: 500 }, (_, index) => `t${String(index)}`);
    expect(await load(...names)).toEqual([]);
    const outcomes = await commit(...names.map((name) => change(name)));
    expect([...outcomes.values()].every((failure) => failure === null)).toBe(true);
    expect(calls().filter((call) => call === '--modify')).toHaveLength(1);
    expect(cib()).toMatch(
      /<ticket_state id="t499" granted="true" last-granted="\d+" owner="5" expires="1000" term="3" booth-cfg-name="booth"\/>/,
    );
    expect(await load(...names)).toHaveLength(500);
  });

  test('stores a ticket when the constraints exceed 1 MiB', async () => {
    const node = 'n'.repeat(1000);
    const location = (_: unknown, index: number) =>
      `<rsc_location id="place-${String(index)}" rsc="a" node="${node}" score="100"/>`;
    constrain(...Array.from({ length: 1100 }, location));
    expect(cib().length).toBeGreaterThan(1 << 20);
    const { commit, load } = open();
    expect(await load('T')).toEqual([]);
    expect((await commit(change('T'))).get('T')).toBeNull();
  });

  test('a revoke does not wait for a hanging grant, and other grants in the same write are stored', async () => {
    const { commit, load } = open();
    await load('a', 'b');
    const hanging = hangOnce('cibadmin', '[ "$1" != --modify ]');
    const grants = commit(change('a'), change('b'));
    await hanging;
    expect((await commit(change('a', false))).get('a')).toBeNull();
    const outcomes = await grants;
    expect(outcomes.get('a')).toContain('cancelled by a revoke');
    expect(outcomes.get('b')).toBeNull();
    expect(cib()).toMatch(/id="a" granted="false"/);
    expect(cib()).toMatch(/id="b" granted="true"/);
  });

  test('a hanging renewal does not block the renewal of another ticket', async () => {
    const { commit, load } = open();
    await load('a', 'b');
    await commit(change('a'), change('b'));
    const hanging = hangOnce('cibadmin', '[ "$1" != --modify ]');
    const stuck = commit(change('a', true, 4));
    await hanging;
    expect((await commit(change('b', true, 4))).get('b')).toBeNull();
    expect(cib()).toMatch(/id="b" .*term="4"/);
    expect(cib()).toMatch(/id="a" .*term="3"/);
    await commit(change('a', false));
    expect((await stuck).get('a')).toContain('cancelled');
  });

  test('a renewal does not wait for a rule removal that delays the grant of another ticket', async () => {
    constrain('<rsc_ticket id="tie" ticket="a" rsc="a"/>');
    const { commit, load } = open();
    await load('a', 'b');
    await commit(change('a'), change('b'));
    first(
      'cibadmin',
      `[ "$1" != --delete-all ] || {
        touch "$here/removing"; for _ in $(seq 400); do [ -e "$here/removed" ] && break; sleep 0.05; done
      }`,
    );
    await commit(change('a', false));
    await waitUntil('its rule to be taken out', () => existsSync(inFolder('removing')), WAIT);
    const both = commit(change('a'), change('b', true, 4));
    await waitUntil('the renewal', () => /id="b" .*term="4"/.test(cib()), WAIT);
    expect(cib()).toMatch(/id="a" granted="false"/);
    writeFileSync(inFolder('removed'), '');
    expect([...(await both).values()]).toEqual([null, null]);
  });

  test('a revoke cancels only the grant of its own ticket after a fallback to crm_ticket', async () => {
    const { commit, load } = open();
    await load('a', 'b');
    first('cibadmin', '[ "$1" != --modify ] || exit 76');
    const hanging = hangOnce('crm_ticket', '[ "$2$3" != a-g ]');
    const grants = commit(change('a'), change('b'));
    await hanging;
    first('cibadmin', '');
    expect((await commit(change('a', false))).get('a')).toBeNull();
    const outcomes = await grants;
    expect(outcomes.get('a')).toContain('cancelled by a revoke');
    expect(outcomes.get('b')).toBeNull();
    expect(cib()).toMatch(/id="a" granted="false"/);
    expect(cib()).toMatch(/id="b" granted="true"/);
  });

  test('setting an attribute cannot undo a concurrent revoke', async () => {
    const { port, commit, load } = open();
    await load('a');
    await commit(change('a'));
    const set = (value: string) =>
      new Promise((resolve) => {
        port.setAttribute({ ticket: 'a', name: 'colour', value }, resolve);
      });
    const hanging = hangOnce('crm_ticket', '[ "$3" != -S ]');
    const early = set('blue');
    await hanging;
    const revoked = commit(change('a', false));
    expect(await set('red')).toHaveProperty('code', 'ticket-changing');
    expect((await revoked).get('a')).toBeNull();
    expect(await early).toHaveProperty('message', expect.stringContaining('cancelled'));
    expect(await set('green')).toBeNull();
    expect(cib()).toMatch(/id="a" granted="false".* colour="green"/);
  });

  test('a commit fails with the reason if the cluster is unreachable', async () => {
    const { commit, load } = open();
    await load('T');
    first('cibadmin', 'echo "no connection" >&2; exit 102');
    expect((await commit(change('T'))).get('T')).toMatch(/ended with code 102.*no connection/);
  });

  test('crm_ticket is used if cibadmin refuses a write', async () => {
    const { commit, load } = open();
    await load('T');
    first('cibadmin', '[ "$1" != --modify ] || exit 76');
    expect((await commit(change('T'))).get('T')).toBeNull();
    expect(cib()).toMatch(/id="T" granted="true"/);
  });

  test('until cibadmin is installed, crm_ticket is used and the lease is reported as not enforced', async () => {
    const cibadmin = inFolder('installed-later');
    const { commit, load, events, shortcomings } = open({
      ...withCibadminAt(cibadmin),
      lookEveryMs: 500,
    });
    expect(await load('T')).toEqual([]);
    expect((await commit(change('T'))).get('T')).toBeNull();
    expect(cib()).toMatch(/id="T" granted="true"/);
    expect(events.map(({ event }) => event)).toEqual(['lease-not-enforced']);
    expect(shortcomings()).toMatchObject([{ code: 'lease-not-enforced' }]);
    copyFileSync(inFolder('cibadmin'), cibadmin);
    await waitUntil('it to be found', () => shortcomings().length === 0, WAIT);
    expect((await commit(change('T', true, 4))).get('T')).toBeNull();
    expect(calls()).toContain('--modify');
    expect(events).toHaveLength(1);
  });

  test('a configuration change triggers an immediate poll, even if the CIB folder was created later', async () => {
    const cibFolder = inFolder('cib');
    const { commit, load } = open({ cibFolder, lookEveryMs: 3_600_000 });
    await load('T');
    mkdirSync(cibFolder);
    await commit(change('T'));
    const before = calls().length;
    writeFileSync(join(cibFolder, 'cib.xml'), '<cib/>');
    await waitUntil('a look for the change', () => calls().length > before, WAIT);
  });

  test('a brief cluster outage is not reported as missing lease rules', async () => {
    const { load, events, shortcomings } = open({ lookEveryMs: 50 });
    await load('T');
    first('cibadmin', 'echo "no connection" >&2; exit 102');
    const before = calls().length;
    await waitUntil('it to be asked again', () => calls().length > before + 3, WAIT);
    expect(shortcomings()).toEqual([]);
    expect(events).toEqual([]);
  });
});

describeWith(['linux', 'pacemaker-tools'], 'the seat of a ring in its cluster', () => {
  useCibOnFile();

  const take = async (host: string, stateDir = inFolder(host)) => {
    const { takeSeat, events } = open();
    const taken = await takeSeat({ stateDir, ring: 'r' });
    return { taken: taken.ok ? taken.value : null, events };
  };
  /** A daemon that runs until its memory of promises is complete. */
  const serve = async (host: string): Promise<boolean | undefined> => {
    const { taken } = await take(host);
    await taken?.keep();
    return taken?.isOwn;
  };

  test('is recognized after a restart, can move to another host, and is not taken if it cannot be stored', async () => {
    for (const host of ['a', 'b']) mkdirSync(inFolder(host));
    expect([await serve('a'), await serve('a'), await serve('b')]).toEqual([false, true, false]);
    expect(await serve('a')).toBe(false);
    first('cibadmin', '[ "$1" != --modify ] || exit 1');
    expect((await take('b')).taken).toBeNull();
  });

  test('is lost as soon as another host takes it', async () => {
    for (const host of ['a', 'b']) mkdirSync(inFolder(host));
    const { takeSeat, load } = open({ lookEveryMs: 100 });
    const taken = await takeSeat({ stateDir: inFolder('a'), ring: 'r' });
    let isLost = false;
    if (taken.ok) taken.value.onLost(() => (isLost = true));
    await load('T');
    const before = calls().length;
    await waitUntil('some looks', () => calls().length > before + 3, WAIT);
    expect(isLost).toBe(false);
    await take('b');
    await waitUntil('the loss', () => isLost, WAIT);
  });

  test('is still recognized after a brief cluster outage', async () => {
    mkdirSync(inFolder('a'));
    await serve('a');
    first('cibadmin', '[ "$1" = --version ] || { rm "$here/cibadmin.first"; exit 102; }');
    expect((await take('a')).taken?.isOwn).toBe(true);
  });

  test('is still recognized after a write that succeeded but reported a failure', async () => {
    mkdirSync(inFolder('a'));
    await serve('a');
    copyFileSync(inFolder('cibadmin'), inFolder('cibadmin.real'));
    first('cibadmin', '[ "$1" != --modify ] || { "$here/cibadmin.real" "$@"; exit 1; }');
    expect((await take('a')).taken).toBeNull();
    first('cibadmin', 'true');
    expect((await take('a')).taken?.isOwn).toBe(true);
  });

  test('belongs to no host until the daemon has recorded that its journal may be outdated', async () => {
    for (const host of ['a', 'b']) mkdirSync(inFolder(host));
    await serve('a');
    await serve('b');
    // If it is killed earlier, its next start must not trust the old journal.
    expect((await take('a')).taken?.isOwn).toBe(false);
    expect((await take('a')).taken?.isOwn).toBe(false);
    expect(await serve('b')).toBe(false);
  });

  test('causes a log event if it cannot be saved locally', async () => {
    const { taken, events } = await take('a', inFolder('missing'));
    await taken?.keep();
    expect(events.map(({ event }) => event)).toEqual(['cluster-tools', 'seat-not-kept']);
  });
});
