/** Explains an answer of a store that is not a success. Only its error code is quoted, as its text may repeat a secret. */
import type { StoreFailure } from './object-store.ts';
import type { WitnessSettings } from './settings.ts';

export interface Refusal {
  readonly method: 'GET' | 'PUT';
  readonly url: string;
  readonly status: number;
  readonly header: (name: string) => string | undefined;
  readonly body: string;
}

const MISSING_BUCKET: ReadonlySet<string> = new Set(['NoSuchBucket', 'ContainerNotFound']);
const EXPIRED: ReadonlySet<string> = new Set(['ExpiredToken', 'TokenRefreshRequired']);

const wordIn = (text: string | undefined): string | undefined =>
  /^[\w-]{1,64}$/.exec(text ?? '')?.[0];

const elementIn = (body: string, tag: string): string | undefined =>
  wordIn(new RegExp(`<${tag}>([^<]{1,64})</${tag}>`).exec(body)?.[1]);

const codeOf = ({ header, body }: Refusal): string =>
  wordIn(header('x-ms-error-code')) ?? elementIn(body, 'Code') ?? '';

/** S3 answers 409 to a concurrent write. Azure uses 409 and 412 also for blobs that are immutable, disabled or leased. */
export const isFailedCondition = (refusal: Refusal): boolean =>
  (refusal.status === 409 || refusal.status === 412) &&
  (refusal.header('x-ms-error-code') === undefined ||
    /^(?:BlobAlreadyExists|\w*ConditionNotMet)$/.test(codeOf(refusal)));

/** The credentials must go to no other host than the one that the operator has named. */
const redirected = ({ url, status }: Refusal, said: string): StoreFailure | null =>
  Math.floor(status / 100) === 3
    ? {
        code: 'witness-unreachable',
        message: `the store redirects ${url} ${said}, and geobooth follows no redirect; use the host name of the bucket's region, such as BUCKET.s3.eu-west-3.amazonaws.com`,
      }
    : null;

export function failureOf(refusal: Refusal, settings: WitnessSettings): StoreFailure {
  const { method, url, status, header, body } = refusal;
  const code = codeOf(refusal);
  const said = `(${`${String(status)} ${code}`.trim()})`;
  const region = wordIn(header('x-amz-bucket-region')) ?? elementIn(body, 'Region');
  if (status === 404) {
    const what = MISSING_BUCKET.has(code) ? 'the bucket of' : 'the object';
    return { code: 'witness-deleted', message: `${what} ${url} does not exist ${said}` };
  }
  if (region !== undefined && region !== settings.region && status < 403) {
    const message = `the bucket of ${url} is in the region ${region}, not ${settings.region} ${said}`;
    return { code: 'witness-unreachable', message };
  }
  const denial = redirected(refusal, said) ?? denialOf({ ...refusal, code, said }, settings);
  if (denial !== null) return denial;
  const message = `the store failed to ${method === 'GET' ? 'read' : 'write'} ${url} ${said}`;
  // S3 and Azure both tell clients to repeat a request after 500. SeaweedFS sometimes sends it to racing writes.
  const isBusy = status === 429 || status === 500 || status === 503;
  return { code: 'witness-unreachable', message, ...(isBusy ? { isBusy } : {}) };
}

function denialOf(
  {
    method,
    url,
    status,
    code,
    said,
    body,
  }: Refusal & { readonly code: string; readonly said: string },
  { access }: WitnessSettings,
): StoreFailure | null {
  if (code === 'RequestTimeTooSkewed')
    return { code: 'witness-clock', message: `the store refuses the time of the host ${said}` };
  if (EXPIRED.has(code))
    return { code: 'witness-expired', message: `the session token has expired ${said}` };
  if (status !== 401 && status !== 403 && code !== 'InvalidToken') return null;
  const expiresEpochMs = access.kind === 'sas' ? access.expiresEpochMs : null;
  if (expiresEpochMs !== null && expiresEpochMs <= Date.now()) {
    const message = `the SAS token expired at ${new Date(expiresEpochMs).toISOString()}`;
    return { code: 'witness-expired', message };
  }
  // S3 hides from a user without s3:ListBucket whether an object exists.
  const doubt = method === 'GET' && code === 'AccessDenied' ? ', or the object is missing' : '';
  const verb = method === 'GET' ? 'read' : 'write';
  return {
    code: 'witness-denied',
    message: `the store refuses the credentials to ${verb} ${url} ${said}${kmsHint(body) ?? doubt}`,
  };
}

const kmsHint = (body: string): string | null =>
  /\bkms:\w/.test(body)
    ? '; the bucket uses SSE-KMS, so they also need kms:GenerateDataKey and kms:Decrypt'
    : null;
