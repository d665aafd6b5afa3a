/**
 * Reads which site a ticket prefers, and when it returns there after a failover. A line of `NAME.local.conf`:
 * `prefer = TICKET SITE never | manual | [after-stable SPAN] [window HH:MM-HH:MM]`.
 */
import { spanWithUnitMs } from '../../base/span.ts';
import { readPlace } from './member-name.ts';

export interface TicketPreference {
  readonly ticket: string;
  /** The address of a site, in any spelling, or a location. */
  readonly site: string;
  readonly failback: Failback;
}

export type Failback =
  /** The ticket stays at the other site. */
  | { readonly kind: 'never' }
  /** The ticket stays, and `geo status` reminds operators to move it back. */
  | { readonly kind: 'manual' }
  | {
      readonly kind: 'automatic';
      /** How long both sites must have been without problems. */
      readonly stableMs: number;
      /** null: at any time. */
      readonly window: DailyWindow | null;
    };

/** Minutes of the day by the clock of this host. The window ends before `toMinute`, which may be on the next day. */
export interface DailyWindow {
  readonly fromMinute: number;
  readonly toMinute: number;
}

/** The default of `after-stable`. */
const STABLE_MS = 300_000;
const STABLE_MS_MAX = 30 * 86_400_000;

export const preferenceForm =
  'TICKET SITE and one of: never; manual; after-stable 30m; window 02:00-04:00; the last two together';

/** null: the text does not have this form. */
export function readPreference(value: string): TicketPreference | null {
  const [ticket = '', site = '', ...words] = value.split(/\s+/).filter((word) => word !== '');
  const place = readPlace(site);
  const failback = readFailback(words);
  return place === null || failback === null ? null : { ticket, site: place, failback };
}

function readFailback(words: readonly string[]): Failback | null {
  const [first, second, third, fourth, ...surplus] = words;
  if (first === undefined || surplus.length > 0) return null;
  if (second === undefined) return first === 'never' || first === 'manual' ? { kind: first } : null;
  const pairs = new Map([[first, second]]);
  if (third !== undefined) pairs.set(third, fourth ?? '');
  if (pairs.size !== words.length / 2) return null;
  const [stable, window] = [pairs.get('after-stable'), pairs.get('window')];
  const known = [stable, window].filter((one) => one !== undefined).length;
  const stableMs = stable === undefined ? STABLE_MS : readSpan(stable);
  const daily = window === undefined ? null : readWindow(window);
  const isWhole =
    known === pairs.size && stableMs !== null && (window === undefined || daily !== null);
  return isWhole ? { kind: 'automatic', stableMs, window: daily } : null;
}

/** Up to 30 days; null for anything else. */
export function readSpan(text: string): number | null {
  const ms = spanWithUnitMs(text) ?? 0;
  return ms > 0 && ms <= STABLE_MS_MAX ? ms : null;
}

function readWindow(text: string): DailyWindow | null {
  const [, from = '', to = ''] = /^(\d\d:\d\d)-(\d\d:\d\d)$/.exec(text) ?? [];
  const [fromMinute, toMinute] = [minuteOf(from), minuteOf(to)];
  if (fromMinute === null || toMinute === null || fromMinute === toMinute) return null;
  return { fromMinute, toMinute };
}

/** The minute of the day; null: there is none. */
export function minuteOf(text: string): number | null {
  const [hours = 24, minutes = 60] = text.split(':').map(Number);
  return hours < 24 && minutes < 60 ? hours * 60 + minutes : null;
}

export const isWithin = ({ fromMinute, toMinute }: DailyWindow, minute: number): boolean =>
  fromMinute < toMinute
    ? minute >= fromMinute && minute < toMinute
    : minute >= fromMinute || minute < toMinute;
