/** What a site finds wrong with the certificates and keys of its host. */
import { execFileSync } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { makePem } from '../../../../core/host/make-certificate.ts';
import { basicPolicy } from '../../../../site/data/postgres/decide/access-policy.ts';
import { tlsFields } from '../../../../site/data/postgres/server/access-file.ts';
import { faultsOfCertificates } from '../../../../site/data/postgres/server/check-certificates.ts';
import { mismatchOfHost } from '../../../../site/data/postgres/server/login.ts';
import { describeWith } from '../../../support/requirements.ts';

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
  const server = { certificate, key, clientAuthority: null, host: '127.0.0.1' };
  expect(faultsOfCertificates(owner, server, {})).toMatchObject(
    problems.map((problem) => ({ problem: expect.stringMatching(problem), isFatal: true })),
  );
});

describeWith(['openssl'], 'a file with several authorities', () => {
  // The days that the certificates have left. `former` has signed nothing, and `renewed` has the key of `issuing`.
  test.each([
    [{ root: 900, issuing: 900, former: 5 }, []],
    [{ root: 900, issuing: 5 }, ['CN=issuing']],
    [{ root: 5, issuing: 900 }, ['CN=root']],
    [{ root: 900, issuing: 5, renewed: 900 }, []],
  ])('%j', (days, expiring) => {
    const folder = mkdtempSync(join(tmpdir(), 'geobooth-chain-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const issue = (name: string, left: number, subject: string, issuer?: string) => {
      const key =
        name === 'renewed'
          ? '-key issuing.key'
          : `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout ${name}.key`;
      const by = issuer === undefined ? '' : ` -CA ${issuer} -CAkey ${issuer}.key`;
      const line = `req -x509 -nodes ${key} -days ${left} -subj /CN=${subject} -addext subjectAltName=IP:127.0.0.1 -out ${name}${by}`;
      execFileSync('openssl', line.split(' '), { cwd: folder, stdio: 'pipe' });
      return readFileSync(join(folder, name), 'utf8');
    };
    const [ca, certificate, cert] = ['ca', 'server', 'client'].map((name) => join(folder, name));
    const authorities = Object.entries(days).map(([name, left]) =>
      issue(name, left, name.replace('renewed', 'issuing'), name === 'root' ? undefined : 'root'),
    );
    writeFileSync(ca, authorities.join(''));
    issue('server', 90, 'db', 'issuing');
    issue('client', 90, 'geobooth', 'issuing');
    const server = { certificate, key: null, clientAuthority: ca, host: '127.0.0.1' };
    for (const tls of [{ ca }, { cert, key: `${cert}.key` }])
      expect(faultsOfCertificates(owner, server, tls)).toMatchObject(
        expiring.map((name) => ({
          problem: expect.stringContaining(`${name} in ${ca} expires`),
          isFatal: false,
        })),
      );
  });

  test.each([
    ['2001:db8::1', true],
    ['2001:db8:0:0:0:0:0:1', true],
    ['2001:db8::2', false],
    ['db.example', true],
    ['other.example', false],
  ])('the host %s is looked up in the certificate itself', (host, isNamed) => {
    const line =
      'req -x509 -nodes -newkey ed25519 -keyout /dev/null -subj /CN=db -addext subjectAltName=IP:2001:db8::1,DNS:db.example';
    const { raw } = new X509Certificate(
      execFileSync('openssl', line.split(' '), { stdio: 'pipe' }),
    );
    // The affected versions of Node behave as if this summary had no address.
    const certificate = { raw, subject: { CN: 'db' }, subjectaltname: 'DNS:db.example' };
    expect(mismatchOfHost(host, certificate) === undefined).toBe(isNamed);
  });
});

test('libpq takes neither an authority nor a client certificate from the home folder', () => {
  const fields = tlsFields({ access: { policy: basicPolicy, sites: {} } });
  for (const path of [fields.sslrootcert, fields.sslcert]) {
    expect(path).toMatch(/^\//);
    expect(existsSync(path)).toBe(false);
  }
});
