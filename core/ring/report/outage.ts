/** An interval in which the service of a ticket did not run, or only in part. */
import * as Type from 'typebox';
import type { Static } from 'typebox';

export const Outage = Type.Object({
  fromEpochMs: Type.Number(),
  isExact: Type.Boolean({ description: 'false: the service may have run longer' }),
  isPlanned: Type.Boolean({ description: 'an operator, a drill or a failback stopped it' }),
  why: Type.String({ maxLength: 1000 }),
});
export type Outage = Static<typeof Outage>;

export const PastOutage = Type.Object({
  ...Outage.properties,
  toEpochMs: Type.Number(),
  startEpochMs: Type.Number({
    description: 'of the run that ended it, as its cluster recorded it; 0: unknown',
  }),
});
export type PastOutage = Static<typeof PastOutage>;
