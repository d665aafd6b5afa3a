/**
 * Sends one message to a webhook. The build puts this module into a separate file, so that
 * the HTTP client is loaded only when there is an event to send.
 */
import { Agent, request } from 'undici';
import type { WebhookMessage } from '../../ring/alert/webhook.ts';
import { errnoText } from '../../host/errno.ts';

/** Time from the connection to the end of the answer. */
const POST_MS = 10_000;
const ANSWER_BYTES_MAX = 64 << 10;

/** null: accepted; else the reason. Does not follow redirects, as the signature is for this receiver. */
export async function postWebhook(url: string, message: WebhookMessage): Promise<string | null> {
  const limits = { headersTimeout: POST_MS, bodyTimeout: POST_MS, connect: { timeout: POST_MS } };
  const agent = new Agent({ ...limits, pipelining: 1 });
  try {
    const signal = AbortSignal.timeout(POST_MS);
    const { statusCode, body } = await request(url, {
      method: 'POST',
      dispatcher: agent,
      signal,
      headers: message.headers,
      body: message.body,
    });
    // The answer is not used. Without this listener an answer that breaks off would end the process.
    body.on('error', () => undefined);
    await body.dump({ limit: ANSWER_BYTES_MAX }).catch(() => undefined);
    return statusCode >= 200 && statusCode < 300
      ? null
      : `it answered with status ${String(statusCode)}`;
  } catch (thrown) {
    const cause = thrown instanceof Error && thrown.cause !== undefined ? thrown.cause : thrown;
    return errnoText(cause);
  } finally {
    await agent.destroy();
  }
}
