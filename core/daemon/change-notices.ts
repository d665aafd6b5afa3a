/** Notifies reports and moves when the state of a member may have changed, so that they need not poll. */
import type { RingMember } from '../ring/config/model.ts';
import type { MemberEffect } from '../ring/member/effect.ts';

/** `peer`: the member that has announced a change; null: this member. */
export interface ChangeNotices {
  readonly listen: (listener: (peer: RingMember | null) => void) => void;
  readonly note: (peer?: RingMember | null) => void;
}

export function changeNotices(): ChangeNotices {
  const listeners: Parameters<ChangeNotices['listen']>[0][] = [];
  return {
    listen: (listener) => void listeners.push(listener),
    note: (peer = null) => {
      for (const listener of listeners) listener(peer);
    },
  };
}

/** Every change that people care about is logged. Renewals are not. */
export const isNoteworthy = (effect: MemberEffect): boolean =>
  effect.kind === 'event' &&
  effect.event.level !== 'debug' &&
  !effect.event.event.endsWith('-refused');
