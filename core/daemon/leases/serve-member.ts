/** Serves the calls with which the main thread reaches the running member. `remote-member.ts` makes them. */
import { promisify } from 'node:util';
import type { MemberId } from '../../base/address.ts';
import type { ThreadLine } from '../../host/thread-line.ts';
import type { ConfiguredHandlers } from '../handler/configured-handlers.ts';
import { handlerResults } from '../handler/handler-watch.ts';
import type { RunningMember } from '../run-member.ts';
import type { WitnessView } from '../witness/site-witnesses.ts';
import type { MainCalls, MemberCalls, ThreadStart } from './calls.ts';
import { followChanges } from './member-changes.ts';

export interface ServedMember {
  readonly running: RunningMember;
  readonly handlers: ConfiguredHandlers;
  readonly witnesses: WitnessView;
}

export function serveMember(
  { line, version }: Pick<ThreadStart, 'version'> & { readonly line: ThreadLine },
  { running, handlers, witnesses }: ServedMember,
): void {
  const { member, probes } = running;
  const { tell } = line.remote<MainCalls>();
  const changesSince = followChanges(member);
  line.serve<MemberCalls>({
    changes: (note) => {
      if (note !== null) running.note(note);
      return changesSince(Atomics.load(version, 0));
    },
    ping: (id, nonce) => {
      const peer = member.peers.get(id);
      if (peer !== undefined) probes.ping(peer, nonce);
    },
    yieldTickets: running.yieldTickets,
    noteSuccessors: running.noteSuccessors,
    obstaclesTo: running.obstaclesTo,
    reload: (next) => new Promise((resolve) => running.reload(next, resolve)),
    prepareExit: promisify(running.prepareExit),
    followLocal: (local) => handlers.follow({ local }),
    handlerResults: (runs) => handlerResults(handlers.handlers, runs),
    witness: (witness) => {
      const known = witnesses.of(witness);
      return known && { ...known, seen: known.seen && followChanges(known.seen)(0) };
    },
    hearOfWitness: witnesses.hear,
  });
  probes.listen((peer, probe) => tell('takeProbe', peer.member.id, probe));
  // A failover of many tickets has thousands of changes in one turn.
  const changed = new Set<MemberId | null>();
  running.changes.listen((peer) => {
    if (changed.size === 0)
      setImmediate(() => {
        for (const id of changed) tell('noteChange', id);
        changed.clear();
      });
    changed.add(peer?.id ?? null);
  });
}
