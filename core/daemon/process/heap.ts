/** Keeps the memory of a daemon close to what it really uses. */
import { setFlagsFromString } from 'node:v8';

/**
 * On a host with plenty of memory, V8 lets the heap grow to four times its live data before it collects. The reports of many
 * tickets, or a burst of messages, fill that with garbage.
 */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=30');
  // The young generation has only 1 MB, which one thread collects faster than it can wake others.
  setFlagsFromString('--no-parallel-scavenge');
}
