import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { certificateChecks, readCertificate } from '../../../core/host/given-certificate.ts';
import { makePem } from '../../../core/host/make-certificate.ts';

const parts = (pem: string) => pem.split(/(?=-----BEGIN CERTIFICATE)/);
const [[key, certificate], [otherKey, authority]] = [parts(makePem('one')), parts(makePem('two'))];

function filesWith(chain: string | Buffer, secret: string, mode = 0o600) {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-certificate-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = { certificate: join(folder, 'chain.pem'), key: join(folder, 'key.pem') };
  writeFileSync(files.certificate, chain);
  writeFileSync(files.key, secret, { mode });
  return files;
}

test.each([
  ['a chain', certificate + authority, key, 0o600],
  ['one file for both', certificate + key, certificate + key, 0o600],
  [
    'text from Windows',
    `\uFEFFsubject=one\r\n${certificate.replaceAll('\n', '\r\n')}`,
    key.trim(),
    0o600,
  ],
  ['a key that a group can read', certificate, key, 0o640],
])('%s is accepted', (_, chain, secret, mode) => {
  expect(readCertificate(filesWith(chain, secret, mode))).toMatchObject({ ok: true });
});

test.each([
  ['another key', 'does not belong', certificate, otherKey],
  ['a chain in the wrong order', 'first certificate', authority + certificate, key],
  ['UTF-16', 'PEM', Buffer.from(certificate, 'utf16le'), key],
  [
    'a key with a passphrase',
    'passphrase',
    certificate,
    key.replaceAll('PRIVATE', 'ENCRYPTED PRIVATE'),
  ],
  ['a key that all can read', 'chmod 600', certificate, key, 0o644],
])('%s is refused with its cause', (_, cause, ...files) => {
  expect(readCertificate(filesWith(...files))).toMatchObject({
    error: { code: 'api-certificate', message: expect.stringContaining(cause) },
  });
});

test('the doctor warns two weeks before the end', () => {
  const files = filesWith(certificate, key);
  const { endsEpochMs } = readCertificate(files).value;
  const severities = [15, 13, -1].map(
    (days) => certificateChecks(files, endsEpochMs - days * 86_400_000)[0].severity,
  );
  expect(severities).toEqual(['good', 'warning', 'error']);
});
