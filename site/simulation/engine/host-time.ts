/** Time as it passes on one machine: while that is suspended nothing happens there, and all of it is later by as much. */
import type { Due, TrueTime } from './events.ts';

export interface HostTime extends TrueTime {
  readonly suspend: () => void;
  readonly resume: () => void;
}

interface Planned {
  atMs: number;
  order: number;
  call: (() => void) | null;
  due: Due | null;
}

export function createHostTime(time: TrueTime): HostTime {
  const planned = new Set<Planned>();
  let suspendedAtMs: number | null = null;
  const plan = (one: Planned): void => {
    one.due = time.at(one.atMs, () => {
      planned.delete(one);
      one.call?.();
    });
  };
  const at = (atMs: number, call: () => void): Due => {
    const one: Planned = { atMs, order: 0, call, due: null };
    planned.add(one);
    if (suspendedAtMs === null) plan(one);
    return one;
  };
  return {
    ...time,
    at,
    after: (spanMs, call) => at(time.nowMs() + spanMs, call),
    cancel: (due) => {
      due.call = null;
    },
    suspend: () => {
      suspendedAtMs = time.nowMs();
      for (const { due } of planned) if (due !== null) time.cancel(due);
    },
    resume: () => {
      const spanMs = time.nowMs() - (suspendedAtMs ?? time.nowMs());
      suspendedAtMs = null;
      for (const one of planned) {
        one.atMs += spanMs;
        if (one.call === null) planned.delete(one);
        else plan(one);
      }
    },
  };
}
