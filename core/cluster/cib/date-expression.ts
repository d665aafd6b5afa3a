/**
 * Evaluates `date_expression` (Pacemaker Explained, "Date/time expressions"). As in Pacemaker, a time without a zone, and the
 * hours and days of a `date_spec`, follow the clock of the host; a date without a time begins at midnight UTC.
 */
import type { DateCondition, Options } from './model.ts';

export function dateHolds(date: DateCondition, nowEpochS: number): boolean {
  const start = startOf(date);
  const end = endOf(date, start);
  switch (date.operation) {
    case 'gt':
      return start !== null && nowEpochS > start;
    case 'lt':
      return end !== null && nowEpochS < end;
    case 'in_range':
      if (start === null && end === null) return false;
      return (start === null || nowEpochS >= start) && (end === null || nowEpochS <= end);
    case 'date_spec':
      return specHolds(date.spec, nowEpochS + date.offsetS);
  }
}

const startOf = ({ start, offsetS }: DateCondition): number | null =>
  start === null ? null : epochSOf(start, offsetS);

function endOf(
  { end, duration, offsetS }: DateCondition,
  startEpochS: number | null,
): number | null {
  if (end !== null) return epochSOf(end, offsetS);
  return startEpochS === null || duration.size === 0 ? null : plusDuration(startEpochS, duration);
}

const DAY_S = 86_400;

/** The next time at which the result of `dateHolds` may change; null: never. */
export function nextDateChange(date: DateCondition, nowEpochS: number): number | null {
  const start = startOf(date);
  const end = endOf(date, start);
  const edges =
    date.operation === 'date_spec'
      ? [nextUnit(date.spec, nowEpochS + date.offsetS) - date.offsetS]
      : [];
  // A range includes its start and end, while `gt` and `lt` exclude them: the change may come one second later.
  if (start !== null) edges.push(start, start + 1);
  if (end !== null) edges.push(end, end + 1);
  const later = edges.filter((edge) => edge > nowEpochS);
  return later.length === 0 ? null : Math.min(...later);
}

/** When the smallest unit in the specification changes next; days and longer units change at midnight. */
function nextUnit(spec: Options, localS: number): number {
  const unitS = spec.has('seconds')
    ? 1
    : spec.has('minutes')
      ? 60
      : spec.has('hours')
        ? 3600
        : DAY_S;
  return (Math.floor(localS / unitS) + 1) * unitS;
}

const isoForm =
  /^(\d{4})-?(?:W(\d{2})(?:-?(\d))?|(\d{2})-?(\d{2})|(\d{3}))?(?:[T ](\d{2})(?::?(\d{2}))?(?::?(\d{2}))?(?:\.\d+)?\s*(Z|[-+]\d{2}:?\d{2})?)?$/;

/**
 * Parses ISO 8601 in calendar, ordinal or week form, and a year alone, as pcs does. Null for anything else, and for a time
 * that does not exist, such as February 30. A time without a zone is `offsetS` ahead of UTC.
 */
export function epochSOf(text: string, offsetS = 0): number | null {
  const match = isoForm.exec(text.trim());
  if (match === null) return null;
  const number = (index: number, byDefault: number): number =>
    match[index] === undefined ? byDefault : Number(match[index]);
  const day = dayOf(number(1, 1970), {
    week: match[2] === undefined ? null : [number(2, 1), number(3, 1)],
    date: [number(4, 1), number(5, 1)],
    ordinal: match[6] === undefined ? null : number(6, 1),
  });
  const [hours, minutes, seconds] = [number(7, 0), number(8, 0), number(9, 0)];
  const timeS = hours * 3600 + minutes * 60 + seconds;
  if (day === null || minutes > 59 || seconds > 59 || timeS > DAY_S) return null;
  return day * DAY_S + timeS - (match[7] === undefined ? 0 : zoneS(match[10], offsetS));
}

interface DayForm {
  readonly week: readonly [week: number, day: number] | null;
  readonly date: readonly [month: number, day: number];
  readonly ordinal: number | null;
}

/** Days since 1970; null for a day that the year does not have. */
function dayOf(year: number, { week, date, ordinal }: DayForm): number | null {
  const january = Date.UTC(year, 0, 1) / (DAY_S * 1000);
  if (ordinal !== null)
    return yearOf(january + ordinal - 1) === year ? january + ordinal - 1 : null;
  if (week !== null) {
    const day = mondayOfFirstWeek(year) + (week[0] - 1) * 7 + week[1] - 1;
    return isoWeekOf(day)[0] === year && isoWeekday(day) === week[1] ? day : null;
  }
  const midnight = new Date(Date.UTC(year, date[0] - 1, date[1]));
  const isReal = midnight.getUTCMonth() === date[0] - 1 && midnight.getUTCDate() === date[1];
  return isReal ? midnight.getTime() / (DAY_S * 1000) : null;
}

const yearOf = (day: number): number => new Date(day * DAY_S * 1000).getUTCFullYear();

/** The first ISO week of a year is the one with January 4. */
function mondayOfFirstWeek(year: number): number {
  const fourth = Date.UTC(year, 0, 4) / (DAY_S * 1000);
  return fourth - (isoWeekday(fourth) - 1);
}

/** 1 is Monday; 1970-01-01 was a Thursday. */
const isoWeekday = (day: number): number => ((((day + 3) % 7) + 7) % 7) + 1;

function zoneS(zone: string | undefined, offsetS: number): number {
  if (zone === undefined) return offsetS;
  const match = /^([-+])(\d{2}):?(\d{2})$/.exec(zone);
  if (match === null) return 0;
  const seconds = Number(match[2]) * 3600 + Number(match[3]) * 60;
  return match[1] === '-' ? -seconds : seconds;
}

const isoSpan =
  /^P(?=.*\d)(?:(\d{1,3})Y)?(?:(\d{1,4})M)?(?:(\d{1,4})W)?(?:(\d{1,5})D)?(?:T(?:(\d{1,6})H)?(?:(\d{1,7})M)?(?:(\d{1,9})S)?)?$/i;

/** The end of a duration in ISO 8601, which may have months and years; null for another text. */
export function endOfSpan(startEpochS: number, text: string): number | null {
  const match = isoSpan.exec(text);
  if (match === null) return null;
  const units = ['years', 'months', 'weeks', 'days', 'hours', 'minutes', 'seconds'];
  return plusDuration(startEpochS, new Map(units.map((unit, at) => [unit, match[at + 1] ?? '0'])));
}

function plusDuration(startEpochS: number, duration: Options): number {
  const amount = (unit: string): number => Number(duration.get(unit) ?? 0) || 0;
  const start = new Date(startEpochS * 1000);
  start.setUTCFullYear(start.getUTCFullYear() + amount('years'));
  start.setUTCMonth(start.getUTCMonth() + amount('months'));
  return (
    start.getTime() / 1000 +
    amount('weeks') * 7 * DAY_S +
    amount('days') * DAY_S +
    amount('hours') * 3600 +
    amount('minutes') * 60 +
    amount('seconds')
  );
}

/** True when every unit in the specification is in its range. */
function specHolds(spec: Options, localS: number): boolean {
  const now = new Date(localS * 1000);
  const day = Math.floor(localS / DAY_S);
  const [weekYear, week] = isoWeekOf(day);
  const values: ReadonlyMap<string, number> = new Map([
    ['seconds', now.getUTCSeconds()],
    ['minutes', now.getUTCMinutes()],
    ['hours', now.getUTCHours()],
    ['monthdays', now.getUTCDate()],
    ['weekdays', isoWeekday(day)],
    ['yeardays', day - Date.UTC(now.getUTCFullYear(), 0, 1) / (DAY_S * 1000) + 1],
    ['months', now.getUTCMonth() + 1],
    ['weeks', week],
    ['years', now.getUTCFullYear()],
    ['weekyears', weekYear],
  ]);
  return [...spec].every(([unit, range]) => {
    const value = values.get(unit);
    return value === undefined || isInRange(value, range);
  });
}

function isoWeekOf(day: number): readonly [year: number, week: number] {
  const thursday = day + 4 - isoWeekday(day);
  const year = yearOf(thursday);
  return [year, Math.floor((day - mondayOfFirstWeek(year)) / 7) + 1];
}

/** A value of a `date_spec`: `5`, `1-5`, `5-` or `-5`. */
export const rangeForm = /^(?=.*\d)\s*(?:(\d+)\s*)?(?:(-)\s*(?:(\d+)\s*)?)?$/;

function isInRange(value: number, range: string): boolean {
  const match = rangeForm.exec(range);
  if (match === null) return false;
  const low = match[1] === undefined ? null : Number(match[1]);
  const high = match[3] === undefined ? null : Number(match[3]);
  if (match[2] === undefined) return low === value;
  return (low === null || value >= low) && (high === null || value <= high);
}
