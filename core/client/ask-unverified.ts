/** Sends a request that needs no token to a daemon over HTTPS, without checking its certificate. */
import { get } from 'node:https';
import { parseJsonObject } from '../base/json.ts';

const ANSWER_CHARACTERS_MAX = 1000;

/** The JSON object of the answer, whatever its status; empty after any failure. */
export const askUnverified = (
  { address: host, port }: { readonly address: string; readonly port: number },
  path: string,
  timeoutMs: number,
): Promise<Readonly<Record<string, unknown>>> =>
  new Promise((resolve) => {
    const signal = AbortSignal.timeout(timeoutMs);
    let text = '';
    const options = { host, port, path, rejectUnauthorized: false, agent: false, signal };
    const request = get(options, (response) => {
      response.on('error', () => undefined);
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part;
        if (text.length > ANSWER_CHARACTERS_MAX) request.destroy();
      });
    });
    request.on('error', () => undefined).on('close', () => resolve(parseJsonObject(text)));
  });
