/**
 * Sends requests to a real pcsd as pcs does, but only if it shows the trusted
 * certificate.
 */
import { Check } from 'typebox/schema';
import { PcsdConfig, pcsText } from '../api/pcsd.ts';
import { problem, err, ok, type Result } from '../base/problem.ts';
import type { KeyFile, RingFiles } from './here/ring-files.ts';
import { exchange, strange, type ApiFailure, type RemotePeer } from './ask-api.ts';
import type { Code } from '../base/codes.ts';
import { parseJson } from '../base/json.ts';

/** Default port of pcsd. */
export const PCSD_PORT = 2224;

type Answer = Promise<Result<string, ApiFailure>>;

async function ask(
  peer: RemotePeer,
  command: string,
  form: Readonly<Record<string, string>>,
  timeoutMs: number,
): Answer {
  const answered = await exchange(peer, {
    method: 'POST',
    path: `/remote/${command}`,
    headers: {
      'content-type': 'application/x-www-form-urlencoded',
      ...(peer.token === '' ? {} : { cookie: `token=${peer.token}` }),
    },
    body: new URLSearchParams(form).toString(),
    timeoutMs,
  });
  if (!answered.ok) return answered;
  const { status, text } = answered.value;
  return status < 400 ? ok(text) : err(refusal(peer, status, text));
}

function refusal({ name }: RemotePeer, status: number, text: string): ApiFailure {
  const refused = (code: Code, message: string): ApiFailure => ({
    kind: 'refused',
    problems: [problem(code, `${name}: ${message}`)],
  });
  if (status === 401)
    return refused(
      'api-not-authorized',
      `its pcsd rejects the token; log in again: geo host auth ${name}`,
    );
  if (status === 403) return refused('api-denied', 'its pcsd does not allow this user to do that');
  if (status === 404) return refused('api-unknown', 'its pcsd does not support this request');
  const reason = text.trim().split('\n').join('; ').slice(0, 500);
  return refused('host-answer', reason === '' ? `status ${String(status)}` : reason);
}

/** Logs in and returns the token; null: wrong user or password. */
export async function pcsdToken(
  peer: RemotePeer,
  { user, password }: { readonly user: string; readonly password: string },
  timeoutMs: number,
): Promise<Result<string | null, ApiFailure>> {
  const answered = await ask(peer, 'auth', { username: user, password }, timeoutMs);
  if (!answered.ok) return answered;
  const token = answered.value.trim();
  if (token === '') return ok(null);
  return /^[\w.=+/-]{1,400}$/.test(token)
    ? ok(token)
    : err(strange(peer, 'its pcsd returned no valid token'));
}

/** Succeeds if pcsd accepts the token of the peer. */
export async function isGoodAtPcsd(
  peer: RemotePeer,
  timeoutMs: number,
): Promise<Result<null, ApiFailure>> {
  const answered = await ask(peer, 'check_auth', { check_auth_only: '1' }, timeoutMs);
  return answered.ok ? ok(null) : answered;
}

/** Reads configuration and key from that host. */
export async function pcsdConfig(
  peer: RemotePeer,
  ring: string,
  timeoutMs: number,
): Promise<Result<RingFiles, ApiFailure>> {
  const answered = await ask(peer, 'booth_get_config', { name: ring }, timeoutMs);
  if (!answered.ok) return answered;
  const value = parseJson(answered.value);
  if (!Check(PcsdConfig, value)) return err(strange(peer, 'its answer does not come from pcsd'));
  return ok({ config: Buffer.from(value.config.data), key: keyOf(value.authfile) });
}

function keyOf(authfile: PcsdConfig['authfile']): KeyFile | null {
  const { name = null, data = null } = authfile ?? {};
  return name === null || data === null || data === ''
    ? null
    : { name, bytes: Buffer.from(data, 'base64') };
}

/** Replaces configuration and key on that host. */
export async function sendToPcsd(
  peer: RemotePeer,
  ring: string,
  { config, key }: RingFiles,
  timeoutMs: number,
): Promise<Result<null, ApiFailure>> {
  const text = pcsText(config);
  if (!text.ok) {
    const { code, message } = text.error;
    return err({ kind: 'refused', problems: [problem(code, `${peer.name}: ${message}`)] });
  }
  const files = {
    config: { name: `${ring}.conf`, data: text.value },
    ...(key === null
      ? {}
      : { authfile: { name: key.name, data: Buffer.from(key.bytes).toString('base64') } }),
  };
  const form = { data_json: JSON.stringify(files) };
  const answered = await ask(peer, 'booth_set_config', form, timeoutMs);
  return answered.ok ? ok(null) : answered;
}
