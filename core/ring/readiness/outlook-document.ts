/** The schema of the prediction of a failover. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../report/or-null.ts';

export const FailoverOutlook = Type.Object(
  {
    sites: Type.Array(Type.String(), {
      description:
        'one of these ready sites would take over and run the service; the first choice first',
    }),
    withinMs: orNull(
      Type.Number({
        description:
          'until that site begins to start the service at the latest, without the time of its handler; null: no ready site would',
      }),
    ),
    obstacle: orNull(
      Type.Object(
        {
          cause: Type.Enum(['manual', 'paused', 'no-site', 'no-quorum', 'unconfirmed']),
          message: Type.String(),
        },
        { description: 'why no ready site would take over' },
      ),
    ),
    unreadySites: Type.Optional(
      Type.Array(Type.String(), {
        description:
          'one of these sites would take over despite `obstacle`, as a last resort; absent: none',
      }),
    ),
  },
  {
    description:
      'what would happen if the holder died now; absent: the member runs a release before 0.2.0',
  },
);

export type FailoverOutlook = Static<typeof FailoverOutlook>;

export const LocationOutlook = Type.Object(
  {
    location: Type.String(),
    ...FailoverOutlook.properties,
    loss: Type.Optional(
      Type.Object(
        {
          lagBytes: orNull(
            Type.Number({ description: 'what those sites have last lacked; null: unknown' }),
          ),
          maxBytes: Type.Number({ description: 'a site that lacks more does not take over' }),
        },
        { description: 'present: writes do not wait for those sites' },
      ),
    ),
  },
  {
    description:
      'what would happen if the whole location of the holder were lost now; absent: it has none',
  },
);

export type LocationOutlook = Static<typeof LocationOutlook>;
