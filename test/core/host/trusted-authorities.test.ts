import { X509Certificate } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { makePem } from '../../../core/host/make-certificate.ts';
import { trustedAuthorities } from '../../../core/host/trusted-authorities.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

test.each([
  ['Debian', '/etc/ssl/certs/ca-certificates.crt'],
  ['RHEL 9', '/etc/pki/tls/certs/ca-bundle.crt'],
  ['RHEL 10', '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem'],
  ['SUSE', '/etc/ssl/ca-bundle.pem'],
])('the store of %s is trusted', async (_, store) => {
  const { path: root } = await folderForThisTest('authorities');
  const authority = new X509Certificate(makePem('company')).toString();
  mkdirSync(dirname(root + store), { recursive: true });
  writeFileSync(root + store, authority);
  expect(trustedAuthorities(null, {}, root).value).toContain(authority);
});
