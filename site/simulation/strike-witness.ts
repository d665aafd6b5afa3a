/** What a fault does to a witness, which has a store instead of a daemon. */
import { assert } from '../../core/base/assert.ts';
import type { Host } from './engine/host.ts';
import type { Ring } from './engine/ring.ts';
import { createObject, type Store } from './engine/store.ts';
import { withMembers } from './plan-config.ts';
import type { Fault } from './plan.ts';

const nothing = (): void => undefined;

/** Strikes; returns what ends it. */
export function strikeWitness(ring: Ring, host: Host, store: Store, fault: Fault): () => void {
  switch (fault.kind) {
    case 'kill':
    case 'power-loss':
      host.downs += 1;
      return () => void (host.downs -= 1);
    case 'store':
      store.troubles.add(fault);
      return () => void store.troubles.delete(fault);
    case 'forget':
      store.text = null;
      return nothing;
    case 'restore': {
      const { text } = store;
      return () => void (store.text = text);
    }
    default:
      assert(fault.kind === 'members', `a witness can have the fault ${fault.kind}`);
      changeMembers(ring, host, store, fault.ring);
      return nothing;
  }
}

/** An operator only creates and deletes a witness. It learns of all other changes from the sites. */
function changeMembers(ring: Ring, host: Host, store: Store, names: readonly string[]): void {
  if (!names.includes(host.name)) host.downs += 1;
  else if (store.text === null) {
    const { members } = ring.options.config;
    host.config = withMembers(host.config, { members, hosts: [...ring.hosts.keys()] }, names);
    host.downs -= 1;
    createObject(store, host.member, host.config);
  }
}
