import { expect, test } from 'vitest';
import { agreedSettings, noSettings } from '../../../../core/ring/report/ring-settings.ts';

const setter = agreedSettings(noSettings, true, []);
const follower = agreedSettings(noSettings, false, [setter.ring]);
const withdrawn = agreedSettings(setter, false, [follower.ring]);

test.each([
  ['the host that set it is lost', follower, false, [], true],
  ['that host is rebuilt without it', follower, false, [noSettings.ring], true],
  ['that host has removed it', follower, false, [withdrawn.ring], false],
  ['a member returns that has missed the removal', withdrawn, false, [follower.ring], false],
  ['one host has removed it, but another still has it', setter, true, [withdrawn.ring], true],
])('move-on-failure after %s', (_, stored, isOwn, ...[others, expected]) => {
  expect(agreedSettings(stored, isOwn, others).ring.movesOnFailure).toBe(expected);
});
