/** Lets root touch the files of another user with no more rights than that user has. */
import type { FileOwner } from './atomic-file.ts';

/** `work` must be synchronous, because the user changes for the whole process. */
export function asOwner<T>({ uid, gid }: FileOwner, work: () => T): T {
  if (process.geteuid?.() !== 0) return work();
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    return work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}
