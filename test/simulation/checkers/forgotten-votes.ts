/**
 * R7: a member that lost its memory has given votes that others know of. Whoever told it of a term, while it
 * asked them all, may have had its vote in it: nobody else gets one there.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import type { CheckScene } from './checker.ts';
import { driftOf } from './drift.ts';

export interface Vote {
  readonly candidate: number;
  readonly atMs: number;
}

export interface ForgottenVotes {
  /** The host has lost its memory: what it had given until then, by host, ticket and term. */
  readonly keep: (host: string, votes: ReadonlyMap<string, Vote>) => void;
  readonly observe: (seen: Observation) => void;
  /** A vote is given now. */
  readonly judge: (key: string, candidate: number) => void;
}

/** With these an answer that came in was perhaps refused, or not looked at yet. */
const BLURRING: ReadonlySet<string> = new Set([
  'weather',
  'wall-step',
  'pause',
  'suspend',
  'slow-disk',
]);

export function createForgottenVotes(scene: CheckScene): ForgottenVotes {
  const { plan, nowMs, hosts, valuesOf, report } = scene;
  const isBlurred = plan.items.some(({ kind }) => BLURRING.has(kind));
  const drift = driftOf(plan);
  const forgotten = new Map<string, Vote>();
  /** By host, ticket and who answered: the term it told while the host asked everybody. */
  const toldTerms = new Map<string, number>();
  const startedAtMs = new Map<string, number>();
  const onAnswer = ({ host, from, message }: Extract<Observation, { kind: 'arrived' }>): void => {
    const { command, request, ticket, term } = message;
    const sinceMs = nowMs() - (startedAtMs.get(host) ?? -Infinity);
    const isAsking = sinceMs < valuesOf(host, ticket).expireMs * (1 - drift);
    if (command !== 'my-index' || request !== 'status' || !isAsking) return;
    const id = hosts.find(({ name }) => name === from)?.memberId;
    const key = `${host} ${ticket} ${String(id)}`;
    toldTerms.set(key, Math.max(toldTerms.get(key) ?? 0, term));
  };
  return {
    keep: (host, votes) => {
      for (const [key, vote] of votes)
        if (key.startsWith(`${host} `) && !isBlurred) forgotten.set(key, vote);
    },
    observe: (seen) => {
      if (seen.kind === 'arrived') onAnswer(seen);
      if (seen.kind !== 'process' || seen.what === 'stopped' || seen.what === 'continued') return;
      startedAtMs.set(seen.host, nowMs());
      for (const key of [...toldTerms.keys()])
        if (key.startsWith(`${seen.host} `)) toldTerms.delete(key);
    },
    judge: (key, candidate) => {
      const before = forgotten.get(key);
      if (before === undefined || before.candidate === candidate) return;
      const [host = '', ticket = '', term = ''] = key.split(' ');
      const told = toldTerms.get(`${host} ${ticket} ${String(before.candidate)}`) ?? 0;
      const nameOf = (id: number): string =>
        hosts.find(({ memberId }) => memberId === id)?.name ?? String(id);
      if (told >= Number(term))
        report(
          `${host} votes for ${nameOf(candidate)} in term ${term} of ${ticket}, in which ${nameOf(before.candidate)} had its vote, as that told it after its memory was lost`,
        );
    },
  };
}
