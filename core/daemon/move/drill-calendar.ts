/** Begins the drills that `drill` lines in NAME.local.conf name, at the site that holds the ticket then. */
import { isDrillDay, type DrillDate } from '../../ring/config/drill-date.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import { holderOf } from '../../ring/move/known-holder.ts';
import type { Drills } from '../http/world.ts';

export interface CalendarOptions {
  /** The lines in force at the time of the call. */
  readonly dates: () => readonly DrillDate[];
  readonly member: Member;
  readonly moment: () => Moment;
  readonly drills: Pick<Drills, 'begin'>;
  readonly log: Log;
}

const CHECK_MS = 5000;
/** A date that was missed by more than this, because the daemon did not run, is over. */
const LATE_MS = 60_000;

/** Starts to watch; the returned function stops it. */
export function watchCalendar(options: CalendarOptions): () => void {
  const next = new Map<string, number>();
  /** Since when this site holds a ticket. Where a drill has just brought it, the same date must not begin another one. */
  const heldSince = new Map<string, number>();
  const timer = setInterval(() => {
    const { now, epochMs } = options.moment();
    const dates = options.dates();
    for (const { ticket } of dates) {
      if (!isHeldHere(ticket, options)) heldSince.delete(ticket);
      else if (!heldSince.has(ticket)) heldSince.set(ticket, now);
    }
    for (const date of dates) {
      const key = JSON.stringify(date);
      const dueEpochMs = next.get(key) ?? nextDrill(date, epochMs);
      next.set(key, epochMs < dueEpochMs ? dueEpochMs : nextDrill(date, epochMs));
      const isDue = epochMs >= dueEpochMs && epochMs < dueEpochMs + LATE_MS;
      const sinceMs = heldSince.get(date.ticket);
      if (isDue && sinceMs !== undefined && now >= sinceMs + LATE_MS) void rehearse(date, options);
    }
  }, CHECK_MS).unref();
  return () => {
    clearInterval(timer);
  };
}

function isHeldHere(ticket: string, { member, moment }: CalendarOptions): boolean {
  const holder = holderOf(member, ticket, moment());
  return holder.kind === 'site' && holder.address === member.setup.self.address.text;
}

async function rehearse(date: DrillDate, { drills, member, log }: CalendarOptions): Promise<void> {
  const { ticket, stayMs, targetMs } = date;
  const target = targetMs === null ? {} : { targetMs };
  const begun = await drills.begin({ ticket, user: 'calendar', stayMs, ...target });
  if (begun.ok) return;
  const from = member.setup.self.address.text;
  const message = `${ticket}: the drill planned for today did not begin: ${begun.error.message}`;
  const fields = { ticket, from, to: null, user: 'calendar', outcome: 'stayed' };
  log.write({ level: 'warning', event: 'drill-ended', message, fields });
}

/** The first date after this moment, by the clock of this host. */
export function nextDrill(date: DrillDate, afterEpochMs: number): number {
  const from = new Date(afterEpochMs);
  for (let ahead = 0; ; ahead += 1) {
    const [year, month, day] = [from.getFullYear(), from.getMonth(), from.getDate() + ahead];
    const at = new Date(year, month, day, 0, date.minute);
    const daysInMonth = new Date(at.getFullYear(), at.getMonth() + 1, 0).getDate();
    const here = { weekday: at.getDay(), dayOfMonth: at.getDate(), daysInMonth };
    if (isDrillDay(date, here) && at.getTime() > afterEpochMs) return at.getTime();
  }
}
