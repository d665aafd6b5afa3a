/**
 * Gives a server without TLS a certificate of its own. The settings are in a file that postgresql.conf includes if it exists, so a copy
 * or a backup on another host starts without them. Channel binding makes it unnecessary that anyone trusts the certificate.
 */
import { join } from 'node:path';
import { makePem } from '../../../../core/host/make-certificate.ts';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { settingLine } from './replication-settings.ts';
import { ownFolder, type Server } from './server.ts';

export const tlsSettingsFile = (server: Server): string => join(ownFolder(server), 'tls.conf');
export const certificateFile = (server: Server): string => join(ownFolder(server), 'server.pem');

export const usesOwnCertificate = (server: Server): boolean =>
  readAsOwner(server.owner, tlsSettingsFile(server)) !== null;

/** False: all of it was there. */
export function provideCertificate(server: Server): boolean {
  const { owner } = server;
  const [path, file] = [certificateFile(server), tlsSettingsFile(server)];
  const isMissing = readAsOwner(owner, path)?.includes('END CERTIFICATE') !== true;
  if (isMissing) writeAsOwner(owner, path, makePem('postgres'));
  const text = Object.entries({ ssl: 'on', ssl_cert_file: path, ssl_key_file: path })
    .map(([name, value]) => `${settingLine(name, value)}\n`)
    .join('');
  if (readAsOwner(owner, file) === text) return isMissing;
  writeAsOwner(owner, file, text);
  return true;
}
