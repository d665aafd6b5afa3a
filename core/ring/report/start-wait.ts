/** The part of a site's report that says what it waits for before it starts a service. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from './or-null.ts';

export const StartWait = Type.Object(
  {
    site: orNull(
      Type.String({
        maxLength: 1000,
        description: 'where the service may still run; null: at any site that does not answer',
      }),
    ),
    cause: Type.Enum(['stopping', 'stuck', 'unread', 'silent', 'undeclared']),
    leftMs: orNull(
      Type.Number({
        description: 'until the wait ends if that site says nothing more; null: it does not end',
      }),
    ),
  },
  {
    description:
      'what this site waits for before it starts the service; if another site holds the ticket, what a move would wait for',
  },
);
export type StartWait = Static<typeof StartWait>;
