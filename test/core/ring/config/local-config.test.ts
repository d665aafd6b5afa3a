import { expect, test } from 'vitest';
import {
  localKeys,
  mayTryHandler,
  mergeLocalConfig,
  parseLocalConfig,
  readLocalFlags,
} from '../../../../core/ring/config/local-config.ts';

const parse = (text: string) =>
  parseLocalConfig(new TextEncoder().encode(text), '/etc/booth/booth.local.conf');

test('every setting is read, in the grammar of booth.conf', () => {
  const text = `# this host\r\nself = 10.0.0.1\ncluster = 'pacemaker' # real\nstate-dir = "/var/lib/${'x'.repeat(200)}"\nlisten=::\n`;
  expect(parse(text)).toEqual({
    settings: {
      self: '10.0.0.1',
      cluster: 'pacemaker',
      stateDir: `/var/lib/${'x'.repeat(200)}`,
      listen: '::',
    },
    problems: [],
  });
});

test('a byte-order mark is skipped, and a comment behind a value is told', () => {
  const { settings, problems } = parse(
    '\ufeffstate-dir = /srv/geo  # on the new disk\nlisten = ::\n',
  );
  expect(settings).toEqual({ stateDir: '/srv/geo  # on the new disk', listen: '::' });
  expect(problems).toMatchObject([{ code: 'config-hash-in-value', severity: 'warning' }]);
});

test('a carriage return that hides a setting in a comment is reported', () => {
  expect(parse('# this host\rcluster = none\r').problems).toMatchObject([
    { code: 'config-carriage-return', severity: 'warning', where: { line: 1, column: 12 } },
  ]);
});

test('all problems are found at once', () => {
  const { settings, problems } = parse(
    'cluser = none\nsite = 10.0.0.1\ncluster = corosync\nstate-dir = here\nlisten = 10.0.0.1:9929\nself = ""\nx\nzzz=1\nself=10.0.0.1',
  );
  expect(settings).toEqual({ self: '10.0.0.1' });
  expect(problems.map(({ where, message }) => `${String(where?.line)} ${message}`)).toEqual([
    '1 unknown key "cluser": did you mean cluster?',
    '2 unknown key "site": it belongs in booth.conf',
    '3 cluster: expected embedded, pacemaker or none, found "corosync"',
    '4 state-dir: expected an absolute path, found "here"',
    '5 listen: expected an IP address without port, found "10.0.0.1:9929"',
    '6 self: expected an address of booth.conf, found ""',
    '7 expected = after "x", found the end of the line: write key = value',
    '8 unknown key "zzz": known keys are self, member-name, cluster, state-dir, listen, api-listen, api-certificate, api-certificate-key, check-listen, trusted-proxy, watchdog, self-fence, dead-man, prefer, drill, failover-sites, move-on-failure, health-check, handler-dry-run, event-agent, webhook, webhook-secret, webhook-ca',
    '9 self is already set on line 6, and this line replaces it: remove one of the two',
  ]);
});

test('where tickets belong, and when they return', () => {
  const { settings, problems } = parse(
    'prefer = db 10.0.0.1 manual\nprefer = "web  10.0.0.2 window 22:30-04:00 after-stable 2h"\nprefer = db 10.0.0.1 after-stable 30m',
  );
  const automatic = { kind: 'automatic', stableMs: 7_200_000 };
  expect(settings.prefer).toEqual([
    {
      ticket: 'web',
      site: '10.0.0.2',
      failback: { ...automatic, window: { fromMinute: 1350, toMinute: 240 } },
    },
    {
      ticket: 'db',
      site: '10.0.0.1',
      failback: { ...automatic, stableMs: 1_800_000, window: null },
    },
  ]);
  expect(problems.map(({ message }) => message)).toEqual([
    'prefer db is already set on line 1, and this line replaces it: remove one of the two',
  ]);
});

test.each([
  ...['', 'db', 'db 10.0.0.1', 'db site.a never', 'db 10.0.0.1 always', 'db 10.0.0.1 never manual'],
  ...['db 10.0.0.1 after-stable', 'db 10.0.0.1 after-stable 0s', 'db 10.0.0.1 after-stable 31d'],
  ...['db 10.0.0.1 window 02:00', 'db 10.0.0.1 window 02:00-24:00', 'db 10.0.0.1 window 2:00-4:00'],
  ...['db 10.0.0.1 window 02:00-02:00', 'db 10.0.0.1 window 01:00-02:00 window 03:00-04:00'],
  ...['db 10.0.0.1 after-stable 3m window', 'db 10.0.0.1 after-stable 3m window 01:00-02:00 never'],
])('prefer = %s is refused', (text) => {
  const { settings, problems } = parse(`prefer = "${text}"`);
  expect([settings, problems.length]).toEqual([{}, 1]);
  expect(problems[0]?.message).toContain('expected TICKET SITE');
});

test('which sites take over, one line for each ticket', () => {
  const { settings, problems } = parse(
    'failover-sites = db 10.0.0.1\nfailover-sites = web 10.0.0.2\nfailover-sites = db 10.0.0.2 10.0.0.1',
  );
  expect(settings.failoverSites).toEqual([
    { ticket: 'web', sites: ['10.0.0.2'] },
    { ticket: 'db', sites: ['10.0.0.2', '10.0.0.1'] },
  ]);
  expect(problems.map(({ message }) => message)).toEqual([
    'failover-sites db is already set on line 1, and this line replaces it: remove one of the two',
  ]);
});

test('every health check counts', () => {
  const { settings, problems } = parse(
    'health-check = 1 10 /bin/ping -c 1 10.0.0.9\nhealth-check = 3 60s /opt/check',
  );
  expect(problems).toEqual([]);
  expect(settings.healthChecks).toEqual([
    { score: 1, everyMs: 10_000, program: '/bin/ping', args: ['-c', '1', '10.0.0.9'] },
    { score: 3, everyMs: 60_000, program: '/opt/check', args: [] },
  ]);
});

test.each([
  ...['failover-sites = db', 'failover-sites = db site.a', 'failover-sites = db 10.0.0.1 10.0.0.1'],
  ...['health-check = /bin/true', 'health-check = 0 10 /bin/true', 'health-check = 1 0 /bin/true'],
  ...[
    'health-check = 1 10 true',
    'health-check = 1 10m /bin/true',
    'health-check = 1 9999 /bin/true',
  ],
])('%s is refused', (text) => {
  const { settings, problems } = parse(text);
  expect([settings, problems.length]).toEqual([{}, 1]);
});

test('handlers that may be run at any time', () => {
  const { settings, problems } = parse('handler-dry-run = "db  web"');
  expect([settings, problems]).toEqual([{ triedHandlers: ['db', 'web'] }, []]);
  const allowed = ['db', 'other'].map((ticket) =>
    mayTryHandler(mergeLocalConfig({}, settings), ticket),
  );
  expect(allowed).toEqual([true, false]);
  expect(mayTryHandler({ triedHandlers: ['all'] }, 'other')).toBe(true);
  expect(parse('handler-dry-run = ""').problems).toHaveLength(1);
});

test('the last resorts of the guard', () => {
  const fence = '"systemctl  --force reboot"';
  expect(parse(`watchdog = /dev/watchdog\nself-fence = ${fence}`)).toMatchObject({
    settings: { watchdog: '/dev/watchdog', selfFence: ['systemctl', '--force', 'reboot'] },
    problems: [],
  });
  const { problems } = parse('watchdog = dev\nself-fence = " "');
  expect(problems.map(({ message }) => message)).toEqual([
    'watchdog: expected an absolute path, found "dev"',
    'self-fence: expected a program, found " "',
  ]);
});

test.each([
  ['off', null],
  ['8443', { address: null, port: 8443 }],
  ['192.0.2.1', { address: '192.0.2.1', port: 19_929 }],
  ['192.0.2.1:1', { address: '192.0.2.1', port: 1 }],
  ['::', { address: '::', port: 19_929 }],
  ['[2001:db8::1]:65535', { address: '2001:db8::1', port: 65_535 }],
])('api-listen = %s', (text, apiListen) => {
  expect(parse(`api-listen = ${text}`)).toEqual({ settings: { apiListen }, problems: [] });
});

test.each([
  '0',
  '65536',
  'on',
  ':80',
  '[192.0.2.1]:80',
  '192.0.2.1:',
  '::1:80x',
  'host:80',
  '1.2.3',
])('api-listen = %s is refused', (text) => {
  const { settings, problems } = parse(`api-listen = "${text}"`);
  expect(settings).toEqual({});
  expect(problems.map(({ code }) => code)).toEqual(['local-setting-invalid']);
});

test('off in a flag wins over a port in the file, and the other way round', () => {
  const place = { address: null, port: 1 };
  expect(mergeLocalConfig({ apiListen: null }, { apiListen: place }).apiListen).toBeNull();
  expect(mergeLocalConfig({ apiListen: place }, { apiListen: null }).apiListen).toEqual(place);
  expect(mergeLocalConfig({}, { apiListen: null }).apiListen).toBeNull();
});

test('binary junk is one problem', () => {
  expect(parse('self = 1\0').problems.map(({ code }) => code)).toEqual(['config-binary']);
});

test('flags of the same names are checked alike', () => {
  expect(readLocalFlags({ self: '10.0.0.1', cluster: 'none', listen: undefined })).toEqual({
    settings: { self: '10.0.0.1', cluster: 'none' },
    problems: [],
  });
  const { settings, problems } = readLocalFlags({ cluster: 'x', 'state-dir': 'y' });
  expect(settings).toEqual({});
  expect(problems.map(({ code, message }) => `${code} ${message}`)).toEqual([
    'local-setting-invalid --cluster: expected embedded, pacemaker or none, found "x"',
    'local-setting-invalid --state-dir: expected an absolute path, found "y"',
  ]);
});

test('who is told of events; an address that may hold a secret is never repeated', () => {
  const { settings } = parse(
    'event-agent = "/usr/local/bin/tell ops"\nwebhook = https://example.com/a?b=c\nwebhook-secret = /etc/key',
  );
  expect(settings).toEqual({
    eventAgent: { program: '/usr/local/bin/tell', recipient: 'ops' },
    webhook: 'https://example.com/a?b=c',
    webhookSecret: '/etc/key',
  });
  const { problems } = parse('event-agent = tell\nwebhook = ftp://example.com/secret');
  expect(problems).toHaveLength(2);
  expect(JSON.stringify(problems)).not.toContain('secret');
});

test('flags win over the file, the file over the defaults', () => {
  expect(mergeLocalConfig({}, {})).toEqual({
    self: null,
    cluster: 'embedded',
    stateDir: null,
    listen: null,
    apiListen: { address: null, port: 19_929 },
    trustedProxies: [],
    watchdog: null,
    selfFence: null,
    apiCertificate: null,
    apiCertificateKey: null,
    checkListen: null,
    movesOnFailure: null,
    isLeaseEnforced: true,
    prefer: [],
    drills: [],
    failoverSites: [],
    healthChecks: [],
    triedHandlers: [],
    eventAgent: null,
    webhook: null,
    webhookSecret: null,
    webhookCa: null,
    memberName: null,
  });
  expect(
    mergeLocalConfig(
      { cluster: 'none', stateDir: undefined },
      { cluster: 'pacemaker', stateDir: '/file', self: '10.0.0.1' },
    ),
  ).toMatchObject({ self: '10.0.0.1', cluster: 'none', stateDir: '/file', listen: null });
});

test.each([
  ['192.0.2.1 2001:db8::1', ['192.0.2.1', '2001:db8::1']],
  ['proxy.example', undefined],
])('trusted-proxy = %s', (text, trustedProxies) => {
  const { settings, problems } = parse(`trusted-proxy = ${text}`);
  expect(settings.trustedProxies).toEqual(trustedProxies);
  expect(problems.length).toBe(trustedProxies === undefined ? 1 : 0);
});

test('every setting is explained', () => {
  expect(Object.keys(localKeys)).toEqual([
    'self',
    'member-name',
    'cluster',
    'state-dir',
    'listen',
    'api-listen',
    'api-certificate',
    'api-certificate-key',
    'check-listen',
    'trusted-proxy',
    'watchdog',
    'self-fence',
    'dead-man',
    'prefer',
    'drill',
    'failover-sites',
    'move-on-failure',
    'health-check',
    'handler-dry-run',
    'event-agent',
    'webhook',
    'webhook-secret',
    'webhook-ca',
  ]);
});
