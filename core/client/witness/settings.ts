/** The settings with which a site reaches the object of a witness. No message repeats a value that may be a secret. */
import { err, ok, type Result } from '../../base/problem.ts';
import type { Profile } from './profiles.ts';
import { sasTokenOf, type SasToken } from './sas-token.ts';

/** Keys of the file that `--credentials` names. Those that the AWS tools know have the same meaning there. */
export const credentialKeys = [
  'aws_access_key_id',
  'aws_secret_access_key',
  'aws_session_token',
  'credential_process',
  'sas_token',
  'region',
  'ca_bundle',
  'proxy',
  'etag_quotes',
] as const;

export interface AccessKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

export type Credentials = { readonly kind: 'keys'; readonly keys: AccessKeys } | SasToken;

export type Access = Credentials | { readonly kind: 'program'; readonly argv: readonly string[] };

export interface WitnessSettings {
  readonly url: string;
  readonly region: string;
  readonly access: Access;
  readonly authoritiesPath: string | null;
  readonly proxy: string | null;
  /** Some versions of Ceph refuse an ETag in quotes. */
  readonly quotesVersions: boolean;
}

/** A key with an empty value is not set. The error says what is wrong. */
export function settingsOf(written: Profile): Result<WitnessSettings, string> {
  const profile = Object.fromEntries(Object.entries(written).filter(([, value]) => value !== ''));
  const url = objectUrl(profile['url'] ?? '');
  if (!url.ok) return url;
  const access = accessIn(profile);
  if (!access.ok) return access;
  const { region = regionIn(url.value), ca_bundle: authoritiesPath = null, proxy = null } = profile;
  if (!/^[\w.-]{1,64}$/.test(region)) return err('the region must be a name such as eu-central-1');
  if (authoritiesPath?.startsWith('/') === false) return err('ca_bundle must be an absolute path');
  if (proxy !== null && !(/^https?:\/\//.test(proxy) && URL.canParse(proxy)))
    return err('proxy must be an address such as http://proxy.example.com:3128');
  const quotesVersions = profile['etag_quotes'] !== 'off';
  return ok({
    url: url.value,
    region,
    access: access.value,
    authoritiesPath,
    proxy,
    quotesVersions,
  });
}

/** The domains of the partitions of AWS: the usual one, China, the European Sovereign Cloud, and the isolated ones. */
const AWS = String.raw`(?:amazonaws\.(?:com|com\.cn|eu)|(?:c2s|csp\.hci)\.ic\.gov|sc2s\.sgov\.gov|cloud\.adc-e\.uk)`;
const AZURE = String.raw`blob\.core\.(?:windows\.net|usgovcloudapi\.net|chinacloudapi\.cn)`;
const REGION = String.raw`(?:[a-z]{2}|eusc)(?:-[a-z]+)+-\d+`;

const BUCKET_IN_PATH = new RegExp(
  String.raw`^s3(?:\.dualstack)?(?:\.${REGION})?\.${AWS}$|\.${AZURE}$`,
);
const REGION_IN_HOST = new RegExp(
  String.raw`(?:\.|\bs3-(?:fips-)?)(${REGION})(?:\.vpce)?\.${AWS}$`,
);

export const namesOnlyBucket = (url: string): string =>
  `${url} names only a bucket; add a name for the object, as in ${url}/ring`;

/** The URL in its one spelling. */
export function objectUrl(text: string): Result<string, string> {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !['https:', 'http:'].includes(url.protocol))
    return err('the URL of the object must have the form https://HOST/BUCKET/KEY');
  if (url.search !== '' || url.username !== '' || url.password !== '')
    return err('the URL must contain no token or password; put them into the credentials file');
  if (url.hash !== '' || !/^(?:\/[\w.~-]+)+$/.test(url.pathname))
    return err('the URL must end in the name of an object, made of letters, digits and . _ ~ - /');
  if (BUCKET_IN_PATH.test(url.hostname) && url.pathname.lastIndexOf('/') === 0)
    return err(namesOnlyBucket(url.href));
  if (/^169\.254\.|^\[fe80:|^\[fd00:ec2::/.test(url.hostname))
    return err('the URL names a link-local or metadata address, which cannot be a store');
  return ok(`${url.origin}${url.pathname}`);
}

/** Other stores ignore the region, or accept this default. */
const regionIn = (url: string): string =>
  REGION_IN_HOST.exec(new URL(url).hostname)?.[1] ?? 'us-east-1';

function accessIn(profile: Profile): Result<Access, string> {
  const { aws_access_key_id: id, credential_process: program, sas_token: token } = profile;
  const given = [id, program, token].filter((one) => one !== undefined);
  if (given.length !== 1)
    return err('exactly one of aws_access_key_id, credential_process and sas_token is needed');
  if (token !== undefined) return sasAccess(token);
  if (program !== undefined) {
    const argv = [...program.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
    return argv.length > 0 ? ok({ kind: 'program', argv }) : err('credential_process is empty');
  }
  const keys = accessKeys(id, profile['aws_secret_access_key'], profile['aws_session_token']);
  return keys === null
    ? err('aws_access_key_id and aws_secret_access_key must both be set, in ASCII without spaces')
    : ok({ kind: 'keys', keys });
}

const isToken = (value: unknown): value is string =>
  typeof value === 'string' && /^[!-~]+$/.test(value);

/** null: a part is missing, or would not fit into an HTTP header. */
export function accessKeys(id: unknown, secret: unknown, session: unknown): AccessKeys | null {
  if (!isToken(id) || !isToken(secret)) return null;
  const keys = { accessKeyId: id, secretAccessKey: secret };
  if (session === undefined || session === null || session === '') return keys;
  return isToken(session) ? { ...keys, sessionToken: session } : null;
}

function sasAccess(token: string): Result<Access, string> {
  const sas = sasTokenOf(token);
  return sas === null
    ? err('sas_token must be the part of a SAS URL after the question mark')
    : ok(sas);
}
