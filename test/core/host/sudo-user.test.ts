import { afterEach, expect, test, vi } from 'vitest';
import { lacksRoot, sudoUser } from '../../../core/host/sudo-user.ts';

afterEach(() => vi.unstubAllEnvs());

test.each([
  [undefined, null],
  ['', null],
  ['anna', 'anna'],
  ['DOM\\anna\n', 'DOM_anna_'],
])('the caller of sudo %j has a name that fits into a header', (given, name) => {
  vi.stubEnv('SUDO_USER', given);
  expect(sudoUser()).toBe(name);
});

test('sudo is suggested only to other users than root, and only for a denied access', () => {
  const denied = 'cannot read the key: permission denied (EACCES)';
  expect(lacksRoot(denied, 1000)).toBe(true);
  expect(lacksRoot(denied, 0)).toBe(false);
  expect(lacksRoot('no such file (ENOENT)', 1000)).toBe(false);
});
