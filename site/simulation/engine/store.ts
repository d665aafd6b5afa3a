/** The object store of a simulated witness. `store-port.ts` connects the sites to it. */
import type { RingConfig, RingMember } from '../../../core/ring/config/model.ts';
import { firstMemory, memoryText } from '../../../core/ring/witness/memory.ts';
import type { StoreTrouble } from '../plan.ts';

export interface Store {
  /** null: there is no object. */
  text: string | null;
  /** Counts the writes. */
  version: number;
  readonly troubles: Set<{ readonly trouble: StoreTrouble; readonly lateMs: number }>;
}

export const LOCATION = 'https://store.example/ring/witness';

export const newStore = (): Store => ({ text: null, version: 0, troubles: new Set() });

/** What `geo booth witness add` does. */
export function createObject(store: Store, member: RingMember, config: RingConfig): void {
  const place = { witness: member.address.text, location: LOCATION };
  store.text = memoryText(firstMemory(place, config.members));
}
