// The base from which tests build the datagrams of other members.
import type { RingMessage } from '../../core/ring/wire/message.ts';

/** Neutral values for every field except the sender and the command. */
export const blankMessage = (ticket: string): Omit<RingMessage, 'from' | 'command'> => ({
  request: null,
  options: 0,
  reason: 'none',
  result: 'success',
  ticket,
  leader: null,
  term: 0,
  validFor: 0,
  isMarked: true,
  leaseUnit: 's',
  senderInfo: null,
});
