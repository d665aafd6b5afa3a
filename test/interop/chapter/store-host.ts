// Runs SeaweedFS on the third host of the manual, in place of an arbitrator, with a certificate of a private authority.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../lab/lab.ts';
import { BUCKET, credentialsText, seaweedLine, signedCurl } from '../../lab/object-stores.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { chapterAddresses, hostNames, type HostName } from './hosts.ts';

export const STORE_HOST = 'arbitrator-node';
export const STORE_URL = `https://s3.example.com/${BUCKET}`;

export interface HostedStore {
  /** The file with credentials that work. */
  readonly credentials: string;
  /** Writes another file of credentials, and returns its path. */
  readonly credentialsWith: (name: string, text: string) => string;
  readonly start: () => Promise<void>;
  /** Ends the server and deletes its data, so that another one can take its place. */
  readonly remove: () => Promise<unknown>;
  /** Sends a signed request for an object of the bucket, and returns the answer. */
  readonly request: (method: string, key: string, body?: string) => Promise<string>;
}

export const shellLine = (argv: readonly string[]): string =>
  argv.map((word) => `'${word}'`).join(' ');

export async function hostStore(
  hosts: Pick<Lab<HostName>, 'run' | 'folderOf'>,
  program?: string,
): Promise<HostedStore> {
  const folder = hosts.folderOf(STORE_HOST);
  const address = chapterAddresses[STORE_HOST];
  const [certificate, key] = [join(folder, 'store.pem'), join(folder, 'store.key')];
  await runOrThrow('openssl', [
    ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'],
    ...['-subj', '/CN=store', '-addext', 'subjectAltName=DNS:s3.example.com'],
    ...['-out', certificate, '-keyout', key],
  ]);
  // The second file becomes part of /etc/hosts after a power cut.
  for (const host of hostNames)
    await hosts.run(
      host,
      `tee -a /etc/hosts ${hosts.folderOf(host)}/hosts`,
      `${address} s3.example.com\n`,
    );
  const request = async (method: string, name: string, body?: string): Promise<string> => {
    const data =
      body === undefined
        ? []
        : ['--data-binary', '@-', '--header', 'content-type:application/json'];
    const url = name === '' ? STORE_URL : `${STORE_URL}/${name}`;
    const { code, stdout, stderr } = await hosts.run(
      STORE_HOST,
      shellLine([...signedCurl(method, url), ...data]),
      body,
    );
    if (code !== 0) throw new Error(`${method} ${url}: ${stderr}`);
    return stdout;
  };
  const line = seaweedLine(
    { folder: join(folder, 'store'), address, port: 443 },
    { program, tls: [certificate, key] },
  );
  const start = async (): Promise<void> => {
    // SeaweedFS keeps sockets in /tmp that are named by port, so each server needs a /tmp of its own.
    const apart = `mount --bind ${folder} /mnt && mount -t tmpfs tmpfs /tmp && mkdir -p ${folder} && mount --bind /mnt ${folder} && exec "$@"`;
    const argv = ['unshare', '--mount', 'sh', '-c', apart, 'sh', ...line];
    await hosts.run(
      STORE_HOST,
      `${shellLine(argv)} >>${folder}/store.log 2>&1 </dev/null & echo $! >/run/store.pid`,
    );
    const isWritable = async (): Promise<string> => {
      await request('PUT', '').catch(() => undefined);
      return request('PUT', 'ready', 'yes');
    };
    await waitUntil('the store', isWritable, { timeoutMs: 120_000, everyMs: 500 });
  };
  const credentialsWith = (name: string, text: string): string => {
    const path = join(folder, name);
    writeFileSync(path, `${text}ca_bundle = ${certificate}\n`, { mode: 0o600 });
    return path;
  };
  await start();
  return {
    credentials: credentialsWith('witness.ini', credentialsText()),
    credentialsWith,
    start,
    remove: () => hosts.run(STORE_HOST, `kill -9 $(cat /run/store.pid); rm -r ${folder}/store`),
    request,
  };
}
