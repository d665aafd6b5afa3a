/**
 * Reads when failovers are rehearsed. A line of `NAME.local.conf`:
 * `drill = TICKET [first|second|third|fourth|last] DAY HH:MM [stay SPAN] [target SPAN]`.
 */
import { minuteOf, readSpan } from './preferred-site.ts';

export interface DrillDate {
  readonly ticket: string;
  /** Which week of the month. */
  readonly week: 'every' | (typeof weeks)[number];
  /** 0: Sunday. */
  readonly weekday: number;
  /** Minute of the day, by the clock of this host. */
  readonly minute: number;
  /** How long the ticket stays at the other site. */
  readonly stayMs: number;
  /** The longest interruption of the service that is in order; null: it is only measured. */
  readonly targetMs: number | null;
}

const weeks = ['first', 'second', 'third', 'fourth', 'last'] as const;
const days = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'];

/** The default of `stay`. */
export const DRILL_STAY_MS = 300_000;
/** One day. */
export const DRILL_STAY_MS_MAX = 86_400_000;

export const drillDateForm =
  'TICKET and a time, for example: sunday 03:00; first sunday 03:00; then, if wanted, stay 10m and target 60s';

/** null: the text does not have this form. */
export function readDrillDate(value: string): DrillDate | null {
  const [ticket, ...words] = value.split(/\s+/).filter((word) => word !== '');
  const week = weeks.find((one) => one === words[0]?.toLowerCase());
  const [day = '', time = '', ...spans] = week === undefined ? words : words.slice(1);
  const weekday = days.indexOf(day.toLowerCase());
  const minute = /^\d\d:\d\d$/.test(time) ? minuteOf(time) : null;
  const named = readSpans(spans);
  if (ticket === undefined || weekday === -1 || minute === null || named === null) return null;
  return { ticket, week: week ?? 'every', weekday, minute, ...named };
}

function readSpans(words: readonly string[]): Pick<DrillDate, 'stayMs' | 'targetMs'> | null {
  let spans: Pick<DrillDate, 'stayMs' | 'targetMs'> = { stayMs: DRILL_STAY_MS, targetMs: null };
  for (let at = 0; at < words.length; at += 2) {
    const ms = readSpan(words[at + 1] ?? '');
    if (ms === null || ms > DRILL_STAY_MS_MAX) return null;
    if (words[at] === 'stay') spans = { ...spans, stayMs: ms };
    else if (words[at] === 'target') spans = { ...spans, targetMs: ms };
    else return null;
  }
  return spans;
}

/** A day of the calendar. */
export interface CalendarDay {
  readonly weekday: number;
  /** From 1. */
  readonly dayOfMonth: number;
  readonly daysInMonth: number;
}

export function isDrillDay(
  { week, weekday }: Pick<DrillDate, 'week' | 'weekday'>,
  day: CalendarDay,
): boolean {
  if (day.weekday !== weekday) return false;
  if (week === 'every') return true;
  if (week === 'last') return day.dayOfMonth > day.daysInMonth - 7;
  return Math.ceil(day.dayOfMonth / 7) === weeks.indexOf(week) + 1;
}
