/**
 * Schemas of a member's answers about its ring: tickets, members, and whether it is ready.
 * Spans are milliseconds; times are milliseconds since 1970.
 */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { copiesField } from './copy-report.ts';
import { withoutQuorumField } from './leaseless-report.ts';
import { MembersChange } from './members-change.ts';
import { orNull } from './or-null.ts';

const count = Type.Integer({ minimum: 0 });
const spanMs = Type.Number({ minimum: 0 });
const role = Type.Enum(['site', 'arbitrator']);

export const TicketDocument = Type.Object(
  {
    ticket: Type.String(),
    mode: Type.Enum(['automatic', 'manual']),
    state: Type.Enum(['granted', 'nobody', 'unknown'], {
      description:
        'nobody: granted to no site; unknown: may be granted to a site that is not known',
    }),
    leader: orNull(Type.String({ description: 'address of the holder' })),
    isHeldHere: Type.Boolean({
      description: 'resources tied to the ticket may run at this member now',
    }),
    role: Type.Enum(['init', 'follower', 'candidate', 'leader']),
    term: count,
    leaseLeftMs: orNull(spanMs),
    lastHolder: Type.Optional(
      Type.String({ description: 'with the state `unknown`: the site that has lost the ticket' }),
    ),
    successor: Type.Optional(
      Type.String({
        description:
          'with the state `nobody`: the ticket is not revoked, but handed over to this site',
      }),
    ),
    commitPendingMs: orNull(spanMs),
    pause: Type.Optional(
      Type.Object(
        { site: Type.String(), cause: Type.Enum(['cannot-stop', 'stuck']) },
        {
          description:
            'automatic failover is paused, because this site cannot stop the service or has failed to',
        },
      ),
    ),
    overrunMs: Type.Optional(
      Type.Number({
        description:
          'how long a failover waits after the lease for the stops of the holder; absent: 0',
      }),
    ),
    copies: copiesField,
    withoutQuorum: withoutQuorumField,
    abstainsMs: orNull(spanMs),
    frozen: Type.Optional(
      Type.Object(
        { sinceEpochMs: Type.Number(), why: Type.String() },
        {
          description:
            'an internal check failed: this member takes no part in the ticket until an operator clears it, and does not know who holds it',
        },
      ),
    ),
    failedElections: Type.Optional(
      Type.Integer({ minimum: 0, description: 'elections in a row that this member has lost' }),
    ),
    claims: Type.Array(Type.String(), {
      description: 'every site that a manual ticket is granted to',
    }),
  },
  { title: 'Ticket' },
);
export type TicketDocument = Static<typeof TicketDocument>;

export const TicketListDocument = Type.Object(
  { server: Type.String(), tickets: Type.Array(TicketDocument) },
  { title: 'Tickets' },
);
export type TicketListDocument = Static<typeof TicketListDocument>;

const HeardDocument = Type.Object({
  agoMs: orNull(spanMs),
  isGeobooth: Type.Boolean(),
  sent: Type.Object({ packets: count, errors: count, resends: count }),
  received: Type.Object({
    packets: count,
    errors: count,
    authenticationFailures: count,
    invalid: count,
  }),
});

export const RingDocument = Type.Object(
  {
    name: Type.String(),
    server: Type.String({ description: 'address of the member that answers' }),
    takenEpochMs: Type.Number(),
    isJournalUsable: Type.Boolean(),
    tickets: Type.Array(TicketDocument),
    membersChange: Type.Optional(MembersChange),
    members: Type.Array(
      Type.Object({
        address: Type.String(),
        role,
        port: Type.Integer(),
        location: Type.Optional(Type.String()),
        isServer: Type.Boolean(),
        heard: orNull(HeardDocument),
      }),
    ),
  },
  { title: 'Ring' },
);
export type RingDocument = Static<typeof RingDocument>;

export const ReadyDocument = Type.Object(
  { isReady: Type.Boolean(), reasons: Type.Array(Type.String()) },
  { title: 'Ready' },
);
export type ReadyDocument = Static<typeof ReadyDocument>;

export const HeldDocument = Type.Object(
  { ticket: Type.String(), isHeldHere: Type.Boolean() },
  { title: 'HeldHere' },
);
export type HeldDocument = Static<typeof HeldDocument>;

export const UpDocument = Type.Object(
  { ticket: Type.String(), isHeldHere: Type.Boolean(), isUpHere: Type.Boolean() },
  { title: 'UpHere' },
);
export type UpDocument = Static<typeof UpDocument>;

export const StandbyDocument = Type.Object(
  { ticket: Type.String(), isStandbyHere: Type.Boolean() },
  { title: 'StandbyHere' },
);
export type StandbyDocument = Static<typeof StandbyDocument>;
