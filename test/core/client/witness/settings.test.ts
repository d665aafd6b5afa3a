/** Credential files as people save them, and the URL of a witness. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { profilesText, readProfiles } from '../../../../core/client/witness/profiles.ts';
import { readCredentials } from '../../../../core/client/witness/settings-file.ts';
import { objectUrl, settingsOf } from '../../../../core/client/witness/settings.ts';

const folder = mkdtempSync(join(tmpdir(), 'witness-'));
afterAll(() => rmSync(folder, { recursive: true }));

function credentialsIn(content: string | Uint8Array, mode = 0o600) {
  const path = join(folder, 'credentials');
  writeFileSync(path, content);
  chmodSync(path, mode);
  return readCredentials(path);
}

const keys = { aws_access_key_id: 'ID', aws_secret_access_key: 'se#cr;et/+=' };
const plain = 'aws_access_key_id = ID\naws_secret_access_key = se#cr;et/+=\n';
const url = 'https://store.example/bucket/ring';

test.each<[string, string | Uint8Array]>([
  ['plain', plain],
  [
    'with a profile of any name, and keys of other tools',
    `[profile ring]\noutput = json\n${plain}`,
  ],
  ['with several profiles', `[other]\naws_access_key_id = NO\n\n# ours\n[default]\n${plain}`],
  ['from Notepad', `\ufeff${plain.replaceAll('\n', '\r\n').trim()}`],
  ['from PowerShell', Buffer.from(`\ufeff${plain}`, 'utf16le')],
  ['in big-endian UTF-16', Buffer.from(`\ufeff${plain}`, 'utf16le').swap16()],
  ['with a Latin-1 comment', Buffer.from(`; Schl\xfcssel\n${plain}`, 'latin1')],
  ['for a shell', `export AWS_ACCESS_KEY_ID="ID"\nAWS_SECRET_ACCESS_KEY='se#cr;et/+='\n`],
])('a file %s', (_, content) => {
  expect(credentialsIn(content)).toEqual({ ok: true, value: keys });
});

test.each(['sas_token = ?TOKEN', 'TOKEN', '?TOKEN', '"TOKEN"'])('a SAS token as %s', (form) => {
  const query = 'sp=rcw&se=2030-01-02T03%3A04Z&sig=a%2Bb%3D';
  const profile = credentialsIn(`${form.replace('TOKEN', query)}\n`);
  expect(profile.ok && settingsOf({ ...profile.value, url })).toMatchObject({
    value: { access: { kind: 'sas', query, expiresEpochMs: Date.UTC(2030, 0, 2, 3, 4) } },
  });
});

test.each([
  [`${plain}HIDDEN\n`, 0o600, 'line 3 is neither'],
  [`[a]\n${plain}[b]\n${plain}`, 0o600, 'several profiles'],
  [plain, 0o644, 'chmod 600'],
])('file %# is refused without quoting it', (content, mode, why) => {
  const found = credentialsIn(content, mode);
  expect(found).toEqual({ ok: false, error: expect.stringContaining(why) as string });
  expect(JSON.stringify(found)).not.toMatch(/HIDDEN|cr;et/);
});

test.each([
  [{}, 'exactly one of'],
  [{ ...keys, sas_token: 'sig=a' }, 'exactly one of'],
  [{ aws_access_key_id: 'ID' }, 'must both be set'],
  [{ sas_token: `${url}?sp=r&sig=a` }, 'after the question mark'],
  [{ ...keys, ca_bundle: 'ca.pem' }, 'absolute path'],
  [{ ...keys, proxy: 'proxy:3128' }, 'proxy must be'],
])('settings %# are refused', (profile, why) => {
  expect(settingsOf({ url, ...profile })).toEqual({
    ok: false,
    error: expect.stringContaining(why) as string,
  });
});

test.each([
  ['s3://bucket/ring', 'https://HOST/BUCKET/KEY'],
  [`${url}?sig=a`, 'no token or password'],
  ['https://me:a@store.example/bucket/ring', 'no token or password'],
  ['https://store.example/bucket/', 'name of an object'],
  ['https://s3.eusc-de-east-1.amazonaws.eu/bucket', 'names only a bucket'],
  ['https://account.blob.core.usgovcloudapi.net/container', 'names only a bucket'],
  ['http://169.254.0.1/bucket/ring', 'link-local'],
])('the URL %s is refused', (text, why) => {
  expect(objectUrl(text)).toEqual({ ok: false, error: expect.stringContaining(why) as string });
});

test.each([
  ['https://s3.eu-central-1.amazonaws.com/bucket/ring', 'eu-central-1'],
  ['https://my.bucket.s3.dualstack.us-gov-west-1.amazonaws.com/ring', 'us-gov-west-1'],
  ['https://bucket.s3.cn-north-1.amazonaws.com.cn/ring', 'cn-north-1'],
  ['https://s3.eusc-de-east-1.amazonaws.eu/bucket/ring', 'eusc-de-east-1'],
  ['https://bucket.s3.dualstack.eusc-de-east-1.amazonaws.eu/ring', 'eusc-de-east-1'],
  ['https://s3.us-iso-east-1.c2s.ic.gov/bucket/ring', 'us-iso-east-1'],
  ['https://s3-fips.us-isob-east-1.sc2s.sgov.gov/bucket/ring', 'us-isob-east-1'],
  ['https://s3.eu-isoe-west-1.cloud.adc-e.uk/bucket/ring', 'eu-isoe-west-1'],
  ['https://s3.us-isof-south-1.csp.hci.ic.gov/bucket/ring', 'us-isof-south-1'],
  ['https://s3.eu-west-1.store.example/bucket/ring', 'us-east-1'],
  [url, 'us-east-1'],
])('%s is in %s', (text, region) => {
  expect(settingsOf({ url: text, ...keys })).toMatchObject({ value: { region } });
});

test.each(['"/opt/my keys"', '"/a b" "c d"', `/a 'b'`, 'plain'])(
  'the stored value %s is read as it was',
  (value) => {
    const profiles = new Map([['100::1', { credential_process: value }]]);
    expect(readProfiles(Buffer.from(profilesText(profiles)))).toEqual({
      ok: true,
      value: profiles,
    });
  },
);
