// Real object stores for the tests of the witness: SeaweedFS for S3, and Azurite for Azure. Each listens on one given address,
// and sends no telemetry.
import { createHmac } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { storePrograms } from '../support/machine.ts';

export const BUCKET = 'bucket';
export const KEYS = { id: 'AKIAEXAMPLE', secret: 'wJalrEXAMPLE' } as const;
export const READ_ONLY_KEYS = { id: 'AKIAREADER', secret: 'onlyEXAMPLE' } as const;

export const credentialsText = ({ id, secret }: { id: string; secret: string } = KEYS): string =>
  `aws_access_key_id = ${id}\naws_secret_access_key = ${secret}\n`;

export interface StorePlace {
  readonly folder: string;
  readonly address: string;
  /** SeaweedFS also uses the next seven ports. */
  readonly port: number;
}

/** The command line of SeaweedFS. `tls`: certificate and key, which make it serve HTTPS. */
export function seaweedLine(
  { folder, address, port }: StorePlace,
  { program = storePrograms.seaweed, tls = [] as readonly string[] } = {},
): readonly string[] {
  const identity = (
    name: string,
    { id, secret }: { id: string; secret: string },
    actions: string[],
  ) => ({
    name,
    credentials: [{ accessKey: id, secretKey: secret }],
    actions,
  });
  const identities = [
    identity('ring', KEYS, ['Admin', 'Read', 'Write', 'List']),
    identity('reader', READ_ONLY_KEYS, ['Read', 'List']),
  ];
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }));
  const ports = ['s3', 'master', 'volume', 'filer'].flatMap((part, index) => [
    `-${part}.port=${String(port + index)}`,
    `-${part}.port.grpc=${String(port + 4 + index)}`,
  ]);
  return [
    program,
    ...['server', '-s3', `-dir=${folder}`, `-s3.config=${folder}/s3.json`, ...ports],
    ...[`-ip=${address}`, `-ip.bind=${address}`, '-master.telemetry=false', '-s3.port.iceberg=0'],
    ...['-master.volumeSizeLimitMB=8', '-volume.max=30', '-volume.minFreeSpace=0'],
    ...['-master.raftHashicorp', '-volume.preStopSeconds=0'],
    ...[`-s3.localSocket=${folder}/s3.sock`, `-filer.localSocket=${folder}/filer.sock`],
    ...tls.map((path, index) => `-s3.${index === 0 ? 'cert' : 'key'}.file=${path}`),
  ];
}

/** The arguments of a signed request with curl. */
export const signedCurl = (method: string, url: string): readonly string[] => [
  ...['curl', '--silent', '--show-error', '--fail'],
  ...['--insecure', '--noproxy', '*', '--max-time', '20'],
  ...['--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', `${KEYS.id}:${KEYS.secret}`],
  ...['--header', 'x-amz-content-sha256:UNSIGNED-PAYLOAD', '--request', method, url],
];

export const ACCOUNT = 'account';
const ACCOUNT_KEY = Buffer.from('the key of a test account').toString('base64');

export const azuriteLine = ({ address, port }: StorePlace): readonly string[] => [
  ...['env', `AZURITE_ACCOUNTS=${ACCOUNT}:${ACCOUNT_KEY}`, process.execPath, storePrograms.azurite],
  ...['--blobHost', address, '--blobPort', String(port), '--inMemoryPersistence'],
  ...['--disableTelemetry', '--silent'],
];

/** A SAS token for the blobs of the account. */
export function sasToken(rights: string, expiresEpochMs: number): string {
  const se = new Date(expiresEpochMs).toISOString().replace(/\.\d+/, '');
  const fields = { sv: '2019-12-12', ss: 'b', srt: 'co', sp: rights, se };
  const signed = [ACCOUNT, rights, fields.ss, fields.srt, '', se, '', '', fields.sv, ''].join('\n');
  const sig = createHmac('sha256', Buffer.from(ACCOUNT_KEY, 'base64'))
    .update(signed)
    .digest('base64');
  return new URLSearchParams({ ...fields, sig }).toString();
}
