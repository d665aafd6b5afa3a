/** The program geobooth-forecast: reads a ring as JSON, and prints what happens when it loses members. */
import { Check } from 'typebox/schema';
import {
  ForecastQuestion,
  type Forecast,
  type RingForecast,
} from '../../core/api/forecast-document.ts';
import { locationsOf } from '../../core/ring/config/locations.ts';
import type { RingConfig, TicketConfig } from '../../core/ring/config/model.ts';
import { readConfig } from './ring-config.ts';
import { failoverSpread, forecast, quickTicket, type ForecastRequest } from './forecast.ts';

type TicketForecast = RingForecast['tickets'][number];

async function main(): Promise<void> {
  const chunks: Buffer[] = [];
  for await (const chunk of process.stdin) chunks.push(Buffer.from(chunk as Uint8Array));
  const question: unknown = JSON.parse(Buffer.concat(chunks).toString('utf8'));
  if (!Check(ForecastQuestion, question)) throw new Error('the question has another form');
  const config = readConfig(question.text);
  const known = new Map<string, TicketForecast>();
  const tickets: TicketForecast[] = [];
  for (const ticket of config.tickets) {
    const stopMs = question.stopMs[ticket.name] ?? 0;
    // Tickets with the same timing behave alike.
    const key = JSON.stringify([{ ...ticket, name: '' }, stopMs]);
    const found = known.get(key) ?? (await forecastOf(config, ticket, { ...question, stopMs }));
    known.set(key, found);
    tickets.push({ ...found, ticket: ticket.name });
  }
  process.stdout.write(`${JSON.stringify({ tickets } satisfies RingForecast)}\n`);
}

async function forecastOf(
  config: RingConfig,
  { prerequisites: _, ...rest }: TicketConfig,
  { stopMs, runs }: { readonly stopMs: number; readonly runs: number },
): Promise<TicketForecast> {
  // What only an operator or an attribute allows does not tell how quick the ring is.
  const ticket: TicketConfig = { ...rest, prerequisites: [] };
  const run = (one: TicketConfig) =>
    forecast({ config: { ...config, tickets: [one] }, ticket: one, stopMs, runs });
  const now = await run(ticket);
  const other = quickTicket(ticket, stopMs);
  const then = await run(other);
  const { expireMs, timeoutMs, retries } = other;
  const isQuicker = medianOf(then) < QUICKER * medianOf(now);
  return {
    ticket: ticket.name,
    expireMs: ticket.expireMs,
    stopMs,
    now,
    ...(await locationsForecast({
      config: { ...config, tickets: [ticket] },
      ticket,
      stopMs,
      runs,
    })),
    better: isQuicker ? { expireMs, timeoutMs, retries, ...then } : null,
  };
}

/** The locations share the runs, so that the time does not grow with their number. */
async function locationsForecast(
  request: ForecastRequest,
): Promise<Pick<TicketForecast, 'locations'>> {
  const names = locationsOf(request.config.members.filter(({ role }) => role === 'site'));
  const runs = Math.ceil(request.runs / names.length);
  const locations: NonNullable<TicketForecast['locations']> = [];
  for (const location of names)
    locations.push({ location, failoverMs: await failoverSpread({ ...request, runs, location }) });
  return names.length === 0 ? {} : { locations };
}

/** Other values are worth the change when they take so much of the time at most. */
const QUICKER = 0.8;

const medianOf = ({ failoverMs }: Forecast): number => failoverMs?.medianMs ?? Infinity;

void main();
