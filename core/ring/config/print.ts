/**
 * Writes a configuration as booth.conf, in the layout of `pcs booth`: unquoted values, quoted ticket names, ticket
 * keys indented by two spaces. Reading it again gives equal values. Comments and keys without effect are lost.
 */
import { assert } from '../../base/assert.ts';
import { configNameOf } from './config-name.ts';
import { printSpan } from './duration.ts';
import { printHandler } from './handler.ts';
import {
  DEFAULTS_STANZA,
  keywords,
  PORT_BY_DEFAULT,
  type KeywordName,
} from './keywords-and-defaults.ts';
import { isOwnKey, writtenKey } from './line-syntax.ts';
import type { RingConfig, TicketConfig } from './model.ts';
import { printPrerequisite } from './attr-prereq.ts';

/** `config` must be valid, as if `parseConfig` had returned it. */
export function printConfig(config: RingConfig): string {
  const lines = [
    ...printGlobals(config),
    ...printMembers(config),
    ...printLeaseUnit(config),
    ...config.tickets.flatMap(printTicket),
  ];
  return `${lines.join('\n')}\n`;
}

function printGlobals(config: RingConfig): string[] {
  const lines: string[] = [];
  if (config.name !== configNameOf(config.path)) lines.push(line('name', config.name));
  if (config.authFile !== null) lines.push(line('authfile', config.authFile));
  if (config.maxTimeSkewSecs !== keywords.maxtimeskew.value.byDefault) {
    lines.push(line('maxtimeskew', String(config.maxTimeSkewSecs)));
  }
  if (config.debugLevel !== keywords.debug.value.byDefault) {
    lines.push(line('debug', String(config.debugLevel)));
  }
  return lines;
}

/** Writes a port line before each member whose port differs from that of the previous member. */
function printMembers(config: RingConfig): string[] {
  const lines: string[] = [];
  let port = PORT_BY_DEFAULT;
  const setPort = (next: number): void => {
    if (next !== port) lines.push(line('port', String(next)));
    port = next;
  };
  for (const member of config.members) {
    setPort(member.port);
    lines.push(line(member.role, member.address.text));
    if (member.location !== undefined)
      lines.push(line('location', `${member.location} ${member.address.text}`));
  }
  setPort(config.port);
  return lines;
}

/**
 * Any duration in a file can switch the ring to milliseconds, even one that a later line replaces. If no ticket has
 * such a duration left, a line without any other effect has to keep the unit.
 */
function printLeaseUnit({ leaseUnit, tickets }: RingConfig): string[] {
  const isShown = tickets.some((ticket) =>
    ticketSpans(ticket).some(([key, ms]) => !isOwnKey(key) && ms % 1000 !== 0),
  );
  if (leaseUnit === 's' || isShown) return [];
  return [
    '# keeps lease times on the wire in milliseconds',
    line('ticket', DEFAULTS_STANZA),
    `  ${line('acquire-after', printSpan(1))}`,
  ];
}

function printTicket(ticket: TicketConfig): string[] {
  const entries: [KeywordName, string][] = ticketSpans(ticket).map(([key, ms]) => [
    key,
    printSpan(ms),
  ]);
  if (ticket.retries !== keywords.retries.value.byDefault) {
    entries.push(['retries', String(ticket.retries)]);
  }
  if (ticket.mode !== keywords.mode.value.byDefault) entries.push(['mode', ticket.mode]);
  if (ticket.handler !== null) {
    entries.push(['before-acquire-handler', printHandler(ticket.handler)]);
  }
  for (const prerequisite of ticket.prerequisites) {
    entries.push(['attr-prereq', printPrerequisite(prerequisite)]);
  }
  if (ticket.weights.length > 0) entries.push(['weights', ticket.weights.join(',')]);
  return [line('ticket', ticket.name), ...entries.map(([key, value]) => `  ${line(key, value)}`)];
}

/** The spans of a ticket that differ from their defaults; `acquire-after = 0` means something else than its absence. */
function ticketSpans(ticket: TicketConfig): [KeywordName, number][] {
  const spans: [KeywordName, number, number | null][] = [
    ['expire', ticket.expireMs, keywords.expire.value.defaultMs],
    ['short-lease', ticket.shortLeaseMs ?? 0, 0],
    ['short-renewal', ticket.shortRenewalMs ?? 0, 0],
    ['timeout', ticket.timeoutMs, keywords.timeout.value.defaultMs],
    ['renewal-freq', ticket.renewalMs, Math.floor(ticket.expireMs / 2)],
    ['acquire-after', ticket.acquireAfterMs, ticket.isAcquireAfterSet ? null : 0],
  ];
  return spans.filter(([, ms, byDefault]) => ms !== byDefault).map(([key, ms]) => [key, ms]);
}

const line = (key: KeywordName, value: string): string =>
  `${writtenKey(key)} = ${key === 'ticket' || !isBare(value) ? quoted(value) : value}`;

/** Whether a value can be written without quotes. */
const isBare = (value: string): boolean =>
  value !== '' && !/^[ \t\v\f\r"']|[ \t\v\f\r]$/.test(value);

function quoted(value: string): string {
  const quote = value.includes('"') ? "'" : '"';
  assert(!value.includes(quote), 'a value read from a file can be written into one');
  return `${quote}${value}${quote}`;
}
