/** Describes what the times of a ticket achieve and cost. */
import { secondsText } from '../../../base/span.ts';
import type { TicketConfig } from '../../../ring/config/model.ts';
import {
  type TimingEffect,
  boundingCauses,
  effectOf,
  fastestOptions,
  timeOptions,
  type TuningFacts,
} from '../../../ring/readiness/tuning.ts';

export interface TuningDocument extends TimingEffect {
  readonly ticket: string;
  readonly options: Readonly<Record<string, string>>;
  /** null: the ticket has only one length of lease. */
  readonly longLease: TimingEffect | null;
  readonly measured: Pick<TuningFacts, 'roundTripMs' | 'flushMs' | 'stopMs'>;
  readonly headroomMs: number | null;
  readonly best: { readonly failoverMs: number; readonly cause: string };
}

const tenths = (ms: number, round: (value: number) => number): string =>
  String(round(ms / 100) / 10);

/** Whole seconds, so that the next measurement is likely to allow it too. */
export const bestSeconds = (config: TicketConfig, facts: TuningFacts): string =>
  String(Math.ceil(effectOf(fastestOptions(config, facts), facts).failoverMs / 1000));

export function tuningDocument(
  config: TicketConfig,
  facts: TuningFacts,
  headroomMs: number | null,
): TuningDocument {
  const { roundTripMs, flushMs, stopMs, limit } = facts;
  const long = effectOf({ ...config, shortLeaseMs: undefined }, facts);
  const isShort = config.shortLeaseMs !== undefined && limit === null;
  return {
    ticket: config.name,
    options: Object.fromEntries(
      Object.entries(timeOptions(config)).filter(([, value]) => value !== ''),
    ),
    ...effectOf(config, facts),
    ...(isShort ? {} : { failoverMs: long.failoverMs }),
    longLease: isShort ? long : null,
    measured: { roundTripMs, flushMs, stopMs },
    headroomMs,
    best: {
      failoverMs: 1000 * Number(bestSeconds(config, facts)),
      cause: boundingCauses(config, facts),
    },
  };
}

export function tuningText(document: TuningDocument): string {
  const { ticket, options, failoverMs, survivesMs, longLease, measured, headroomMs, best } =
    document;
  const rows = [
    ['Failover', `another site starts ${ticket} within ${tenths(failoverMs, Math.ceil)} s`],
    [
      'Survives',
      `an outage or a stall of ${tenths(survivesMs, Math.floor)} s; a longer one can stop the service`,
    ],
    ...(longLease === null
      ? []
      : [
          ['Long lease', 'around the restart of a daemon, and while no site could take over;'],
          [
            '',
            `it survives ${tenths(longLease.survivesMs, Math.floor)} s, and a failover then takes up to ${tenths(longLease.failoverMs, Math.ceil)} s`,
          ],
        ]),
    ...(headroomMs === null
      ? []
      : [['Renewals', `the worst recent one left ${tenths(headroomMs, Math.floor)} s`]]),
    [
      'Measured',
      `round trips of up to ${String(measured.roundTripMs)} ms, disk flushes of ${String(measured.flushMs)} ms`,
    ],
    [
      'Options',
      Object.entries(options)
        .map((pair) => pair.join('='))
        .join(' '),
    ],
    ['Fastest', `${secondsText(best.failoverMs)}, because ${best.cause}`],
  ];
  return rows.map(([name = '', text = '']) => `${name.padEnd(12)}${text}\n`).join('');
}
