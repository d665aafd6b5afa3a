/** Puts the reasons of elections into words for the log. */
import type { Reason } from '../wire/message.ts';

export const REASON_TEXTS: Readonly<Record<Reason, string>> = {
  admin: 'an operator grants the ticket to this site',
  'ticket-lost': 'the lease of the last holder has expired',
  reacquire: 'this site was the last holder',
  'step-down': 'the last holder released the ticket',
  'local-fail': 'this site lost the ticket while its before-acquire-handler was running',
  none: 'no reason given',
  split: 'no reason given',
};
