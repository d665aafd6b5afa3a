/** The log events that the history keeps for an audit: transfers of secrets, changes of rights, and forced actions. */
import type { LogEvent } from './log-event.ts';

/** What the daemon has verified about the sender of a request, as opposed to what the request says. */
export interface Requester {
  /** Such as `token Xk3v9QpLr2aB of alice`. */
  readonly credential: string;
  readonly address: string;
}

export const accessActions = [
  'key-sent',
  'password-sent',
  'tokens-sent',
  'witness-sent',
  'witness-set',
  'config-pushed',
  'config-reloaded',
  'token-made',
  'token-deleted',
  'page-link',
  'page-login',
  'member-trusted',
  'member-joined',
  'member-withdrawn',
  'site-closed',
  'force-asked',
  'copy-asked',
  'members-accepted',
] as const;
export type AccessAction = (typeof accessActions)[number];

export const accessEvent = (
  action: AccessAction,
  text: string,
  { credential, address }: Requester,
  fields: LogEvent['fields'] = {},
): LogEvent => ({
  level: 'info',
  event: action,
  // A control character could forge a line of the log or of the history.
  message:
    `${typeof fields['ticket'] === 'string' ? `${fields['ticket']}: ` : ''}${text} (${credential}, from ${address})`.replaceAll(
      /\p{Cc}/gu,
      ' ',
    ),
  fields: { ...fields, credential, address },
});
