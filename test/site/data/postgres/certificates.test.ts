/** What a site finds wrong with the certificates and keys of its host. */
import { createPrivateKey } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { makePem } from '../../../../core/host/make-certificate.ts';
import { basicPolicy } from '../../../../site/data/postgres/decide/access-policy.ts';
import { tlsFields } from '../../../../site/data/postgres/server/access-file.ts';
import { faultsOfCertificates } from '../../../../site/data/postgres/server/check-certificates.ts';

const owner = { uid: process.getuid(), gid: process.getgid() };
const pem = makePem('127.0.0.1');
const encrypted = createPrivateKey(pem).export({
  type: 'pkcs8',
  format: 'pem',
  cipher: 'aes-128-cbc',
  passphrase: 'a phrase',
});

test.each([
  ['fits', pem, 0o600, []],
  ['everyone can read', pem, 0o644, [/others have access/]],
  ['its group can write', pem, 0o660, [/others have access/]],
  ['belongs to another certificate', makePem('127.0.0.1'), 0o600, [/does not belong/]],
  ['has a passphrase', encrypted, 0o600, []],
])('the key of a server that %s', (_, text, mode, problems) => {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-keys-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [certificate, key] = [join(folder, 'server.crt'), join(folder, 'server.key')];
  writeFileSync(certificate, pem);
  writeFileSync(key, text);
  chmodSync(key, mode);
  const server = { certificate, key, verifiesClients: false, host: '127.0.0.1' };
  expect(faultsOfCertificates(owner, server, {})).toMatchObject(
    problems.map((problem) => ({ problem: expect.stringMatching(problem), isFatal: true })),
  );
});

test('libpq takes neither an authority nor a client certificate from the home folder', () => {
  const fields = tlsFields({ access: { policy: basicPolicy, sites: {} } });
  for (const path of [fields.sslrootcert, fields.sslcert]) {
    expect(path).toMatch(/^\//);
    expect(existsSync(path)).toBe(false);
  }
});
