/** Makes webhook messages, which a receiver can authenticate and recognise when they are repeated. */
import { createHmac } from 'node:crypto';
import { recordText } from '../history/record-text.ts';
import type { HistoryRecord } from '../history/record.ts';

export interface WebhookMessage {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface WebhookSender {
  readonly ring: string;
  /** Address of the member that sends the message. */
  readonly member: string;
  /** null: messages are not signed. */
  readonly secret: Uint8Array | null;
}

/**
 * An event keeps its id when it is sent again. The signature is HMAC-SHA256 over `TIMESTAMP.BODY`, in hexadecimal. The
 * timestamp is the time of sending, in seconds since 1970.
 */
export function webhookMessage(
  record: HistoryRecord,
  { ring, member, secret }: WebhookSender,
  nowEpochMs: number,
): WebhookMessage {
  const id = `${ring}/${member}/${String(record.number)}-${String(record.timeEpochMs)}`;
  const text = chatText(`${recordText(record)} [ring ${ring}, reported by ${member}]`);
  const body = JSON.stringify({ id, ring, member, ...record, text });
  const timestamp = String(Math.floor(nowEpochMs / 1000));
  const headers = {
    'content-type': 'application/json',
    'user-agent': 'geobooth',
    'x-geobooth-id': id,
    'x-geobooth-timestamp': timestamp,
  };
  if (secret === null) return { headers, body };
  const digest = createHmac('sha256', secret).update(`${timestamp}.${body}`).digest('hex');
  return { headers: { ...headers, 'x-geobooth-signature': `sha256=${digest}` }, body };
}

/** Slack and Mattermost show `text`. They would take `<…>` for a link or a command, and `@channel` for a mention. */
const chatText = (text: string): string =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('@', '@\u200b');

const PAUSE_MS_MIN = 1000;
const PAUSE_MS_MAX = 5 * 60_000;

/** How long to wait after `failures` failed attempts in a row (at least 1). */
export const webhookPauseMs = (failures: number): number =>
  Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** Math.min(failures - 1, 20));
