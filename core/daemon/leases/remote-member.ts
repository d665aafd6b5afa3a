/** Gives the main thread access to the member in the lease thread. */
import { assert } from '../../base/assert.ts';
import { localTimeText } from '../../host/local-time.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import type { Member } from '../../ring/member/model.ts';
import type { MemberNote } from '../../ring/member/notes.ts';
import { changeNotices } from '../change-notices.ts';
import type { MemberAccess } from '../member-access.ts';
import type { DaemonSettings } from '../settings.ts';
import { newRandom } from '../../host/new-random.ts';
import { siteKeyOf } from '../site/own-key.ts';
import type { WitnessView } from '../witness/site-witnesses.ts';
import type { MainCalls, MemberCalls } from './calls.ts';
import { applyChanges, type SetupFunctions } from './member-changes.ts';
import type { LeaseThread } from './start-thread.ts';

export interface RemoteMember extends MemberAccess {
  readonly witnesses: WitnessView;
  readonly handlerResults: MemberCalls['handlerResults'];
  /** Call it with the new settings after a reload. */
  readonly follow: (settings: DaemonSettings) => void;
}

/** Call it once the member runs. */
export function remoteMember(thread: LeaseThread, settings: DaemonSettings): RemoteMember {
  const { tell, ask, askNow } = thread.line.remote<MemberCalls>();
  const functions = { ...siteKeyOf(settings), formatTime: localTimeText, random: newRandom() };
  const { member, note } = memberCopy(thread, functions);
  const changes = changeNotices();
  let onProbe: Parameters<MemberAccess['probes']['listen']>[0] = () => undefined;
  thread.line.serve<Pick<MainCalls, 'noteChange' | 'takeProbe'>>({
    noteChange: (id) => changes.note(id === null ? null : member.peers.get(id)?.member),
    takeProbe: (id, probe) => {
      const peer = member.peers.get(id);
      if (peer !== undefined) onProbe(peer, probe);
    },
  });
  return {
    member,
    note,
    changes,
    probes: {
      ping: (peer, nonce) => tell('ping', peer.member.id, nonce),
      listen: (listener) => void (onProbe = listener),
    },
    yieldTickets: (tickets) => {
      if (tickets.size + member.yielded.size > 0) tell('yieldTickets', tickets);
    },
    noteSuccessors: (tickets) => tell('noteSuccessors', tickets),
    obstaclesTo: (next) => askNow('obstaclesTo', next),
    reload: (next, done) => void ask('reload', next).then(done),
    prepareExit: (done) => void ask('prepareExit').then(done),
    witnesses: {
      of: (witness) => {
        const known = isWitness(witness) ? askNow('witness', witness) : null;
        return known && { ...known, seen: known.seen && applyChanges(null, known.seen, functions) };
      },
      hear: (told) => tell('hearOfWitness', told),
    },
    handlerResults: (runs) => askNow('handlerResults', runs),
    follow: ({ local }) => tell('followLocal', local),
  };
}

/**
 * A snapshot that is never out of date. The first read in each synchronous run of code fetches what has changed, so that code sees
 * what it would see if the member ran in this thread, including the effect of its own calls. While nobody reads it, it costs nothing.
 */
function memberCopy(
  { line, version }: LeaseThread,
  functions: SetupFunctions,
): Pick<MemberAccess, 'member' | 'note'> {
  const { askNow } = line.remote<MemberCalls>();
  let [knownVersion, isChecked] = [0, false];
  const fetch = (known: Member | null, note: MemberNote | null): Member => {
    const changes = askNow('changes', note);
    knownVersion = changes.version;
    return applyChanges(known, changes, functions);
  };
  const copy = fetch(null, null);
  const check = (): void => {
    isChecked = true;
    queueMicrotask(() => (isChecked = false));
    if (line.hasCallsUnderWay() || Atomics.load(version, 0) !== knownVersion) fetch(copy, null);
  };
  const member = new Proxy(copy, {
    get: (_, key): unknown => {
      if (!isChecked || line.hasCallsUnderWay()) check();
      return Reflect.get(copy, key);
    },
    set: () => {
      assert(false, 'only the lease thread changes the member');
    },
  });
  return { member, note: (note) => void fetch(copy, note) };
}
