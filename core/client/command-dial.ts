/** Connects commands to a member, as `tcpDial` does, and notices if that is a stopped process of this host. */
import type { Dial } from './dial.ts';
import { unlessStopped } from './stopped-daemon.ts';
import { tcpDial } from './tcp-dial.ts';
import type { OwnRing } from './here/own-ring.ts';

/** The daemon of this host's member is reached where it listens: its address in booth.conf may not work from inside. */
export const commandDial =
  ({ key, self, daemonAt }: Pick<OwnRing, 'key' | 'self' | 'daemonAt'>): Dial =>
  (member, request) => {
    const isOwn = self.ok && self.value.id === member.id;
    const to = isOwn && daemonAt !== null ? { ...member, address: daemonAt } : member;
    const { next, close } = tcpDial(key)(to, request);
    // The daemon delays this answer on purpose, and the search for a stopped process is costly.
    if (request.command === 'keeper') return { next, close };
    return {
      next: (silenceMs) => unlessStopped(to, next(silenceMs), (found) => found),
      close,
    };
  };
