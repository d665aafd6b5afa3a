/** Applies the keys of a ticket to its stanza. */
import type { Result } from '../../base/problem.ts';
import { parseSpan, type Refusal } from './duration.ts';
import { excerpt } from './excerpt.ts';
import { parseHandler } from './handler.ts';
import { keywords, type TicketKey } from './keywords-and-defaults.ts';
import type { AttributePrerequisite, TicketConfig, TicketHandler } from './model.ts';
import { readCInteger } from './number.ts';
import { parsePrerequisite } from './attr-prereq.ts';
import type { Report } from './collect-problems.ts';
import type { Statement } from './line-syntax.ts';
import { parseWeights } from './weights.ts';

export interface TicketValues {
  expireMs: number;
  shortLeaseMs: number | undefined;
  shortRenewalMs: number | undefined;
  timeoutMs: number;
  retries: number;
  mode: TicketConfig['mode'];
  weights: readonly number[];
  /** null: half of `expireMs`. */
  renewalMs: number | null;
  acquireAfterMs: number;
  isAcquireAfterSet: boolean;
  handler: TicketHandler | null;
  readonly prerequisites: AttributePrerequisite[];
}

export interface TicketContext {
  readonly values: TicketValues;
  readonly report: Report;
  /** Called for each valid duration: it may switch the ring to milliseconds. */
  readonly noteSpan: (ms: number) => void;
}

type Setter = (context: TicketContext, statement: Statement) => void;

export const setTicketValue: { readonly [Key in TicketKey]: Setter } = {
  expire: (context, statement) => {
    const { values } = context;
    values.expireMs = readSpan('expire', context, statement) ?? values.expireMs;
  },
  timeout: (context, statement) => {
    const { values } = context;
    values.timeoutMs = readSpan('timeout', context, statement) ?? values.timeoutMs;
  },
  retries: setRetries,
  // booth does not read this duration, so it must not change the unit on the wire.
  'short-lease': (context, statement) => {
    const parsed = parseSpan(statement.value, keywords['short-lease'].value.minMs);
    context.values.shortLeaseMs = valueOrReport(parsed, context, statement) ?? undefined;
  },
  'short-renewal': (context, statement) => {
    const parsed = parseSpan(statement.value, keywords['short-renewal'].value.minMs);
    context.values.shortRenewalMs = valueOrReport(parsed, context, statement) ?? undefined;
  },
  'renewal-freq': (context, statement) => {
    const { values } = context;
    values.renewalMs = readSpan('renewal-freq', context, statement) ?? values.renewalMs;
  },
  'acquire-after': (context, statement) => {
    const { values } = context;
    values.acquireAfterMs = readSpan('acquire-after', context, statement) ?? values.acquireAfterMs;
    values.isAcquireAfterSet = true;
  },
  'before-acquire-handler': setHandler,
  'attr-prereq': addPrerequisite,
  mode: setMode,
  weights: setWeights,
};

type SpanKey = 'expire' | 'timeout' | 'renewal-freq' | 'acquire-after';

function readSpan(key: SpanKey, context: TicketContext, statement: Statement): number | null {
  const ms = valueOrReport(
    parseSpan(statement.value, keywords[key].value.minMs),
    context,
    statement,
  );
  if (ms !== null) context.noteSpan(ms);
  return ms;
}

function setRetries({ values, report }: TicketContext, { value, valueAt }: Statement): void {
  const { min, max } = keywords.retries.value;
  const integer = readCInteger(value);
  if (integer !== null && integer.rest === '' && integer.value >= min && integer.value <= max) {
    values.retries = integer.value;
    return;
  }
  const message = `retries must be an integer from ${String(min)} to ${String(max)}, found ${excerpt(value)}`;
  report.error('config-retries-range', message, valueAt);
}

function setHandler(context: TicketContext, statement: Statement): void {
  const parsed = parseHandler(statement.value);
  const handler = valueOrReport(parsed, context, statement);
  if (!parsed.ok) return;
  context.values.handler = handler;
  if (handler === null) {
    const message = 'before-acquire-handler is empty, which means no handler: remove the line';
    context.report.warn('config-handler-empty', message, statement.valueAt);
  }
}

function addPrerequisite(context: TicketContext, statement: Statement): void {
  const read = valueOrReport(parsePrerequisite(statement.value), context, statement);
  if (read === null) return;
  context.values.prerequisites.push(read.prerequisite);
  if (read.surplus.length > 0) {
    const message = `attr-prereq: ${excerpt(read.surplus.join(' '))} after the value is ignored: a value cannot contain a space`;
    context.report.warn('config-prerequisite-surplus', message, statement.valueAt);
  }
}

/** True for a valid value of `mode`. pcs writes `auto` for `automatic`. */
export const isMode = (word: string): boolean => /^(?:auto|automatic|manual)$/i.test(word);

function setMode({ values, report }: TicketContext, { value, valueAt }: Statement): void {
  values.mode = value.toLowerCase() === 'manual' ? 'manual' : 'automatic';
  if (!isMode(value)) {
    const message = `mode ${excerpt(value)} is unknown and means automatic: write mode = manual or mode = automatic`;
    report.warn('config-mode-unknown', message, valueAt);
  }
}

function setWeights(context: TicketContext, statement: Statement): void {
  const weights = valueOrReport(parseWeights(statement.value), context, statement);
  if (weights === null) return;
  context.values.weights = weights;
  const message = 'weights orders the elections of geobooth sites only: booth ignores it';
  context.report.warn('config-weights-unused', message, statement.keyAt);
}

/** The value; null: it was refused, and the error was reported. */
function valueOrReport<T>(
  read: Result<T, Refusal>,
  { report }: TicketContext,
  { key, valueAt }: Statement,
): T | null {
  if (read.ok) return read.value;
  report.error(read.error.code, `${key}: ${read.error.message}`, valueAt);
  return null;
}
