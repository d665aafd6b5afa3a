/** Makes a simulated member read messages as release 0.6.0 does, which ignores the fields of R25. */
import type { RingMessage } from '../../core/ring/wire/message.ts';
import { openDatagram } from '../../core/ring/wire/decode-datagram.ts';
import { encodeRingMessage } from '../../core/ring/wire/encode.ts';

export const asReadByOlder = <T extends Pick<RingMessage, 'command' | 'leader' | 'result'>>(
  message: T,
): T =>
  message.command === 'revoke'
    ? { ...message, leader: null, result: 'success' }
    : message.command === 'req-vote'
      ? { ...message, result: 'success' }
      : message;

export function forOlder(bytes: Uint8Array): Uint8Array {
  const opened = openDatagram(bytes, null);
  return opened.ok
    ? encodeRingMessage(asReadByOlder(opened.value.message), opened.value.sentAt, null)
    : bytes;
}
