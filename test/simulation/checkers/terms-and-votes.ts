/**
 * What leaves a member binds it: terms never go back (R11), one vote a term, to follow
 * a leader being one (R4), no term out of the blue (R11), heartbeats only in the own name, nobody
 * but a site helped into office, nobody refused whom one has just helped (R16), and no vote request
 * without its reason.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { CheckerKind } from './checker.ts';
import { createForgottenVotes, type Vote } from './forgotten-votes.ts';

/** Messages that bind their sender; the others only tell, perhaps what no disk has taken yet. */
const BINDING: ReadonlySet<string> = new Set([
  'req-vote',
  'vote-for',
  'heartbeat',
  'ack',
  'update',
]);

const BOOTS: ReadonlySet<string> = new Set(['reboot', 'power-loss', 'restore', 'shutdown']);

/** A quarter of the 32-bit space; no run comes near it by counting. */
const WILD_JUMP = 2 ** 30;

export const termsAndVotes: CheckerKind = {
  name: 'terms-and-votes',
  create: (scene) => {
    const { plan, nowMs, hosts, report } = scene;
    const sites = new Set(hosts.filter(({ isSite }) => isSite).map(({ memberId }) => memberId));
    const terms = new Map<string, number>();
    /** The last term of a member, if it has stood for election in it, and has neither held the ticket nor followed. */
    const unled = new Map<string, number>();
    const votes = new Map<string, Vote>();
    /** Votes of before a loss of memory: what is left of a damaged journal may still have them. */
    const earlier = new Map<string, Vote>();
    const revoked = new Set<string>();
    const forgotten = createForgottenVotes(scene);
    const nameOf = (id: number): string =>
      hosts.find(({ memberId }) => memberId === id)?.name ?? String(id);
    const manual = new Set(plan.tickets.filter(({ mode }) => mode === 'manual').map((t) => t.name));
    const noteVote = (host: string, message: RingMessage, candidate: number): void => {
      const { command, ticket, term, from } = message;
      // The answer to a late candidate: this vote for itself was given before, and perhaps never left.
      if (command === 'vote-for' && candidate === from) return;
      const key = `${host} ${ticket} ${String(term)}`;
      const before = votes.get(key);
      const isRepeated = earlier.get(key)?.candidate === candidate;
      if (before !== undefined && before.candidate !== candidate && !isRepeated)
        report(
          `${host} votes twice in term ${String(term)} of ${ticket}: now for ${nameOf(candidate)}, ` +
            `at ${(before.atMs / 1000).toFixed(3)} for ${nameOf(before.candidate)}`,
        );
      votes.set(key, { candidate, atMs: nowMs() });
      forgotten.judge(key, candidate);
    };
    /** Who followed a leader of a term has given its vote in it; the other way round it may follow. */
    const noteAck = (host: string, { ticket, term }: RingMessage, leader: number): void => {
      const key = `${host} ${ticket} ${String(term)}`;
      if (!votes.has(key)) votes.set(key, { candidate: leader, atMs: nowMs() });
    };
    const noteTerm = (host: string, { ticket, term, command }: RingMessage): void => {
      const key = `${host} ${ticket}`;
      const before = terms.get(key) ?? 0;
      // A member that only asked for votes in the next term withdraws that, and follows its holder again.
      const isWithdrawn = term === before - 1 && unled.get(key) === before;
      if (command === 'req-vote' && term > before) unled.set(key, term);
      else if ((command === 'ack' || command === 'update') && term >= before) unled.delete(key);
      // An ack waits for the disk, and the process may have stood still meanwhile.
      if (term < before && !(command === 'ack' && (isAnyPaused || isWithdrawn)))
        report(
          `${host} goes back from term ${String(before)} to ${String(term)} of ${ticket} with ${command}`,
        );
      if (term - before > WILD_JUMP)
        report(`${host} jumps from term ${String(before)} to ${String(term)} of ${ticket}`);
      terms.set(key, Math.max(term, before));
    };
    /** What is wrong with the message by itself. */
    const judgeForm = (host: string, { command, leader, from, reason }: RingMessage): void => {
      if (BINDING.has(command) && leader !== null && !sites.has(leader))
        report(`${host} sends ${command} for a member that is no site`);
      if ((command === 'heartbeat' || command === 'update') && leader !== from)
        report(`${host} sends ${command} in another's name`);
      if (command === 'req-vote' && reason === 'none')
        report(`${host} asks for votes without a reason`);
    };
    /** Until others have confirmed its journal, a host that was booted anew follows nobody (R7). */
    const bootedAtMs = new Map<string, number>();
    const isAnyPaused = plan.items.some(({ kind }) => kind === 'pause' || kind === 'suspend');
    const isRingChanging = plan.items.some(({ kind }) => kind === 'members');
    /** R16: who helped a leader into office and knows of no other one does not refuse to follow it. */
    const judgeRefusal = (host: string, to: string, message: RingMessage): void => {
      const { ticket, term, result, leader } = message;
      // R18: members that have another list since may know too little of that leader's.
      if (result !== 'term-still-valid' || leader !== null || isRingChanging) return;
      // A late heartbeat of a holder whose ticket was revoked since deserves no ack.
      if (revoked.has(`${ticket} ${String(term)}`)) return;
      // It is refused for a later term, in which nobody has asked this member.
      if ((terms.get(`${to} ${ticket}`) ?? 0) > term) return;
      const vote = votes.get(`${host} ${ticket} ${String(term)}`);
      if (vote === undefined || vote.atMs < (bootedAtMs.get(host) ?? 0)) return;
      if (nameOf(vote.candidate) === to)
        report(
          `${host} refuses to follow ${to} in term ${String(term)} of ${ticket}, in which it voted for it ` +
            `at ${(vote.atMs / 1000).toFixed(3)}`,
        );
    };
    const judge = (host: string, to: string, message: RingMessage): void => {
      const { command, leader, from, request, ticket } = message;
      if (manual.has(ticket)) return;
      if (BINDING.has(command)) noteTerm(host, message);
      if (command === 'revoke') revoked.add(`${ticket} ${String(message.term)}`);
      judgeForm(host, message);
      // Who leads a term has voted for itself in it (R4, R16).
      if (command === 'req-vote' || command === 'heartbeat' || command === 'update')
        noteVote(host, message, from);
      if (command === 'vote-for' && leader !== null && request === 'req-vote')
        noteVote(host, message, leader);
      if (command === 'ack' && leader !== null && request !== 'revoke')
        noteAck(host, message, leader);
      if (command === 'rejected' && (request === 'heartbeat' || request === 'update'))
        judgeRefusal(host, to, message);
    };
    /** A won election is also in vain until a quorum has acknowledged it. */
    const noteHolder = (seen: Observation): void => {
      if (seen.kind !== 'logged') return;
      const { ticket, state, isHeldHere } = seen.event.fields;
      if (state === 'leader' && isHeldHere === true) unled.delete(`${seen.host} ${String(ticket)}`);
    };
    return {
      observe: (seen) => {
        if (seen.kind === 'fault' && BOOTS.has(seen.item.kind) && 'host' in seen.item)
          bootedAtMs.set(seen.item.host, nowMs());
        if (seen.kind === 'forgot') forgotten.keep(seen.host, votes);
        forgotten.observe(seen);
        noteHolder(seen);
        if (seen.kind === 'sent') judge(seen.host, seen.to, seen.message);
        if (seen.kind !== 'forgot') return;
        for (const key of [...terms.keys()]) if (key.startsWith(`${seen.host} `)) terms.delete(key);
        for (const [key, vote] of [...votes]) {
          if (!key.startsWith(`${seen.host} `)) continue;
          earlier.set(key, vote);
          votes.delete(key);
        }
      },
    };
  },
};
