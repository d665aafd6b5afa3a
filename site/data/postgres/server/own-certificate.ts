/**
 * Gives a server without TLS a certificate of its own. The settings are in a file that postgresql.conf includes if it exists, so a copy
 * or a backup on another host starts without them. Channel binding makes it unnecessary that anyone trusts the certificate.
 */
import { join } from 'node:path';
import { makePem } from '../../../../core/host/make-certificate.ts';
import { readAsOwner, removeAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { makeCheckFolder } from './configuration.ts';
import { settingLine } from './replication-settings.ts';
import { ownFolder, type Server } from './server.ts';
import { obstacleToStart } from './start-check.ts';

export const tlsSettingsFile = (server: Server): string => join(ownFolder(server), 'tls.conf');
export const certificateFile = (server: Server): string => join(ownFolder(server), 'server.pem');

export const usesOwnCertificate = (server: Server): boolean =>
  readAsOwner(server.owner, tlsSettingsFile(server)) !== null;

const settingsFor = (path: string): Readonly<Record<string, string>> => ({
  ssl: 'on',
  ssl_cert_file: path,
  ssl_key_file: path,
});

/** A reload accepts `ssl = on` even if TLS does not load, and the next start then fails. Why that would happen; null: it would not. */
export async function obstacleToTls(server: Server): Promise<string | null> {
  const { owner, config } = server;
  const folder = makeCheckFolder(server);
  try {
    const path = join(folder, 'server.pem');
    writeAsOwner(owner, path, makePem('postgres'));
    const why = await obstacleToStart(server, settingsFor(path));
    return why === null || why === (await obstacleToStart(server, { ssl: 'off' }))
      ? null
      : `the server would not start with TLS (${why}); in ${config}, correct or remove that setting, such as ssl_ca_file, which has no effect while ssl is off`;
  } finally {
    removeAsOwner(owner, folder);
  }
}

/** False: all of it was there. */
export function provideCertificate(server: Server): boolean {
  const { owner } = server;
  const [path, file] = [certificateFile(server), tlsSettingsFile(server)];
  const isMissing = readAsOwner(owner, path)?.includes('END CERTIFICATE') !== true;
  if (isMissing) writeAsOwner(owner, path, makePem('postgres'));
  const text = Object.entries(settingsFor(path))
    .map(([name, value]) => `${settingLine(name, value)}\n`)
    .join('');
  if (readAsOwner(owner, file) === text) return isMissing;
  writeAsOwner(owner, file, text);
  return true;
}
