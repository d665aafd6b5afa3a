/** The life of a ring that is managed with the first file of docs/ring-file.md. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { chapterAddresses, makeHosts } from '../chapter/hosts.ts';
import { yamlOf } from '../chapter/typed-pages.ts';
import {
  atLabAddresses,
  cloud,
  FILE,
  labNeeds,
  lyon,
  operate,
  paris,
  SLOW,
} from './applied-ring.ts';

const text = atLabAddresses(yamlOf('docs/ring-file.md'));
const withResource = (name: string, fake: string) =>
  `${text}      - { name: ${name}, agent: ocf:pacemaker:Dummy, parameters: { fake: ${fake} }, operations: { stop: { timeout: 2s } } }\n`;

describeWith([...labNeeds, 'ocf-agents'], 'a ring with a file', () => {
  const names = [paris, lyon, cloud, 'nice'] as const;
  let hosts;
  let ring: ReturnType<typeof operate<(typeof names)[number]>>;
  beforeAll(async () => {
    hosts = await makeHosts({ ...chapterAddresses, nice: '192.168.44.100' }, names);
    ring = operate(hosts, names);
  });
  afterAll(() => hosts.dispose());
  const service = (host) => ring.say(host, 'pgrep -af "^/bin/sleep [0-9]{4}" || :');
  const configurations = () =>
    Promise.all(
      [paris, lyon].map((host) =>
        ring.say(host, 'cat /etc/booth/booth.conf; geo cluster cib scope=configuration'),
      ),
    );

  test('a mistake in the file creates no ring', SLOW, async () => {
    ring.save(text.replace('user: root', 'usr: root'));
    expect((await ring.apply(paris, '', 1)).findings).toMatchObject([
      { code: 'edit-option', where: { file: FILE, line: 13 } },
    ]);
    expect(await ring.say(paris, 'ls /etc/booth')).toBe('ring.yaml');
  });

  test('a wrong address is corrected in a ring that nobody has joined', SLOW, async () => {
    await ring.begin(text.replace('22.100', '22.101'), [paris]);
    ring.save(text);
    expect((await ring.apply(paris, '', 4)).invitations).toMatchObject([
      { member: '192.168.22.100' },
      { member: '192.168.99.100' },
    ]);
    expect(await ring.say(paris, 'cat /etc/booth/booth.conf; geo token list')).not.toContain(
      '22.101',
    );
  });

  test('two runs and two joins give a protected service', SLOW, async () => {
    ring.save(text);
    const { invitations } = await ring.apply(paris, '', 4);
    expect(await ring.apply(paris, '', 4)).toMatchObject({ isChanged: false, invitations });
    await ring.say(cloud, 'geo join', invitations[1].command);
    await ring.say(lyon, 'geo join', invitations[0].command);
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

  test('another run changes nothing, also after a move or a revoke', SLOW, async () => {
    for (const line of ['true', 'geo move web lyon', 'geo revoke web -w']) {
      await ring.say(paris, line);
      expect(await ring.apply(paris)).toMatchObject({ isChanged: false, changes: [] });
    }
    await ring.say(paris, 'geo grant web -w');
    await ring.untilProtected(paris, 'paris');
  });

  test.each([
    ['geo resource update app user=nobody', 'resource app'],
    ['geo resource disable app', 'resource app'],
    ['geo resource delete app', 'resource app'],
    ['geo booth ticket update web acquire-after=3 && geo booth reload', 'ticket web'],
  ])('"%s" at the standby shows, and is reverted without a restart', SLOW, async (line, what) => {
    const before = await service(paris);
    await ring.say(lyon, line);
    expect((await ring.diff(paris, 1)).summary).toEqual([
      expect.stringMatching(`^lyon: \\w+ ${what}$`),
    ]);
    await ring.apply(paris);
    await ring.diff(lyon, 0);
    expect(await service(paris)).toBe(before);
  });

  test('a fault at one site changes no site', SLOW, async () => {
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

  test('a restart needs --force, and the standby changes first', SLOW, async () => {
    const before = await configurations();
    ring.save(text.replaceAll('000', '001'));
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
    ring.save(text);
    await ring.apply(paris, '--force');
  });

  test('a service that was started by hand is stopped only with --force', SLOW, async () => {
    await ring.say(lyon, 'touch /run/by-hand');
    ring.save(withResource('extra', 'x, state: /run/by-hand'));
    expect((await ring.apply(paris, '', 1)).codes).toEqual(['apply-interrupts']);
    await ring.say(lyon, 'test -e /run/by-hand');
    expect((await ring.apply(paris, '--force')).services).toMatchObject([{ level: 'protected' }]);
    await ring.say(lyon, 'test ! -e /run/by-hand');
    ring.save(text);
    await ring.apply(paris, '--prune --force');
  });

  test('two runs at once do not mix', SLOW, async () => {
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

  test('--prune removes only what geo apply has created', SLOW, async () => {
    await ring.say(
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
    await ring.say(lyon, 'geo resource delete manual');
  });

  test.each([1, 2, 4, 6])(
    'a run that is killed in step %i is finished by the next one',
    SLOW,
    async (step) => {
      const before = await service(paris);
      ring.save(
        `${text}  t${step}: { failover: 40s, start-at: lyon, resources: [{ name: r${step}, agent: ocf:geobooth:dummy }] }\nsettings: { check-listen: 1993${step} }\n`,
      );
      await ring.say(
        paris,
        `geo apply ${FILE} --prune --force >/run/said 2>&1 & timeout 120 sh -c 'until grep -q "step ${step}:" /run/said; do sleep 0.05; done' && kill -9 $!`,
      );
      await ring.until(paris, `geo diff ${FILE}; test $? != 2`);
      expect((await ring.apply(lyon, '--prune --force')).services).toMatchObject([
        { level: 'protected' },
        { level: 'protected' },
      ]);
      await ring.diff(paris, 0);
      for (const host of [paris, lyon, cloud])
        await ring.say(host, 'test ! -e /var/lib/geobooth/booth/probation');
      expect(await service(paris)).toBe(before);
    },
  );

  test('a secret reaches the sites, and is neither printed nor logged', SLOW, async () => {
    await ring.say(paris, 'umask 077; echo planted-secret >/etc/booth/secret');
    ring.save(withResource('extra', '{ file: secret }'));
    const said = await ring.say(
      paris,
      `exec 2>&1; geo diff ${FILE} --json; geo apply ${FILE} --prune --force && geo export && cat /var/lib/geobooth/booth/*.log`,
    );
    expect(said).not.toContain('planted');
    expect((await configurations())[1]).toContain('value="planted-secret"');
    await ring.expectExportMatches(lyon);
    ring.save(text);
    await ring.apply(paris, '--prune --force');
  });

  test('a wiped site is protected again after invite, join and apply', SLOW, async () => {
    await ring.wipe(paris);
    expect((await ring.apply(paris, '', 1)).codes).toEqual(['apply-conflict']);
    expect((await ring.diff(lyon, 2)).codes).toEqual(['host-offline']);
    await ring.until(lyon, 'geo status | grep "up at lyon"');
    const before = await service(lyon);
    await ring.say(paris, 'geo join', await ring.say(lyon, 'geo invite 192.168.11.100'));
    expect((await ring.apply(paris)).services).toMatchObject([{ level: 'protected' }]);
    expect([await service(paris), await service(lyon)]).toEqual(['', before]);
    expect((await ring.apply(lyon)).isChanged).toBe(false);
  });

  test('a site is added, but not removed', SLOW, async () => {
    await ring.begin(text.replace('arbitrators:', '  nice: 192.168.44.100\narbitrators:'), [
      paris,
      'nice',
    ]);
    await ring.apply(paris);
    await ring.diff('nice', 0);
    await ring.say('nice', 'geo move web nice');
    ring.save(text);
    expect((await ring.apply(paris, '--prune --force', 1)).codes).toEqual(['apply-conflict']);
  });
});
