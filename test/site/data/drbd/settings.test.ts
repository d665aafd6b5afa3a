/** Which settings of DRBD are refused, and how its file is edited. */
import { expect, test } from 'vitest';
import {
  configuredSettings,
  faultsIn,
  faultTexts,
  handlerFaults,
  isNine,
  namesHandler,
  runningSettings,
  skipsResyncs,
  unsupported,
  withLine,
  withoutOwnLines,
} from '../../../../site/data/drbd/decide/settings.ts';

const SUSPENDS = '--on-no-data-accessible=suspend-io';
/** As `drbdadm --dry-run up` prints them. */
const eight = (disk: string, net = '') =>
  `drbdsetup-84 new-resource r0 ${SUSPENDS}\ndrbdsetup-84 attach 0 /dev/sda /dev/sda internal ${disk}\ndrbdsetup-84 connect r0 ipv4:10.0.0.1:7789 ipv4:10.0.0.2:7789 ${net}\n`;
const nine = (options: string, net = '') =>
  `drbdsetup new-resource r0 1 ${SUSPENDS} ${options}\ndrbdsetup new-peer r0 0 --_name=lyon ${net}\ndrbdsetup attach 0 /dev/sda /dev/sda internal\n`;
const FENCING = '--fencing=resource-and-stonith';

test.each([
  [eight(FENCING, '--protocol=C --after-sb-0pri=discard-zero-changes'), []],
  [eight(''), ['disk fencing, added']],
  [eight('--fencing=resource-only', '--protocol=B'), ['net protocol', 'disk fencing, added']],
  [eight(FENCING, '--allow-two-primaries'), ['net allow-two-primaries']],
  [eight(`${FENCING} --on-io-error=pass_on`), ['disk on-io-error']],
  [eight(FENCING, '--after-sb-1pri=discard-secondary'), ['net after-sb-1pri']],
  [nine(''), ['net fencing, added', 'options auto-promote, added']],
  [nine('--auto-promote=no --quorum=majority', FENCING), ['options quorum']],
  [nine('--auto-promote=no --quorum=1', FENCING), ['options quorum']],
  [nine('--auto-promote=no --quorum=off --on-no-quorum=io-error', FENCING), []],
  [
    nine('--auto-promote=no --on-suspended-primary-outdated=force-secondary', FENCING),
    ['options on-suspended-primary-outdated'],
  ],
  [nine('--auto-promote=no', `${FENCING} --rr-conflict=retry-connect`), []],
  [eight(FENCING, '--rr-conflict=violently'), ['net rr-conflict']],
  [eight(FENCING).replace(SUSPENDS, ''), ['options on-no-data-accessible, added']],
])('judges %j', (commands, expected) => {
  const faults = faultsIn(configuredSettings(commands), isNine(commands));
  expect(
    faults.map(({ section, option, isOwn }) => `${section} ${option}${isOwn ? ', added' : ''}`),
  ).toEqual(expected);
});

test('a resource that an earlier release has protected is weak, but not misconfigured', () => {
  const textsOf = (disk: string) =>
    faultTexts(faultsIn(configuredSettings(eight(disk).replace(SUSPENDS, '')), false));
  expect(textsOf(FENCING)).toEqual({ misconfiguration: null, weakSetting: expect.any(String) });
  expect(textsOf('').misconfiguration).toContain('fencing');
});

test("reads the kernel's settings, of which a site without a disk has only some", () => {
  const net = 'resource r0 {\n    net {\n        protocol        \tC; # default\n    }\n';
  const faultsOf = (text: string) =>
    faultsIn(runningSettings(text), false).map(({ option }) => option);
  expect(faultsOf(net)).toEqual([]);
  expect(faultsOf(`${net}    disk {\n        fencing         \tdont-care; # default\n`)).toEqual([
    'fencing',
  ]);
});

test.each([
  ['8.4.11', eight(''), true],
  ['8.3.16', eight(''), false],
  ['9.1.6', nine(''), false],
  ['9.1.7', nine(''), true],
  ['9.2.0-rc.1', nine(''), true],
  ['10.0.0', nine(''), false],
  ['9.2.5', `${nine('')}drbdsetup new-peer r0 2\n`, false],
  ['9.2.5', nine('').replace(/.* attach .*/, ''), false],
])('supports DRBD %s with %j: %s', (version, commands, isSupported) => {
  expect(unsupported(version, commands) === null).toBe(isSupported);
});

test('knows which versions can skip a resync', () => {
  const old = ['9.1.23', '9.2.18', '9.2.20', '9.3.4'];
  expect(['8.4.11', ...old, '9.2.21', '9.3.5', '9.4.0'].filter(skipsResyncs)).toEqual(old);
});

test('refuses the handlers that the manual of 0.10.0 suggests', () => {
  const fence = 'geo booth ticket copy web other behind && exit 4 || exit 1';
  const faults = handlerFaults({ fence, unfence: 'geo booth ticket copy web other current' }, '/h');
  expect(faults.map(({ option }) => option)).toEqual(['fence-peer', 'unfence-peer']);
  expect(
    handlerFaults({ fence: '/h', unfence: '/usr/lib/drbd/crm-unfence-peer.sh' }, '/h'),
  ).toEqual([]);
});

const fencing = { section: 'disk', option: 'fencing', value: 'resource-and-stonith' };
const squeezed = (text: string | null) => text?.replaceAll(/#.*/g, '').replaceAll(/\s+/g, ' ');

test.each([
  [
    'resource r0 {\n  disk /dev/sda;\n}\n',
    'resource r0 { disk { fencing resource-and-stonith; } disk /dev/sda; } ',
  ],
  [
    'resource "r0"\r\n{\r\n\tdisk {\r\n\t}\r\n}',
    'resource "r0" { disk { fencing resource-and-stonith; } }',
  ],
  [
    'resource r0{disk{al-extents 7;}}',
    'resource r0{disk{ fencing resource-and-stonith; al-extents 7;}}',
  ],
  [
    '# resource r0 { \xe4\nresource r00 { disk { fencing dont-care; } }\nresource r0 { on a { disk { } } net { shared-secret "}"; } # fencing\n}',
    ' resource r00 { disk { fencing dont-care; } } resource r0 { disk { fencing resource-and-stonith; } on a { disk { } } net { shared-secret "}"; } }',
  ],
])('adds a line to %j, and removes it again', (text, expected) => {
  const edited = withLine(text, 'r0', fencing);
  expect(squeezed(edited)).toBe(expected);
  const restored = withoutOwnLines(edited ?? '', 'r0');
  expect(restored.replaceAll(/\s/g, '')).toBe(text.replaceAll(/\s/g, ''));
  expect(withoutOwnLines(edited ?? '', 'r00')).toBe(edited);
});

test.each(['resource r0 {\n}\n', 'resource r0 {\r\n  disk {\r\n  }\r\n}\r\n'])(
  'adds two lines to one section of %j, and removes them again',
  (text) => {
    const other = { ...fencing, option: 'on-io-error', value: 'detach' };
    const edited = withLine(withLine(text, 'r0', fencing) ?? '', 'r0', other) ?? '';
    expect(squeezed(edited)).toBe(
      'resource r0 { disk { on-io-error detach; fencing resource-and-stonith; } } ',
    );
    expect(withoutOwnLines(edited, 'r0')).toBe(text);
  },
);

test("leaves a line of the user's, and a file without the resource", () => {
  expect(withLine('resource r0 { disk { fencing resource-only; } }', 'r0', fencing)).toBeNull();
  expect(withLine('resource r1 { }', 'r0', fencing)).toBeNull();
  expect(namesHandler('resource r0 { handlers { fence-peer "/a/drbd-fence-peer"; } }', 'r0')).toBe(
    true,
  );
});
