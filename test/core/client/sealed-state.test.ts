/** Which key opens the state that a Pacemaker site keeps in its CIB. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { emptySiteState, mergeSiteStates } from '../../../core/api/site-state.ts';
import { corosyncKey } from '../../../core/client/here/corosync-key.ts';
import { openSiteState, sealSiteState } from '../../../core/client/here/sealed-state.ts';
import { loadKey } from '../../../core/ring/wire/authentication.ts';

const ring = loadKey(Buffer.from('the key of the ring')).value;
const [atNode, elsewhere] = [
  { ring, corosync: Buffer.from('the key of corosync') },
  { ring, corosync: null },
];
const earlier = { ...emptySiteState, secret: 'old' };
const secured = { ...emptySiteState, secret: 'new', siteKey: 'the key of the site' };

test("the ring's key does not open a secured site, but still opens one whose nodes may be older", () => {
  expect(openSiteState(sealSiteState(secured, atNode), elsewhere)).toBeNull();
  expect(openSiteState(sealSiteState(secured, atNode), atNode)).toEqual({
    state: secured,
    isOutdated: false,
  });
  expect(openSiteState(sealSiteState(earlier, atNode), elsewhere)?.state).toEqual(earlier);
  expect(openSiteState(sealSiteState(earlier, atNode), atNode)?.isOutdated).toBe(false);
});

test('the state is sealed again once corosync has a key', () => {
  expect(openSiteState(sealSiteState(secured, elsewhere), atNode)).toEqual({
    state: secured,
    isOutdated: true,
  });
});

test('an old copy of the CIB brings back neither the old secret nor a site without a key', () => {
  expect(mergeSiteStates(secured, earlier)).toMatchObject(secured);
  expect(mergeSiteStates(earlier, secured)).toMatchObject(secured);
});

test.each([
  ['crypto_cipher: aes256\n  crypto_hash: sha256\n  keyfile: FILE', 'in the file'],
  ['secauth: on\r\n\tkeyfile:FILE ', 'in the file'],
  ['crypto_hash: sha1\n  key: written here', 'written here'],
  ['secauth: on\n  crypto_hash: none\n  keyfile: FILE', undefined],
  ['# crypto_hash: sha256\n  keyfile: FILE', undefined],
  ['crypto_hash: sha256\n  keyfile: FILE.missing', undefined],
])('the key of corosync with %j', (lines, expected) => {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-corosync-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'key'), 'in the file');
  writeFileSync(
    join(folder, 'conf'),
    `totem {\n  ${lines.replace('FILE', join(folder, 'key'))}\n}\n`,
  );
  expect(corosyncKey(join(folder, 'conf'))?.toString()).toBe(expected);
});
