/** Keeps the policy for the connections between the sites beside the data directory, so that no copy or rewind replaces it. */
import { join } from 'node:path';
import { Check } from 'typebox/schema';
import { parseJson } from '../../../../core/base/json.ts';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { basicPolicy } from '../decide/access-policy.ts';
import { StoredAccess } from '../documents/access.ts';
import { ownFolder, type Server } from './server.ts';

export const accessFile = (server: Server): string => join(ownFolder(server), 'access.json');

/** Earlier releases have no such file. A damaged one requires TLS until the other sites have passed on their policy. */
export function readAccess(server: Server): StoredAccess {
  const text = readAsOwner(server.owner, accessFile(server));
  if (text === null) return { sites: {} };
  const stored = parseJson(Buffer.from(text, 'latin1').toString());
  return Check(StoredAccess, stored) ? stored : { policy: basicPolicy, sites: {} };
}

export const writeAccess = (server: Server, access: StoredAccess): void =>
  writeAsOwner(
    server.owner,
    accessFile(server),
    Buffer.from(`${JSON.stringify(access)}\n`).toString('latin1'),
  );

/** A server that connects to other sites. `access` replaces its file, which a new standby does not have yet. */
export type Connecting = Server & { readonly access?: StoredAccess };

export const accessFor = (server: Connecting): StoredAccess => server.access ?? readAccess(server);

/** The parameters of libpq. It would otherwise use an authority or a client certificate in the home folder, or prefer Kerberos to TLS. */
export function tlsFields(server: Connecting): Readonly<Record<string, string>> {
  const { policy } = accessFor(server);
  if (policy === undefined) return {};
  const { ca, cert, key } = policy.tls;
  return {
    sslmode: ca === undefined ? 'require' : 'verify-full',
    channel_binding: 'require',
    gssencmode: 'disable',
    sslrootcert: ca ?? '/geobooth-has-no-authority',
    sslcert: cert ?? '/geobooth-has-no-certificate',
    ...(key !== undefined && { sslkey: key }),
  };
}
