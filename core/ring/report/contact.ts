/** The schema of what a member reports about its contact with another member. */
import * as Type from 'typebox';
import { orNull } from './or-null.ts';
import { UdpState } from './udp-path.ts';

export const isAsking = Type.Boolean({
  description: 'true: it gives no report, but keeps requesting that of this member, so it runs',
});

export const isUdpInDoubt = Type.Boolean({
  description:
    'true: it has answered no probe since one was lost, or since another of its paths was found blocked',
});

export const Contact = Type.Object({
  address: Type.String({ maxLength: 1000 }),
  agoMs: orNull(Type.Number({ minimum: 0 })),
  isGeobooth: Type.Boolean(),
  isAnswering: Type.Optional(
    Type.Boolean({ description: 'whether it answered the last request for its report' }),
  ),
  isAsking: Type.Optional(isAsking),
  udp: Type.Optional(UdpState),
  isUdpInDoubt: Type.Optional(isUdpInDoubt),
  isTcpBlocked: Type.Optional(
    Type.Boolean({
      description: 'true: it answers probes over UDP, but no connection to it can be made',
    }),
  ),
  missesRenewals: Type.Optional(
    Type.Boolean({ description: 'true: it has not acknowledged a renewal of this holder' }),
  ),
  onlyVotes: Type.Optional(
    Type.Boolean({
      description: 'true: it acknowledges the renewals of this holder, but gives it no report',
    }),
  ),
  isOutsider: Type.Optional(
    Type.Boolean({ description: 'true: it counts on other members, so it gets no vote' }),
  ),
});
