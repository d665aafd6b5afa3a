/** The certificate that a member makes for itself, read by OpenSSL through Node. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import { makePem } from '../../../core/host/make-certificate.ts';

const YEAR_MS = 365.25 * 24 * 3_600_000;

const longName = `${'long-name.'.repeat(15)}example.org`;

test.each([
  ['192.0.2.1', 'IP Address:192.0.2.1'],
  ['2001:db8::1', 'IP Address:2001:DB8:0:0:0:0:0:1'],
  [longName, `DNS:${longName}`],
])('names %s, and is signed with the key beside it', (server, subjectAltName) => {
  const pem = makePem(server);
  const certificate = new X509Certificate(pem);
  expect(certificate.subject).toBe(`CN=geobooth ${server}`);
  expect(certificate.subjectAltName).toBe(subjectAltName);
  expect(certificate.checkPrivateKey(createPrivateKey(pem))).toBe(true);
  expect(certificate.verify(certificate.publicKey)).toBe(true);
});

test.each(['2026-12-21T12:00:00Z', '2049-06-01T00:00:00Z'])(
  'made at %s, it is valid for clocks that are behind, and for 20 years',
  (now) => {
    vi.setSystemTime(now);
    const { validFrom, validTo } = new X509Certificate(makePem('192.0.2.1'));
    vi.useRealTimers();
    expect(Date.parse(now) - Date.parse(validFrom)).toBe(24 * 3_600_000);
    expect(Date.parse(validTo) - Date.parse(now)).toBe(20 * YEAR_MS);
  },
);
