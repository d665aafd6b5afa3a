/** The timer of a daemon. It does not keep the process alive. */
import type { Defer } from '../ring/member/ports.ts';

export const defer: Defer = (afterMs, call) => {
  setTimeout(call, afterMs).unref();
};
