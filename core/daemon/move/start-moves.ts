/** Starts everything that moves tickets: moves and drills, requested or by the calendar, and automatic returns. */
import type { Member } from '../../ring/member/model.ts';
import type { Clock, Log } from '../../ring/member/ports.ts';
import type { ChangeSettings } from '../grant/send-to-site.ts';
import { nextDrill, watchCalendar } from './drill-calendar.ts';
import { ringDrills } from './drills.ts';
import { watchFailback } from './failback.ts';
import type { ApiWorld, Moves } from '../http/world.ts';
import type { RingKnowledge } from '../../ring/readiness/reachability.ts';
import { moveOnFailure } from './move-on-failure.ts';
import { ringMoves } from './moves.ts';
import type { Reloading } from '../reload/reload.ts';
import type { RingReports } from '../reports/ring-reports.ts';
import { siteObserver } from './observe-site.ts';

export interface MoveOptions {
  readonly settings: ChangeSettings & { readonly stateDir: string };
  readonly member: Member;
  readonly clock: Clock;
  readonly log: Log;
  readonly reloading: Pick<Reloading, 'local'>;
  readonly reports: Pick<RingReports, 'ask'>;
  /** Passes saved moves and drills on to the other nodes of a Pacemaker site. */
  readonly share: (() => Promise<void>) | undefined;
}

export interface StartedMoves {
  readonly moves: Moves;
  readonly drills: ApiWorld['drills'];
  /** To be called with each new view of the ring. */
  readonly onKnowledge: (knowledge: RingKnowledge) => void;
  /** Stops the calendar and the automatic returns. */
  readonly close: () => void;
}

export async function startMoves(options: MoveOptions): Promise<StartedMoves> {
  const { settings, member, clock, log, reloading, reports, share } = options;
  const { stateDir } = settings;
  const onSaved = (): void => void share?.();
  const moment = () => ({ now: clock.now(), epochMs: clock.epochMs() });
  const observe = siteObserver({ member, clock }, reports.ask);
  const moves = await ringMoves({ settings, member, moment, observe, log, onSaved });
  const drills = await ringDrills({ moves, member, moment, log, stateDir, share });
  const dates = () => reloading.local().drills;
  const prefer = () => reloading.local().prefer;
  const stops = [
    watchFailback({ prefer, member, moment, moves, log }),
    watchCalendar({ dates, member, moment, drills, log }),
  ];
  const next = () =>
    dates().map((date) => ({
      ticket: date.ticket,
      nextEpochMs: nextDrill(date, moment().epochMs),
    }));
  return {
    moves,
    drills: { ...drills, dates: next },
    onKnowledge: moveOnFailure({
      isOn: () => reloading.local().movesOnFailure,
      moves,
      nowMs: () => clock.now(),
      log,
    }),
    close: () => {
      for (const stop of stops) stop();
    },
  };
}
