/** The short commands of daily work on a ring of named members, and what they say when something is wrong. */
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { PATIENT } from './member-process.ts';
import { makeRing, type Ring } from './ring.ts';

const names = ['paris', 'lyon', 'nice'];

describeWith(['linux', 'geobooth-build'], 'daily commands', () => {
  let ring: Ring;
  async function geo(member: number, line: string) {
    const { code, stdout, stderr } = await ring.geo(member, line);
    return { code, stdout, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') };
  }
  const until = async (member: number, line: string, expected: RegExp) => ({
    text: (await ring.untilSaid(member, line, expected)).replaceAll(/\s+/g, ' '),
  });

  beforeAll(async () => {
    const ticket = ['expire = 20', 'renewal-freq = 4', 'timeout = 900ms', 'retries = 3'];
    ring = await makeRing({ network: '127.0.243', ticket, embedded: [1, 2] });
    for (const member of ring.members) {
      ring.addLocal(member, `member-name = ${names[member - 1]}`);
      ring.setupOf(member).env['SUDO_USER'] = 'anna';
    }
    // Nothing listens there.
    ring.addLocal(3, 'webhook = http://127.0.243.9:1/secret-path');
    await ring.startAll();
    for (const site of [1, 2])
      for (const line of [
        `resource create web ocf:geobooth:dummy state=${ring.pathOf(site, 'web')} op stop timeout=5s monitor interval=1s --disabled`,
        'constraint ticket add t web loss-policy=stop',
        'resource enable web',
      ])
        await ring.say(site, line);
  });
  afterAll(() => ring.close());

  test('members are shown and chosen by their names, and JSON keeps the addresses', async () => {
    await until(3, 'status', /geo grant t paris/);
    expect(await geo(3, 'status --check')).toMatchObject({ code: 2 });
    expect(await geo(3, 'booth ticket grant t paris')).toMatchObject({ code: 0 });
    const { text } = await until(2, 'status t', /^t up at paris.*; next: lyon \(ready\)/);
    expect(text).toMatch(
      /if paris fails, lyon takes over within 2\d s .* paris site 127\.0\.243\.1: /,
    );
    const { verdicts, tickets } = JSON.parse((await geo(2, 'status t --json')).stdout) as Record<
      string,
      unknown
    >;
    expect(tickets).toMatchObject([{ leader: ring.addressOf(1) }]);
    expect(verdicts).toMatchObject([
      { level: 'protected', text: expect.stringContaining(ring.addressOf(1)) },
    ]);
    expect(await geo(2, 'status --check')).toMatchObject({
      code: 0,
      text: expect.stringMatching(/^OK: t up at paris/),
    });
    expect(await geo(1, 'move t lyon')).toMatchObject({
      code: 0,
      text: expect.stringContaining('t is at lyon'),
    });
    expect((await geo(1, 'history --site lyon')).text).toMatch(
      /t: moved from paris to lyon by anna/,
    );
  });

  test.each([
    'status tt',
    'move tt',
    'history tt',
    'booth ticket explain tt',
    'booth ticket grant tt',
  ])('a mistyped ticket gets a suggestion: %s', async (line) => {
    expect((await geo(1, line)).text).toContain('did you mean "t"?');
  });

  test('a webhook that keeps failing shows in status, doctor and the metrics, without its path', async () => {
    const { text } = await until(
      1,
      'status',
      /nice: the webhook at 127\.0\.243\.9:1 keeps failing: .*refused/,
    );
    expect(text).not.toContain('secret-path');
    expect((await geo(3, 'doctor')).text).toMatch(/WARNING webhook-failing/);
    expect((await geo(3, 'metrics')).stdout).toMatch(/^geobooth_webhook_failing\S* 1$/m);
  });

  test('geo invite knows the names of the members, with which status suggests it', async () => {
    expect((await geo(1, 'invite paris')).text).toContain('paris is this host');
    expect((await geo(1, 'invite rome')).text).toContain('members are paris, lyon, nice');
  });

  test('a site in standby gives its ticket away, and stays in standby after a restart', async () => {
    expect(await geo(1, 'booth site standby lyon')).toMatchObject({
      code: 1,
      text: expect.stringContaining('on lyon, run'),
    });
    await until(2, 'status', /next: paris \(ready\)/);
    expect(await geo(2, 'booth site standby')).toMatchObject({
      code: 0,
      text: expect.stringContaining('t is at paris'),
    });
    await ring.member(2).kill();
    await ring.start(2);
    await until(1, 'status', /UNPROTECTED.* 3 of 3 members can vote.* on lyon: geo unstandby/);
    expect(await geo(1, 'status --check')).toMatchObject({ code: 1 });
    expect(await geo(1, 'move t lyon')).toMatchObject({
      code: 1,
      text: expect.stringContaining('in standby'),
    });
    expect((await geo(1, 'move lyon')).text).toContain('"lyon" is a member, not a ticket');
    expect(await geo(2, 'booth site unstandby')).toMatchObject({ code: 0 });
    expect((await geo(2, 'unstandby')).text).toContain('was not in standby');
    await until(1, 'status', /next: lyon \(ready\)/);
  });

  test('a drill does not leave a holder that is in standby', async () => {
    expect(await geo(1, 'property set geobooth-site-standby=true --force')).toMatchObject({
      code: 0,
    });
    await until(2, 'status', /paris: t: this site is in standby/);
    expect(await geo(2, 'drill t --stay 1s')).toMatchObject({
      code: 1,
      text: expect.stringContaining('t could not return to paris'),
    });
    expect(await geo(1, 'unstandby')).toMatchObject({ code: 0 });
  });

  test('a resource that keeps failing is named first, and is in the history of every member', async () => {
    for (const count of [1, 2]) {
      rmSync(ring.pathOf(1, 'web'));
      const failures = new RegExp(`resource_failures\\S* ${count}\\n`);
      await waitUntil(
        'the failure',
        async () => failures.test((await ring.http(1, { path: '/metrics' })).text),
        PATIENT,
      );
      await until(1, 'status', /^t up at paris/);
    }
    await until(2, 'status', /^t up at paris[^;]*, but web has failed 2 times/);
    await until(3, 'history', /: web has failed at paris, 2 times/);
  });

  test('only the holder marks a copy as behind, and a forced grant to it warns of the loss', async () => {
    const refused = (why: string) => ({ code: 1, text: expect.stringContaining(why) });
    expect(await geo(2, 'booth ticket copy t other behind')).toMatchObject(
      refused('this site does not hold it'),
    );
    expect(await geo(1, 'booth ticket copy t other behind --term 1')).toMatchObject(
      refused('from an earlier term'),
    );
    expect(await geo(1, 'booth ticket copy t other behind')).toMatchObject({ code: 0 });
    await until(3, 'status', /UNPROTECTED: lyon is behind/);
    expect(await geo(1, 'booth ticket copy t lyon current')).toMatchObject({ code: 0 });
    await until(3, 'status', /next: lyon \(ready/);

    expect(await geo(1, 'booth ticket copy t lyon behind')).toMatchObject({ code: 0 });
    expect(await geo(1, 'booth ticket revoke t -w')).toMatchObject({ code: 0 });
    expect(await geo(3, 'booth ticket grant t lyon')).toMatchObject(refused('is behind'));
    expect(await geo(3, 'booth ticket grant t lyon --force')).toMatchObject({
      code: 0,
      text: expect.stringContaining('the copy of the data at lyon is behind; a forced grant loses'),
    });
  });

  test('without its daemon, an arbitrator says so and names the next step', async () => {
    await ring.member(3).kill();
    expect(await geo(3, 'status')).toMatchObject({
      code: 1,
      text: expect.stringMatching(
        /^t .*the daemon of this host does not answer.*: geo booth start/,
      ),
    });
    expect(await geo(3, 'status --check')).toMatchObject({ code: 3 });
  });

  test('members with different ports say so, and send the operator to the same one', async () => {
    ring.editConfig((text) => text.replace(/port = \d+/, 'port = 9931'), [3]);
    await ring.start(3);
    const advice = `set port = ${String(ring.port)} in booth.conf of nice, and restart its daemon on nice: geo booth restart`;
    for (const member of [1, 3])
      expect((await until(member, 'status', new RegExp(advice))).text).not.toContain(
        'geo booth start',
      );
  });
});
