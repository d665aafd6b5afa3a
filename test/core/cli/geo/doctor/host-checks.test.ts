import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { certificateCheck, historyCheck } from '../../../../../core/cli/geo/doctor/host-checks.ts';
import { eventChecks } from '../../../../../core/host/event-checks.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';

test('geo doctor tells of a history that was changed, and of none where there is none', async () => {
  const folder = await folderForThisTest('history-check');
  expect(await historyCheck(folder.path)).toMatchObject({ code: 'history', severity: 'good' });
  writeFileSync(join(folder.path, 'history'), 'something else\n');
  expect(await historyCheck(folder.path)).toMatchObject({
    severity: 'warning',
    message: expect.stringContaining(folder.path),
    next: expect.stringContaining('geo history --node'),
  });
});

test('geo doctor tells when nobody would hear of events', () => {
  expect(eventChecks({ webhookCa: null, eventAgent: null, webhookSecret: null })).toEqual([]);
  const eventAgent = { program: process.execPath, recipient: null };
  const webhookSecret = '/nowhere/secret';
  expect(eventChecks({ webhookCa: null, eventAgent, webhookSecret })).toMatchObject([
    { code: 'event-agent', severity: 'good' },
    { code: 'webhook-secret', severity: 'error', message: expect.stringContaining(webhookSecret) },
  ]);
  const gone = { ...eventAgent, program: '/nowhere/tell' };
  expect(eventChecks({ webhookCa: null, eventAgent: gone, webhookSecret: null })).toMatchObject([
    { code: 'event-agent', severity: 'error' },
  ]);
});

/** Valid for one day, 2020-01-01. */
const expired = `-----BEGIN CERTIFICATE-----
MIIBbDCCAROgAwIBAgIUCgvwGXiUG9wc9fKvi5Ga78KhldkwCgYIKoZIzj0EAwIw
DDEKMAgGA1UEAwwBYTAeFw0yMDAxMDEwMDAwMDBaFw0yMDAxMDIwMDAwMDBaMAwx
CjAIBgNVBAMMAWEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQNi8+TtX21p22a
gR40bXyKkaqa1o5AfGWMqPFY904zCbc4HTsEEYUkIEFUK+b7mkiWh364Mf+U2cLn
vYj2NI0Qo1MwUTAdBgNVHQ4EFgQU6QUyg+D1ug/+xg8ynrUDdYGC1GowHwYDVR0j
BBgwFoAU6QUyg+D1ug/+xg8ynrUDdYGC1GowDwYDVR0TAQH/BAUwAwEB/zAKBggq
hkjOPQQDAgNHADBEAiAEmZ0Lr8Jb7B0tpj0OrhNKwiO00G/RaAcz8K+sdJVIKwIg
Ra2XrbcFAaHhvijQ0XoOzuMqgAD7p33nFtq456NCwpI=
-----END CERTIFICATE-----
`;

test('geo doctor tells of a certificate that has expired, which geo itself accepts', async () => {
  const folder = await folderForThisTest('certificate-check');
  const path = join(folder.path, 'api-identity.pem');
  expect(certificateCheck(path)).toEqual([]);
  writeFileSync(path, expired);
  expect(certificateCheck(path)).toMatchObject([
    {
      severity: 'warning',
      message: expect.stringMatching(
        /expired at 2020-01-0.* on each other member.*: geo host auth /,
      ),
      next: `rm ${path} && geo booth restart`,
    },
  ]);
});
