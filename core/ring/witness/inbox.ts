/** The messages of a site that wait for the next decision of the witness. */
import type { RingMessage } from '../wire/message.ts';

/** By ticket, in the order of their arrival. */
export type Inbox = Map<string, readonly RingMessage[]>;

const MESSAGES_A_TICKET_MAX = 8;

/** A repetition replaces the message that it repeats. Like a datagram, the oldest message is lost when too many wait. */
export function addToInbox(inbox: Inbox, message: RingMessage): void {
  const others = (inbox.get(message.ticket) ?? []).filter((one) => !isRepeatedBy(one, message));
  inbox.set(message.ticket, [...others, message].slice(-MESSAGES_A_TICKET_MAX));
}

const isRepeatedBy = (one: RingMessage, next: RingMessage): boolean =>
  one.command === next.command &&
  one.request === next.request &&
  one.reason === next.reason &&
  one.options === next.options &&
  one.term === next.term;

export function emptyInbox(inbox: Inbox): readonly RingMessage[] {
  const messages = [...inbox.values()].flat();
  inbox.clear();
  return messages;
}
