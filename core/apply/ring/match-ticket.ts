/** Finds the options that a ticket of the file needs in booth.conf. */
import { type Result, problem, type Problem, err, ok } from '../../base/problem.ts';
import { secondsText } from '../../base/span.ts';
import type { TicketConfig } from '../../ring/config/model.ts';
import {
  isTunedTo,
  tunedOptions,
  timeOptions,
  fastestOptions,
  type TuningFacts,
  effectOf,
  boundingCauses,
} from '../../ring/readiness/tuning.ts';
import type { WantedTicket } from '../file/wanted-ring.ts';
import {
  parseStanza,
  timeKeys,
  withInherited,
  type TicketOptions,
  type Stanza,
} from './ticket-stanzas.ts';

export interface MatchedTicket {
  readonly options: TicketOptions;
  readonly config: TicketConfig;
}

function parsed(
  name: string,
  options: TicketOptions,
  inherited: TicketOptions,
): Result<MatchedTicket, readonly Problem[]> {
  const { config, problems } = parseStanza(name, withInherited({ options, inherited }));
  const [ticket] = config?.tickets ?? [];
  return ticket === undefined
    ? err(problems.filter(({ severity }) => severity === 'error'))
    : ok({ options, config: ticket });
}

/** Whether the stanza has the same effect, however it is written. */
export function isSameTicket(
  { name, options, inherited }: Stanza,
  { config }: MatchedTicket,
): boolean {
  const found = parsed(name, options, inherited);
  return found.ok && JSON.stringify(found.value.config) === JSON.stringify(config);
}

export interface TicketScene {
  readonly inherited: TicketOptions;
  /** The ticket at each site that has it. */
  readonly present: readonly Stanza[];
  readonly factsFor: (config: TicketConfig) => TuningFacts;
}

export function matchTicket(
  { name, options, failoverMs }: WantedTicket,
  { inherited, present, factsFor }: TicketScene,
): Result<MatchedTicket, readonly Problem[]> {
  const plain = parsed(name, options, inherited);
  if (failoverMs === null || !plain.ok) return plain;
  const withTimes = (times: TicketOptions): ReturnType<typeof parsed> =>
    parsed(
      name,
      [
        ...times.filter(([key, value]) => value !== '' && timeKeys.some((one) => one === key)),
        ...options,
      ],
      inherited,
    );
  // Measurements vary, so existing options are kept if they meet the failover time.
  const isTuned = (config: TicketConfig): boolean =>
    isTunedTo(config, { ...factsFor(config), roundTripMs: 0, flushMs: 0 }, failoverMs);
  const tuned = present
    .map((stanza) => withTimes(stanza.options))
    .find((one) => one.ok && isTuned(one.value.config));
  if (tuned !== undefined) return tuned;
  const { config } = plain.value;
  const facts = factsFor(config);
  const next = tunedOptions(config, facts, failoverMs);
  if (next !== null) return withTimes(Object.entries(timeOptions(next)));
  const best = secondsText(effectOf(fastestOptions(config, facts), facts).failoverMs, Math.ceil);
  return err([
    problem(
      'failover-time-impossible',
      `${name} cannot fail over within ${secondsText(failoverMs)}, because ${boundingCauses(config, facts)}; the best possible time is ${best}`,
    ),
  ]);
}
