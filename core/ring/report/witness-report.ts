/** What a site reports about its use of a witness. A witness has no daemon, so only the sites can report on it. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from './or-null.ts';

const timeOf = (description: string) => orNull(Type.Number({ description }));

export const WitnessReport = Type.Object({
  address: Type.String({ maxLength: 64 }),
  url: Type.Optional(
    Type.String({ description: 'of its object; absent: the site has no settings for it' }),
  ),
  serial: Type.Integer({ description: 'the highest version of its object that a site has seen' }),
  readEpochMs: timeOf('the last successful read of this daemon'),
  writtenEpochMs: timeOf('the last successful write of this daemon'),
  probedEpochMs: timeOf('when the store last passed the probe of this site'),
  expiresEpochMs: timeOf('when the credentials of this site expire, if that is known'),
  warnEpochMs: Type.Optional(
    Type.Number({ description: 'when to begin warning of that; absent: 14 days before' }),
  ),
  isRenewalOverdue: Type.Optional(
    Type.Boolean({ description: 'credential_process should have replaced these credentials' }),
  ),
  trouble: orNull(
    Type.Object(
      { code: Type.String({ maxLength: 64 }), message: Type.String({ maxLength: 1000 }) },
      { description: 'why the witness gives this site no vote' },
    ),
  ),
});
export type WitnessReport = Static<typeof WitnessReport>;

export const WitnessUse = Type.Object({ site: Type.String(), ...WitnessReport.properties });
export type WitnessUse = Static<typeof WitnessUse>;
