/** What a member shows of itself in each message: whom it counts on, and which of its runs this is. */
import { crc32 } from '../../base/address.ts';
import type { SenderInfo } from '../wire/message.ts';

/** Two hosts that start with copies of one journal have the same `start`, and differ in `run`. */
export const runInfo = (begun: {
  readonly lastStart: number;
  readonly bootId: string | null;
  readonly epochMs: number;
}): Pick<SenderInfo, 'start' | 'run'> => ({
  start: begun.lastStart + 1,
  run: crc32(new TextEncoder().encode(`${begun.bootId ?? ''} ${String(begun.epochMs)}`)),
});
