/** The exception `lost-journal`: the three cases in which the ring cannot replace what a member has forgotten. */
import type { Observation } from '../../../site/simulation/observation.ts';
import { isStopChange, valuesIn } from '../../../site/simulation/plan.ts';
import type { CheckScene } from './checker.ts';
import type { ServiceRun } from './service-runs.ts';

export interface LostJournals {
  readonly observe: (seen: Observation) => void;
  /** Since `old` started, a member has forgotten a promise by another `expire`, or a change of the stops of `old`. */
  readonly isWaitForgotten: (old: ServiceRun) => boolean;
  /** No member that voted for the site of the run knew of any holder. */
  readonly isFirstGrant: (run: ServiceRun) => boolean;
}

export function createLostJournals({ plan, hosts, nowMs, valuesOf }: CheckScene): LostJournals {
  const lostInRolloutAtMs = new Map<string, number>();
  const stopsChangedAtMs = new Map<string, number>();
  const changeLostAtMs = new Map<string, number>();
  /** By ticket: the members that have known a holder since they last lost their journal. */
  const remembering = new Map(plan.tickets.map(({ name }) => [name, new Set<string>()]));
  /** By site and ticket: its latest election, and whether one of the voters knew a holder. */
  const elections = new Map<string, { readonly term: number; isHolderKnown: boolean }>();
  const onForgot = (host: string): void => {
    for (const { name } of plan.tickets) {
      remembering.get(name)?.delete(host);
      if (valuesIn(plan, name).length === 1) continue;
      const expires = new Set(hosts.map((one) => valuesOf(one.name, name).expireMs));
      if (expires.size > 1) lostInRolloutAtMs.set(name, nowMs());
    }
  };
  const onFault = ({ item, isOver }: Extract<Observation, { kind: 'fault' }>): void => {
    if (isStopChange(item)) stopsChangedAtMs.set(item.host, nowMs());
    if (item.kind !== 'restore' || !item.isBooted || !isOver) return;
    for (const [site, atMs] of stopsChangedAtMs)
      if (item.atMs <= atMs + ANNOUNCED_MS) changeLostAtMs.set(site, nowMs());
  };
  const onSent = ({ host, to, message }: Extract<Observation, { kind: 'sent' }>): void => {
    const { command, request, ticket, term } = message;
    if (command === 'heartbeat' || request === 'heartbeat') remembering.get(ticket)?.add(host);
    if (command !== 'req-vote' && command !== 'vote-for') return;
    const key = `${command === 'req-vote' ? host : to} ${ticket}`;
    if (command === 'req-vote' && elections.get(key)?.term !== term)
      elections.set(key, { term, isHolderKnown: false });
    const election = elections.get(key);
    if (election?.term === term && remembering.get(ticket)?.has(host) === true)
      election.isHolderKnown = true;
  };
  return {
    observe: (seen) => {
      if (seen.kind === 'sent') onSent(seen);
      else if (seen.kind === 'forgot') onForgot(seen.host);
      else if (seen.kind === 'fault') onFault(seen);
    },
    isWaitForgotten: ({ site, ticket, startedAtMs }) =>
      (lostInRolloutAtMs.get(ticket) ?? -Infinity) > startedAtMs ||
      (changeLostAtMs.get(site.name) ?? -Infinity) > startedAtMs,
    isFirstGrant: ({ site, ticket }) =>
      elections.get(`${site.name} ${ticket}`)?.isHolderKnown === false,
  };
}

/** A backup that is made this soon after a change does not contain it yet. */
const ANNOUNCED_MS = 5000;
