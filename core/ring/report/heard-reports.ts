/** Schemas of the reports of all members as one member has them: with their age, or the reason why there is none. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { SkippedSites } from './applied-file.ts';
import { clusterKind, memberName, MemberReport } from './member-report.ts';
import { orNull } from './or-null.ts';
import { isAsking, isUdpInDoubt } from './contact.ts';
import { UdpState } from './udp-path.ts';

const text = Type.String({ maxLength: 1000 });
const spanMs = Type.Number({ minimum: 0 });

/** The clock of another member compared with that of the member that answers. */
export const ClockDocument = orNull(
  Type.Object(
    {
      aheadMs: Type.Number({ description: 'how far the other clock is ahead; below 0: behind' }),
      withinMs: spanMs,
      driftPpm: orNull(
        Type.Number({
          description:
            'smallest certain difference in rate, in parts per million: above 0 the other clock is faster, below 0 slower; null: not known yet',
        }),
      ),
    },
    { description: 'the difference between the clocks is `aheadMs` ± `withinMs`' },
  ),
);

export const Remembered = Type.Object(
  {
    name: memberName,
    cluster: clusterKind,
    tiedTickets: Type.Array(Type.String(), { description: 'tickets that have resources there' }),
    skipped: Type.Optional(Type.Array(Type.Object({ ticket: text, ...SkippedSites.properties }))),
  },
  { description: 'from its last report, also across restarts of the member that answers' },
);
export type Remembered = Static<typeof Remembered>;

const HeardReport = Type.Object({
  address: text,
  role: Type.Enum(['site', 'arbitrator']),
  report: orNull(MemberReport),
  agoMs: orNull(spanMs),
  problem: orNull(
    Type.Object(
      {
        code: Type.String(),
        message: Type.String(),
        cause: Type.Optional(
          Type.String({ description: 'the system error, such as ECONNREFUSED' }),
        ),
        isAsking: Type.Optional(isAsking),
        otherPort: Type.Optional(
          Type.Integer({ description: 'its daemon says over HTTPS that it uses this port' }),
        ),
      },
      { description: 'why there is no report, or no newer one' },
    ),
  ),
  clock: ClockDocument,
  udp: Type.Optional(UdpState),
  isUdpInDoubt: Type.Optional(isUdpInDoubt),
  remembered: Type.Optional(Remembered),
});
export type HeardReport = Static<typeof HeardReport>;

export const ReportsDocument = Type.Object(
  {
    server: Type.String({ description: 'address of the member that answers' }),
    takenEpochMs: Type.Number(),
    members: Type.Array(HeardReport, { description: 'in the order of booth.conf' }),
  },
  { title: 'Reports' },
);
export type ReportsDocument = Static<typeof ReportsDocument>;
