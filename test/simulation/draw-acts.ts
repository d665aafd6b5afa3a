/** Draws what operators ask for. */
import type { Random } from '../../core/base/random.ts';
import { chance, pick } from '../../site/simulation/engine/streams.ts';
import type { HostPlan, TicketPlan } from '../../site/simulation/plan.ts';

export interface ActScope {
  readonly tickets: readonly TicketPlan[];
  readonly hosts: readonly HostPlan[];
}

/** A grant at any site. */
export const drawGrant = (random: Random, scope: ActScope, ticket: string) =>
  ({
    kind: 'grant',
    host: pick(random, sitesOf(scope)),
    ticket,
    isForced: chance(random, 0.1),
    isWaitingForCommit: chance(random, 0.6),
  }) as const;

/** A grant, a revoke, a move or another value of `ready`, at any site. */
export function drawAct(random: Random, scope: ActScope) {
  const [host, to] = [pick(random, sitesOf(scope)), pick(random, sitesOf(scope))];
  const ticket = pick(random, scope.tickets).name;
  const act = random.next();
  if (act < 0.55) return drawGrant(random, scope, ticket);
  if (act < 0.75) return { kind: 'revoke', host, ticket } as const;
  if (act < 0.97) return { kind: 'revoke-and-grant', host, ticket, to } as const;
  return { kind: 'set-ready', host, ticket, value: pick(random, ['yes', 'no']) } as const;
}

export const sitesOf = ({ hosts }: Pick<ActScope, 'hosts'>): string[] =>
  hosts.filter(({ role }) => role === 'site').map(({ name }) => name);
