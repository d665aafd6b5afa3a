/** Gives the moves of a daemon their files and timers, and adds the calendar of drills. */
import { defer } from '../../host/defer.ts';
import type { Moment } from '../../ring/member/model.ts';
import type { ApiWorld } from '../http/world.ts';
import type { Reloading } from '../reload/reload.ts';
import { nextDrill, watchCalendar } from './drill-calendar.ts';
import { listFile } from './saved-under-way.ts';
import { startMoves, type MoveOptions, type StartedMoves } from './start-moves.ts';

export interface DaemonMoveOptions extends Omit<MoveOptions, 'files' | 'defer' | 'local'> {
  readonly stateDir: string;
  readonly reloading: Pick<Reloading, 'local'>;
  /** Passes saved moves and drills on to the other nodes of a Pacemaker site. */
  readonly share: (() => Promise<void>) | undefined;
}

export interface DaemonMoves extends StartedMoves {
  readonly drills: ApiWorld['drills'];
  readonly close: () => void;
}

export async function daemonMoves(options: DaemonMoveOptions): Promise<DaemonMoves> {
  const {
    stateDir,
    share,
    clock,
    reloading: { local },
  } = options;
  const files = {
    // The service may be down during a move, so the move does not wait for the cluster.
    moves: listFile(stateDir, 'moves', () => void share?.()),
    drills: listFile(stateDir, 'drills', () => share?.()),
  };
  const started = await startMoves({ ...options, files, defer, local });
  const { drills } = started;
  const moment = (): Moment => ({ now: clock.now(), epochMs: clock.epochMs() });
  return {
    ...started,
    drills: {
      ...drills,
      dates: () =>
        local().drills.map((date) => ({
          ticket: date.ticket,
          nextEpochMs: nextDrill(date, clock.epochMs()),
        })),
    },
    close: watchCalendar({ ...options, dates: () => local().drills, moment, drills }),
  };
}
