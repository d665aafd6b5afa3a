/** What the two roles of the keeper have in common. */
import type { Resource } from './resource.ts';
import type { RingLink } from './ring-link.ts';

export interface Keeper {
  readonly resource: Resource;
  readonly ring: RingLink;
  /** Writes a line to the keeper's log, unless it is the same as the last one. */
  readonly say: (text: string) => void;
}

/** Looks once, and does what is due. `busy`: something is changing, so the next round follows soon. */
export type Round = () => Promise<'calm' | 'busy'>;
