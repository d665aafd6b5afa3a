/**
 * Collects the ticket stanzas: a `ticket` line with the keys below it. Applies `__defaults__` and checks each ticket
 * when its stanza ends.
 */
import { formatSpan, printSpan } from './duration.ts';
import { excerpt } from './excerpt.ts';
import { DEFAULTS_STANZA, keywords, type TicketKey } from './keywords-and-defaults.ts';
import type { TicketConfig, RingConfig } from './model.ts';
import type { Place, Report } from './collect-problems.ts';
import type { Statement } from './line-syntax.ts';
import { setTicketValue, type TicketValues } from './ticket-settings.ts';

export interface StanzaCollector {
  /** Handles a `ticket` line, which ends the current stanza and starts a new one. */
  open(statement: Statement): void;
  /** False: no stanza has started yet. */
  set(key: TicketKey, statement: Statement): boolean;
  close(): { readonly tickets: readonly TicketConfig[]; readonly leaseUnit: 's' | 'ms' };
}

interface Stanza {
  readonly name: string;
  readonly openedAt: Place;
  readonly values: TicketValues;
  /** Keys whose value was refused. Checks that need them are skipped. */
  readonly refused: Set<TicketKey>;
  readonly keyLines: Map<TicketKey, number>;
}

/** The longest lease that fits into 32 bits of milliseconds on the wire. */
const WIRE_MS_LEASE_MAX = 4_294_000;

/** booth's command line accepts one byte less than booth.conf. */
const NAMEABLE_BYTES_MAX = 62;

export function newStanzaCollector(report: Report): StanzaCollector {
  const defaults = initialValues();

  const lineOfName = new Map<string, number>();
  const leases: { readonly ticket: TicketConfig; readonly place: Place }[] = [];
  let leaseUnit: 's' | 'ms' = 's';
  let open: Stanza | null = null;

  const noteSpan = (ms: number): void => {
    if (ms % 1000 !== 0) leaseUnit = 'ms';
  };
  const closeStanza = (): void => {
    if (open === null) return;
    const ticket = checked(open, report);
    // booth keeps the computed renewal time in the defaults, and checks a later defaults stanza with it.
    if (open.name === DEFAULTS_STANZA) defaults.renewalMs = ticket.renewalMs;
    else if (lineOfName.get(open.name) === open.openedAt.line) {
      leases.push({ ticket, place: open.openedAt });
    }
    open = null;
  };

  return {
    open(statement) {
      closeStanza();
      open = openStanza(statement, defaults);
      if (open.name !== DEFAULTS_STANZA) {
        reportName(statement, lineOfName.get(open.name), report);
        if (!lineOfName.has(open.name)) lineOfName.set(open.name, statement.keyAt.line ?? 0);
      } else if (lineOfName.size > 0) {
        const message = `${DEFAULTS_STANZA} does not apply to the tickets above it: move it above the first ticket`;
        report.warn('config-defaults-late', message, statement.keyAt);
      }
    },
    set(key, statement) {
      if (open === null) return false;
      reportUse(key, statement, { stanza: open, report });
      const before = report.errorCount();
      setTicketValue[key]({ values: open.values, report, noteSpan }, statement);
      if (report.errorCount() > before) open.refused.add(key);
      return true;
    },
    close() {
      closeStanza();
      if (leaseUnit === 'ms') for (const lease of leases) reportLongLease(lease, report);
      return {
        tickets: leases.map((lease) => withUsableShortLease(lease, leaseUnit, report)),
        leaseUnit,
      };
    },
  };
}

const initialValues = (): TicketValues => ({
  expireMs: keywords.expire.value.defaultMs,
  timeoutMs: keywords.timeout.value.defaultMs,
  retries: keywords.retries.value.byDefault,
  mode: keywords.mode.value.byDefault,
  weights: [],
  ...uninherited(),
});

/** Values that a ticket never inherits from `__defaults__`. */
const uninherited = () => ({
  renewalMs: null,
  shortLeaseMs: undefined,
  shortRenewalMs: undefined,
  acquireAfterMs: 0,
  isAcquireAfterSet: false,
  handler: null,
  prerequisites: [],
});

function openStanza({ value, keyAt }: Statement, defaults: TicketValues): Stanza {
  const values = value === DEFAULTS_STANZA ? defaults : { ...defaults, ...uninherited() };
  return { name: value, openedAt: keyAt, values, refused: new Set(), keyLines: new Map() };
}

function reportName(
  { value, keyAt, valueAt }: Statement,
  line: number | undefined,
  report: Report,
) {
  if (!/^[A-Za-z0-9/-]*$/.test(value) || value === '') {
    const message = `ticket name may contain only letters, digits, - and /, found ${excerpt(value)}`;
    report.error('config-ticket-name-invalid', message, valueAt);
  } else if (value.length > keywords.ticket.value.maxBytes) {
    const message = `ticket name has ${String(value.length)} bytes; at most ${String(keywords.ticket.value.maxBytes)} are allowed: ${excerpt(value)}`;
    report.error('config-ticket-name-invalid', message, valueAt);
  } else if (line !== undefined) {
    const message = `ticket ${excerpt(value)} is already defined on line ${String(line)}: remove or rename one of the two`;
    report.error('config-ticket-repeated', message, keyAt);
  } else if (value.length > NAMEABLE_BYTES_MAX) {
    const message = `ticket name has ${String(value.length)} bytes, but booth's command line accepts at most ${String(NAMEABLE_BYTES_MAX)}: choose a shorter name`;
    report.warn('config-ticket-name-long', message, valueAt);
  }
}

function reportUse(
  key: TicketKey,
  { keyAt }: Statement,
  { stanza, report }: { readonly stanza: Stanza; readonly report: Report },
): void {
  const before = stanza.keyLines.get(key);
  if (before !== undefined && keywords[key].repeated === 'replaces') {
    const message = `${key} is already set on line ${String(before)}, and this line replaces it: remove one of the two`;
    report.warn('config-repeated-key', message, keyAt);
  }
  stanza.keyLines.set(key, keyAt.line ?? 0);
  if (stanza.name === DEFAULTS_STANZA && keywords[key].inDefaults === 'ignored') {
    const message = `${key} has no effect in ${DEFAULTS_STANZA}: write it below each ticket that needs it`;
    report.warn('config-defaults-ignored', message, keyAt);
  }
}

/** Makes the ticket of a finished stanza and checks it as booth does. */
function checked(stanza: Stanza, report: Report): TicketConfig {
  const { values } = stanza;
  const renewalMs = values.renewalMs ?? Math.floor(values.expireMs / 2);
  const ticket = { name: stanza.name, ...values, renewalMs };
  const isRefused = (...keys: readonly TicketKey[]) => keys.some((key) => stanza.refused.has(key));
  if (!isRefused('expire', 'timeout', 'retries', 'renewal-freq')) {
    reportRetryRule(ticket, stanza, report);
  }
  const isLate = renewalMs >= values.expireMs && stanza.name !== DEFAULTS_STANZA;
  if (isLate && !isRefused('expire', 'renewal-freq')) {
    const message = `ticket ${excerpt(stanza.name)}: the lease expires before it is renewed (renewal-freq ${formatSpan(renewalMs)}, expire ${formatSpan(values.expireMs)}): renewal-freq must be less than expire`;
    report.warn('config-renewal-not-before-expiry', message, stanza.openedAt);
  }
  return ticket;
}

/** timeout × (retries + 1) must be less than renewal-freq. booth checks this for `__defaults__`, too. */
function reportRetryRule(ticket: TicketConfig, stanza: Stanza, report: Report): void {
  const attempts = ticket.retries + 1;
  const retryMs = ticket.timeoutMs * attempts;
  if (retryMs < ticket.renewalMs) return;
  const numbers = `${formatSpan(ticket.timeoutMs)} * ${String(attempts)} = ${formatSpan(retryMs)}, renewal-freq ${formatSpan(ticket.renewalMs)}`;
  const remedy = stanza.keyLines.has('renewal-freq')
    ? 'raise renewal-freq'
    : `raise expire above ${printSpan(2 * retryMs)}${retryMs % 500 === 0 ? ' seconds' : ''}`;
  const subject =
    stanza.name === DEFAULTS_STANZA
      ? `${DEFAULTS_STANZA} is checked like a ticket`
      : `ticket ${excerpt(stanza.name)}`;
  const message = `${subject}: timeout * (retries + 1) must be less than renewal-freq (${numbers}): ${remedy}, or lower timeout or retries`;
  report.error('config-retry-rule', message, stanza.openedAt);
}

/**
 * Differs from booth: a lease that does not fit into 32 bits of milliseconds is refused; booth drops multiples of
 * 4294967.296 ms on the wire without an error.
 */
function reportLongLease(
  { ticket, place }: { readonly ticket: TicketConfig; readonly place: Place },
  report: Report,
): void {
  if (ticket.expireMs <= WIRE_MS_LEASE_MAX) return;
  const message = `ticket ${excerpt(ticket.name)}: expire is ${formatSpan(ticket.expireMs)}, but at most 4294s are possible while any duration in the file is not a whole number of seconds: use whole seconds everywhere`;
  report.error('config-lease-unit', message, place);
}

/** A misfit is only a warning, because the ticket may have been edited with a tool that takes the line for a comment. */
function withUsableShortLease(
  { ticket, place }: { readonly ticket: TicketConfig; readonly place: Place },
  leaseUnit: RingConfig['leaseUnit'],
  report: Report,
): TicketConfig {
  const { shortLeaseMs, shortRenewalMs, ...plain } = ticket;
  const fits = (key: TicketKey, rules: readonly (readonly [boolean, string])[]): boolean => {
    const [, broken] = rules.find(([isKept]) => !isKept) ?? [];
    if (broken === undefined) return true;
    const message = `ticket ${excerpt(ticket.name)}: ${key} is ignored, because ${broken}: remove the line, or set all times with "geo booth ticket tune"`;
    report.warn('config-short-lease-ignored', message, place);
    return false;
  };
  const hasLease =
    shortLeaseMs !== undefined &&
    fits('short-lease', [
      [ticket.mode === 'automatic', 'a manual ticket has no lease'],
      [shortLeaseMs < ticket.expireMs, 'it must be less than expire'],
      [shortLeaseMs >= 2 * ticket.renewalMs, 'it must be at least twice renewal-freq'],
      [
        leaseUnit === 'ms' || shortLeaseMs % 1000 === 0,
        'it must be whole seconds while all other durations are',
      ],
    ]);
  const hasRenewal =
    shortRenewalMs !== undefined &&
    fits('short-renewal', [
      [hasLease, 'it needs a short-lease'],
      [shortRenewalMs > ticket.timeoutMs, 'it must be more than timeout'],
      [shortRenewalMs < ticket.renewalMs, 'it must be less than renewal-freq'],
    ]);
  return { ...plain, ...(hasLease && { shortLeaseMs }), ...(hasRenewal && { shortRenewalMs }) };
}
