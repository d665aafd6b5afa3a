/**
 * Reads and checks the messages between pcs and pcsd about booth: requests are forms,
 * answers are JSON or text. Used by our server, and by `geo` as a client of a real pcsd.
 */
import { parseCookie } from 'cookie';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import { lineNotUtf8 } from '../base/file-text.ts';
import { type Problem, err, ok, problem, type Result } from '../base/problem.ts';
import {
  credentialText,
  readBearer,
  readCredential,
  readSession,
  readToken,
  type Credential,
} from './token.ts';
import { parseJson } from '../base/json.ts';
import { orNull } from '../ring/report/or-null.ts';

const closed = { additionalProperties: true };

/** Answer to `booth_get_config`; without a key, `authfile` is null or has only nulls. */
export const PcsdConfig = Type.Object(
  {
    config: Type.Object({ name: Type.String(), data: Type.String() }, closed),
    authfile: Type.Union([
      Type.Null(),
      Type.Object({ name: orNull(Type.String()), data: orNull(Type.String()) }, closed),
    ]),
  },
  closed,
);
export type PcsdConfig = Static<typeof PcsdConfig>;

/** The configuration as the text that pcs transfers, which can only be UTF-8: other bytes would arrive as `\ufffd`. */
export function pcsText(config: Uint8Array): Result<string, Problem> {
  const line = lineNotUtf8(config);
  if (line === null) return ok(Buffer.from(config).toString('utf8'));
  const message = `line ${line} of booth.conf is not UTF-8, and pcs transfers nothing else: write that line in UTF-8`;
  return err(problem('config-encoding', message));
}

/** Field `data_json` of `booth_set_config`. */
const SentConfig = Type.Object(
  {
    config: Type.Object({ name: Type.String(), data: Type.String() }, closed),
    authfile: Type.Optional(Type.Object({ name: Type.String(), data: Type.String() }, closed)),
  },
  closed,
);
export type SentConfig = Static<typeof SentConfig>;

/** Field `data_json` of `booth_save_files`: keys and configurations, in any order. */
const SentFiles = Type.Array(
  Type.Object({ name: Type.String(), data: Type.String(), is_authfile: Type.Boolean() }, closed),
  { maxItems: 64 },
);
export type SentFiles = Static<typeof SentFiles>;

/** The fields of a form; if a name occurs twice, the first one counts. */
export type Form = Readonly<Record<string, string>>;

const FIELDS_MAX = 32;

/** Parses `application/x-www-form-urlencoded`. */
export function readForm(text: string): Form {
  const fields = [...new URLSearchParams(text)].slice(0, FIELDS_MAX);
  return Object.fromEntries(fields.toReversed());
}

/** The parsed `data_json` of `booth_set_config`; a text: why it is invalid. */
export const readSentConfig = ({ data_json: text }: Form): SentConfig | string => {
  const value = parseJson(text ?? '');
  return Check(SentConfig, value) ? value : missing;
};

/** The parsed `data_json` of `booth_save_files`; a text: why it is invalid. */
export const readSentFiles = ({ data_json: text }: Form): SentFiles | string => {
  const value = parseJson(text ?? '');
  return Check(SentFiles, value) ? value : missing;
};

const missing = 'data_json is missing or invalid';

/** Whether a request comes from pcs, which sends its token as a cookie. */
export const isOfPcs = (url: string): boolean => url.startsWith('/remote/');

/** The parts of a request that identify its sender. */
export interface Asking {
  readonly url?: string | undefined;
  readonly headers: {
    readonly authorization?: string | undefined;
    readonly cookie?: string | undefined;
  };
  readonly socket: { readonly localPort?: number | undefined };
}

/** The token of a request: that of a session of the web page only if no other was sent. */
export function credentialIn({ url, headers, socket }: Asking): Credential | null {
  if (isOfPcs(url ?? '')) return readCookie(headers.cookie);
  return headers.authorization === undefined
    ? readSession(headers.cookie, socket.localPort)
    : readBearer(headers.authorization);
}

/**
 * The token in a `Cookie: token=…` header. After `pcs host auth` it is the answer of `/remote/auth`;
 * after `pcs host auth --token FILE` it is the content of the file as base64.
 */
export function readCookie(header: string | undefined): Credential | null {
  const value = parseCookie(header ?? '')['token'];
  return value === undefined
    ? null
    : (readSecret(value) ?? readSecret(Buffer.from(value, 'base64').toString('latin1')));
}

/** A token used as password: as `geo token create` prints it, or only its `ID.SECRET`. */
export function readSecret(text: string): Credential | null {
  const word = text.trim();
  const token = readToken(word);
  return readCredential(token === null ? word : credentialText(token));
}
