/** Credentials and URLs as people have them, and the answers of stores that no local server gives. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { exportedKeys } from '../../../../core/client/witness/exported-keys.ts';
import { withStore } from '../../../../core/client/witness/open-store.ts';
import { objectUrl, settingsOf } from '../../../../core/client/witness/settings.ts';

const keys = { aws_access_key_id: 'ID', aws_secret_access_key: 'a/b+c' };

test.each([
  'Access key ID,Secret access key\r\nID,a/b+c\r\n',
  'User name,Password,Access key ID,Secret access key,Console login link\nring,"x,""y",ID,a/b+c,https://example.com',
  '"Access key ID";"Secret access key"\n"ID";"a/b+c"',
  'Access key ID\tSecret access key\n\t\nID\ta/b+c',
  '{"AccessKey": {"UserName": "ring", "AccessKeyId": "ID", "SecretAccessKey": "a/b+c"}}',
  '{"Version": 1, "AccessKeyId": "ID", "SecretAccessKey": "a/b+c"}',
])('the keys are found in %j', (text) => {
  expect(exportedKeys(text)).toEqual(keys);
});

test.each([
  ['ring-1.s3-accesspoint.eu-west-3.amazonaws.com', 'eu-west-3'],
  ['b.s3-fips.dualstack.us-gov-west-1.amazonaws.com', 'us-gov-west-1'],
  ['b.bucket.vpce-1a.s3.eu-west-3.vpce.amazonaws.com', 'eu-west-3'],
  ['logs.eu-west-3.s3.amazonaws.com', 'us-east-1'],
])('the region of %s is %s', (host, region) => {
  expect(settingsOf({ ...keys, url: `https://${host}/ring` }).value.region).toBe(region);
});

test.each(['s3.eu-west-3.amazonaws.com', 'a.blob.core.windows.net'])(
  'a bucket at %s needs a key',
  (host) => {
    expect(objectUrl(`https://${host}/bucket`).error).toContain('/bucket/ring');
  },
);

async function write(answer, scheme = 'http') {
  const server = createServer(answer).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { value: settings } = settingsOf({
    ...keys,
    url: `${scheme}://127.0.0.1:${server.address().port}/b/k`,
  });
  return withStore(settings, (store) => store.put({ text: 'é', version: null, limitMs: 10_000 }));
}

test.each([
  [409, { 'x-ms-error-code': 'BlobImmutableDueToLegalHold' }, '', 'BlobImmutableDueToLegalHold'],
  [412, { 'x-ms-error-code': 'LeaseIdMissing' }, '', 'LeaseIdMissing'],
  [307, { location: 'http://127.0.0.1:1/' }, '', 'region'],
  [
    403,
    {},
    '<Code>AccessDenied</Code><Message>not authorized to perform: kms:GenerateDataKey</Message>',
    'kms:Decrypt',
  ],
])('the answer %i %j is explained', async (status, headers, body, hint) => {
  expect(
    (await write((_, response) => response.writeHead(status, headers).end(body))).error.message,
  ).toContain(hint);
});

test('a write has its checksum', async () => {
  const written = await write(({ headers }, response) =>
    response.writeHead(200, { etag: headers['content-md5'] }).end(),
  );
  expect(written.value).toBe(createHash('md5').update('é').digest('base64'));
});

test('https to a plain port suggests http', async () => {
  expect((await write(() => undefined, 'https')).error.message).toContain('http://');
});
