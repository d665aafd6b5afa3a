/** Puts the reasons of elections into words for the log. */
import type { Reason } from '../wire/message.ts';

/** Why a site stands for election, in words; the wire has short codes for it. */
export function reasonText(reason: Reason): string {
  switch (reason) {
    case 'admin':
      return 'an operator grants the ticket to this site';
    case 'ticket-lost':
      return 'the lease of the last holder has expired';
    case 'reacquire':
      return 'this site was the last holder';
    case 'step-down':
      return 'the last holder gave the ticket away';
    case 'local-fail':
      return 'this site lost the ticket while its before-acquire-handler was running';
    case 'none':
    case 'split':
      return 'no reason given';
  }
}
