/** The keeper at A, with the neighbour B and the distant sites C and D. */
import { newKeeperMemory } from '../../../../site/data/postgres/decide/memory.ts';
import { slotName, waitingForAll } from '../../../../site/data/postgres/decide/names.ts';
import { stepKeeper } from '../../../../site/data/postgres/decide/step.ts';
import { END, factsOf, senderOfB, walUntil } from './keeper-bench.ts';

const SITES = [...'BCD'];
const nameOf = (site: string) => `${slotName(site)}_2`;
export const dead = { isPresent: false, isNoteExpected: false, note: null, sender: null };

/** Returns a function that lets the keeper see those sites. Marks and settings take effect in the next step. */
export function nearbyKeeper(firstIntent: 'primary' | 'promote', setup = {}) {
  const behind = new Set();
  let open = [];
  let [nowMs, outcomes, names] = [0, [], waitingForAll(SITES.map(nameOf))];
  let last = { memory: { ...newKeeperMemory, isUnproven: false }, note: {} };
  const factsWith = (
    sites,
    { data, session, server, inspection, ring, floor, intent = firstIntent },
  ) => {
    const senders = SITES.filter((one) => sites[one]?.sender !== null).map((one) => ({
      ...senderOfB,
      pid: SITES.indexOf(one) + 2,
      name: nameOf(one),
      isAwaited: names.includes(nameOf(one)),
      ...sites[one]?.sender,
    }));
    const facts = factsOf(
      intent,
      {
        session: { names, senders, ...session },
        floor: { lsn: END - 800, ...floor },
        data,
        server,
        inspection,
        ring,
      },
      false,
      last.note.question,
    );
    const [model] = facts.ring.others;
    const others = SITES.map((address) => ({
      ...model,
      address,
      slot: slotName(address),
      isNeighbour: address === 'B',
      isBehind: behind.has(address),
      ...sites[address],
      note:
        sites[address]?.note === null
          ? null
          : { ...model.note, isNearby: true, wal: walUntil(END), ...sites[address]?.note },
    }));
    return {
      ...facts,
      ring: { ...facts.ring, others },
      setup: { ...facts.setup, maxLagBytes: 100, isNearby: true, ...setup },
    };
  };
  return (sites = {}, { seconds = 5, hasQuorum = true, isStoring = false, ...scene } = {}) => {
    let promotion;
    for (const endMs = nowMs + 1000 * seconds; nowMs < endMs && !promotion; nowMs += 100) {
      last = stepKeeper(last.memory, {
        nowMs,
        epochMs: nowMs,
        outcomes,
        ...factsWith(sites, scene),
      });
      // With `isStoring`, the ring has not answered yet.
      const isOpen = ({ wanted }) => isStoring && wanted?.site !== undefined;
      const actions = [...open, ...last.actions];
      open = actions.filter(isOpen);
      const ended = actions.filter((one) => !isOpen(one));
      outcomes = ended.map((action) => ({
        action,
        failure: action.wanted && !hasQuorum ? 'no quorum' : undefined,
      }));
      for (const { kind, wanted, waiting } of ended) {
        if (kind === 'wait-for') ({ names } = waiting);
        if (wanted?.site && hasQuorum)
          behind[wanted.kind === 'behind' ? 'add' : 'delete'](wanted.site);
      }
      promotion = last.actions.find(({ kind }) => kind === 'promote');
    }
    return {
      ...last,
      promotion,
      names,
      awaited: SITES.filter((one) => names.includes(nameOf(one))).join(''),
      behind: [...behind].join(''),
    };
  };
}

export const lagging = (bytes: number) => ({
  sender: { flushLsn: END - bytes, replayLsn: END - bytes },
});
