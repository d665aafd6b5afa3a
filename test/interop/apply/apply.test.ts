/** The life of a ring that is managed with the first file of docs/ring-file.md. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { admit, RING_FILE } from '../../lab/ring.ts';
import { outcomeOf, untilProtected, untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { hostNames, installedHosts, labNeeds, third } from '../chapter/hosts.ts';
import { yamlOf } from '../chapter/typed-pages.ts';
import {
  atLabAddresses,
  cloud,
  lyon,
  paris,
  type RingFile,
  ringFileOn,
  wipe,
} from './ring-file.ts';

/** The file as the tests so far have applied it. */
let text = atLabAddresses(yamlOf('docs/ring-file.md'));
const withResource = (name: string, fake: string) =>
  `${text}      - { name: ${name}, agent: ocf:pacemaker:Dummy, parameters: { fake: ${fake} }, operations: { stop: { timeout: 2s } } }\n`;

describeWith([...labNeeds, 'ocf-agents'], 'a ring with a file', () => {
  let hosts: Lab;
  let ring: RingFile;
  beforeAll(async () => {
    hosts = await installedHosts([...hostNames, third]);
    ring = ringFileOn(hosts);
  });
  afterAll(() => hosts.dispose());
  const service = (host) => hosts.say(host, 'pgrep -af "^/bin/sleep [0-9]{4}" || :');
  const configurations = () =>
    Promise.all(
      [paris, lyon].map((host) =>
        hosts.say(host, 'cat /etc/booth/booth.conf; geo cluster cib scope=configuration'),
      ),
    );

  test('a mistake in the file creates no ring', async () => {
    ring.save(text.replace('user: root', 'usr: root'));
    expect((await ring.apply(paris, '', 1)).findings).toMatchObject([
      { code: 'edit-option', where: { file: RING_FILE, line: 13 } },
    ]);
    expect(await hosts.say(paris, 'ls /etc/booth')).toBe('ring.yaml');
  });

  test('a wrong address is corrected in a ring that nobody has joined', async () => {
    ring.save(text.replace('22.100', '22.101'));
    await ring.apply(paris, '', 4);
    ring.save(text);
    expect((await ring.apply(paris, '', 4)).invitations).toMatchObject([
      { member: '192.168.22.100' },
      { member: '192.168.99.100' },
    ]);
    expect(await hosts.say(paris, 'cat /etc/booth/booth.conf; geo token list')).not.toContain(
      '22.101',
    );
  });

  test('two runs and two joins give a protected service', async () => {
    ring.save(text);
    const { invitations } = await ring.apply(paris, '', 4);
    expect(await ring.apply(paris, '', 4)).toMatchObject({ isChanged: false, invitations });
    await hosts.say(cloud, 'geo join', invitations[1].command);
    await hosts.say(lyon, 'geo join', invitations[0].command);
    expect(await ring.apply(lyon)).toMatchObject({
      isChanged: true,
      findings: [],
      services: [{ level: 'protected' }],
    });
    expect([await service(paris), await service(lyon)]).toEqual([
      expect.stringMatching(/^\d+ \S+ 1000$/),
      '',
    ]);
    expect((await ring.apply(cloud, '', 1)).codes).toEqual(['usage']);
    await ring.expectExportMatches(paris);
  });

  test('another run changes nothing, also after a move or a revoke', async () => {
    for (const line of ['true', 'geo move web lyon', 'geo revoke web -w']) {
      await hosts.say(paris, line);
      expect(await ring.apply(paris)).toMatchObject({ isChanged: false, changes: [] });
    }
    await hosts.say(paris, 'geo grant web -w');
    await untilProtected(hosts, paris, 'paris');
  });

  test.each([
    [
      'geo resource update app user=nobody && geo booth ticket update web acquire-after=3 && geo booth reload',
      ['resource app', 'ticket web'],
    ],
    ['geo resource disable app', ['resource app']],
    ['geo resource delete app', ['resource app']],
  ])('"%s" at the standby shows, and is reverted without a restart', async (line, changed) => {
    const before = await service(paris);
    await hosts.say(lyon, line);
    const { summary } = await ring.diff(paris, 1);
    expect(summary.map((one) => one.replace(/^lyon: \w+ /, '')).toSorted()).toEqual(changed);
    await ring.apply(paris);
    await ring.diff(lyon, 0);
    expect(await service(paris)).toBe(before);
  });

  test('a fault at one site changes no site', async () => {
    const before = await configurations();
    ring.save(
      text
        .replace('30s', '40s')
        .replace('sleep 1000', 'sleep 1001')
        .replace('/bin/sleep 2000', '/bin/missing'),
    );
    expect((await ring.apply(paris, '--force', 1)).codes).toEqual(['apply-invalid']);
    await ring.diff(paris, 2);
    expect(await configurations()).toEqual(before);
  });

  test('a restart needs --force, and the standby changes first', async () => {
    const before = await configurations();
    text = text.replaceAll('000', '001');
    ring.save(text);
    expect((await ring.diff(lyon, 1)).interruptions).toMatchObject([
      { place: 'paris', what: 'restart app' },
    ]);
    expect((await ring.apply(paris, '', 1)).codes).toEqual(['apply-interrupts']);
    expect(await configurations()).toEqual(before);
    expect((await ring.apply(paris, '--force')).steps).toEqual([
      expect.stringMatching(/lyon$/),
      expect.stringMatching(/paris$/),
    ]);
    expect(await service(paris)).toMatch(/^\d+ \S+ 1001$/);
  });

  test('two runs at once do not mix', async () => {
    hosts.write(paris, 'etc-booth/ring.yaml', withResource('extra', 'no'));
    hosts.write(lyon, 'etc-booth/ring.yaml', withResource('extra', '010'));
    const runs = await Promise.all([paris, lyon].map((host) => ring.apply(host, '--force')));
    const states = runs.map(({ changes }) =>
      changes
        .filter(({ name }) => name === 'extra')
        .map(({ state }) => state)
        .join(),
    );
    expect(states.toSorted()).toEqual(['changed,changed', 'created,created']);
    for (const cib of await configurations())
      expect(cib).toContain(`value="${states[0] === 'changed,changed' ? 'no' : '010'}"`);
  });

  test('a secret reaches the sites, and is neither printed nor logged', async () => {
    await hosts.say(paris, 'umask 077; echo planted-secret >/etc/booth/secret');
    ring.save(withResource('extra', '{ file: secret }'));
    const said = await hosts.say(
      paris,
      `exec 2>&1; geo diff ${RING_FILE} --json; geo apply ${RING_FILE} --force && geo export && cat /var/lib/geobooth/booth/*.log`,
    );
    expect(said).not.toContain('planted');
    expect((await configurations())[1]).toContain('value="planted-secret"');
    await ring.expectExportMatches(lyon);
  });

  test('--prune removes only what geo apply has created', async () => {
    await hosts.say(
      lyon,
      'geo resource create manual ocf:geobooth:dummy op stop timeout=1s --ticket web',
    );
    ring.save(text);
    expect(await ring.apply(paris)).toMatchObject({
      isChanged: false,
      codes: ['apply-unlisted', 'apply-unlisted'],
    });
    expect((await ring.apply(paris, '--prune', 1)).codes).toEqual(['apply-interrupts']);
    await ring.apply(paris, '--prune --force');
    expect((await ring.diff(paris, 1)).summary).toEqual(['lyon: unlisted resource manual']);
    await ring.expectExportMatches(paris);
    await hosts.say(lyon, 'geo resource delete manual');
  });

  test('a service that was started by hand is stopped only with --force', async () => {
    await hosts.say(lyon, 'touch /run/by-hand');
    ring.save(withResource('found', 'x, state: /run/by-hand'));
    expect((await ring.apply(paris, '', 1)).codes).toEqual(['apply-interrupts']);
    await hosts.say(lyon, 'test -e /run/by-hand');
    expect((await ring.apply(paris, '--force')).services).toMatchObject([{ level: 'protected' }]);
    await hosts.say(lyon, 'test ! -e /run/by-hand');
  });

  // One step of each kind: booth.conf, the settings of a host, and the resources of a site.
  test.each([1, 4, 6])(
    'a run that is killed in step %i is finished by the next one',
    async (step) => {
      const before = await service(paris);
      ring.save(
        `${text}  t${step}: { failover: 40s, start-at: lyon, resources: [{ name: r${step}, agent: ocf:geobooth:dummy }] }\nsettings: { check-listen: 1993${step} }\n`,
      );
      await hosts.say(
        paris,
        `geo apply ${RING_FILE} --prune --force >/run/said 2>&1 & timeout 120 sh -c 'until grep -q "step ${step}:" /run/said; do sleep 0.05; done' && kill -9 $!`,
      );
      await untilSaid(hosts, paris, `geo diff ${RING_FILE}; test $? != 2`);
      expect((await ring.apply(lyon, '--prune --force')).services).toMatchObject([
        { level: 'protected' },
        { level: 'protected' },
      ]);
      await ring.diff(paris, 0);
      for (const host of [paris, lyon, cloud])
        await hosts.say(host, 'test ! -e /var/lib/geobooth/booth/probation');
      expect(await service(paris)).toBe(before);
    },
  );

  test('a wiped site is protected again after invite, join and apply', async () => {
    ring.save(text);
    await ring.apply(paris, '--prune --force');
    await wipe(hosts, paris);
    expect((await ring.apply(paris, '', 1)).codes).toEqual(['apply-conflict']);
    expect((await ring.diff(lyon, 2)).codes).toEqual(['host-offline']);
    await untilReported(hosts, lyon, /up at lyon/);
    const before = await service(lyon);
    await admit(hosts, lyon, paris);
    expect((await ring.apply(paris)).services).toMatchObject([{ level: 'protected' }]);
    expect([await service(paris), await service(lyon)]).toEqual(['', before]);
    expect((await ring.apply(lyon)).isChanged).toBe(false);
  });

  test('a site is added, says so until then, and is not removed', async () => {
    ring.save(text.replace('arbitrators:', '  nice: 192.168.44.100\narbitrators:'));
    const { invitations } = await ring.apply(paris, '', 4);
    await hosts.say(third, 'geo join', invitations[0].invitation);
    const status = await outcomeOf(hosts, third, 'geo status');
    expect(status.text).toContain('the next geo apply makes it one');
    expect(status.text).not.toContain('DOES NOT ANSWER');
    await ring.apply(paris);
    await ring.diff(third, 0);
    await hosts.say(third, 'geo move web nice');
    ring.save(text);
    expect((await ring.apply(paris, '--prune --force', 1)).codes).toEqual(['apply-conflict']);
  });
});
