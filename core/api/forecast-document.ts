/** Schemas of what `geo simulate ring` asks its simulator, and of the answer. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';

export const ForecastQuestion = Type.Object({
  /** booth.conf with addresses only. */
  text: Type.String(),
  /** How long the resources of each ticket may take to stop. */
  stopMs: Type.Record(Type.String(), Type.Number()),
  runs: Type.Integer({ minimum: 1 }),
});
export type ForecastQuestion = Static<typeof ForecastQuestion>;

const failoverMs = orNull(
  Type.Object(
    { medianMs: Type.Number(), slowestMs: Type.Number() },
    {
      description:
        'from the death of the holder until another site starts the resources; null: none does',
    },
  ),
);

const Forecast = Type.Object({
  failoverMs,
  bridgedMs: Type.Number({
    description: "the longest interruption of the holder's network that stops nothing",
  }),
  neededMembers: Type.Array(Type.String(), {
    description: 'members other than the holder whose loss stops the resources',
  }),
});
export type Forecast = Static<typeof Forecast>;

export const RingForecast = Type.Object({
  tickets: Type.Array(
    Type.Object({
      ticket: Type.String(),
      expireMs: Type.Number(),
      stopMs: Type.Number(),
      now: Forecast,
      locations: Type.Optional(
        Type.Array(Type.Object({ location: Type.String(), failoverMs }), {
          description: 'if the holder is lost together with its whole location',
        }),
      ),
      better: orNull(
        Type.Intersect([
          Type.Object({
            timeoutMs: Type.Number(),
            retries: Type.Integer(),
            expireMs: Type.Number({
              description: 'the shortest value that leaves enough time for the stops',
            }),
          }),
          Forecast,
        ]),
      ),
    }),
  ),
});
export type RingForecast = Static<typeof RingForecast>;
