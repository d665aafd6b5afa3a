/**
 * R22: two of three members are lost, and an operator lets the last site run the service. Each seed draws the third vote, the
 * kind of cluster, the faults of the survivor, and how the others return. In the end the ring must fail over again.
 */
import { between, chance, pick, skewed, stream } from '../../../site/simulation/engine/streams.ts';
import { HOLDER, type HostPlan, type Plan, type PlanItem } from '../../../site/simulation/plan.ts';
import { assertions } from '../checkers/assertions.ts';
import type { CheckerKind } from '../checkers/checker.ts';
import { runPlan, type SeedOptions, type SeedResult } from '../run-seed.ts';

export const WORST_DAY_THEME = 'worst-day';

const endings = [
  'return',
  'rebuilt',
  'revoked',
  'split, keep survivor',
  'split, keep other',
  'split and crash',
] as const;
type Ending = (typeof endings)[number];

const AT = {
  loss: 30_000,
  return: 200_000,
  meeting: 300_000,
  choice: 340_000,
  ordinary: 420_000,
  end: 520_000,
};
const ticket = 'db';

function drawDay(seed: number) {
  const random = stream(seed, 'worst day');
  const ending = endings[seed % endings.length] ?? 'return';
  const isWitness = chance(random, 0.5);
  const pacemaker = chance(random, 0.3);
  const hosts = ['A', 'B', 'C'].map((name): HostPlan => ({
    name,
    role: name === 'C' ? 'arbitrator' : 'site',
    clockRate: 1,
    wallOffsetMs: between(random, -500, 500),
    uptimeMs: 1_000_000,
    stopMs: name === 'C' ? 0 : skewed(random, 10, 5000),
    ...(name === 'C'
      ? { isWitness }
      : pacemaker
        ? { pacemaker: '2.1.5' }
        : { mayBeKilled: chance(random, 0.5) }),
  }));
  const backMs = () => AT.return - AT.loss + between(random, 0, 30_000);
  const forcedAtMs = AT.loss + skewed(random, 1000, 60_000);
  const trouble = { atMs: 130_000, host: 'B', forMs: skewed(random, 100, 20_000) };
  const loss = ending === 'rebuilt' ? 'forget' : 'reboot';
  const items: PlanItem[] = [
    {
      atMs: 5000,
      kind: 'grant',
      host: pick(random, ['A', 'B']),
      ticket,
      isForced: false,
      isWaitingForCommit: true,
    },
    { atMs: AT.loss, kind: 'power-loss', host: 'A', draw: seed, forMs: backMs() },
    { atMs: AT.loss + 1, kind: loss, host: 'A', forMs: 1 },
    {
      atMs: AT.loss,
      host: 'C',
      forMs: backMs(),
      ...(isWitness ? { kind: 'kill', tornRate: 1 } : { kind: loss }),
    },
    alone(forcedAtMs),
    pick<PlanItem>(random, [
      { ...trouble, kind: 'reboot' },
      { ...trouble, kind: 'kill', tornRate: 1 },
      { ...trouble, kind: pacemaker ? 'other-node' : 'pause' },
    ]),
    {
      atMs: AT.return,
      forMs: 60_000,
      kind: 'weather',
      hosts: ['A', 'B'],
      latencyMs: 20,
      jitterMs: 200,
      lossRate: pick(random, [0, 0.1]),
      doubleRate: 0.1,
    },
    ...itemsOf(ending),
    { atMs: AT.ordinary + 1000, kind: 'power-loss', host: HOLDER, draw: seed, forMs: AT.end },
  ];
  const plan: Plan = {
    seed,
    faultKinds: [],
    recipes: [],
    hosts,
    tickets: [
      {
        name: ticket,
        mode: 'automatic',
        hasHandler: chance(random, 0.3),
        prerequisite: null,
        expireMs: 30_000,
        renewalMs: 5000,
        timeoutMs: 1000,
        retries: 3,
        acquireAfterMs: 0,
      },
    ],
    hasKey: true,
    latencyMs: 5,
    journalBytes: 1 << 20,
    faultsUntilMs: AT.end,
    endsAtMs: AT.end + 2000,
    items: items.toSorted((a, b) => a.atMs - b.atMs),
  };
  return { plan, ending, forcedAtMs };
}

const alone = (atMs: number): PlanItem => ({
  atMs,
  kind: 'grant',
  host: 'B',
  ticket,
  isForced: true,
  isWithoutQuorum: true,
  isWaitingForCommit: true,
});

function itemsOf(ending: Ending): PlanItem[] {
  const cut: PlanItem = {
    atMs: AT.return,
    forMs: AT.meeting - AT.return,
    kind: 'cut',
    from: ['B'],
    to: ['A', 'C'],
    isOneWay: false,
  };
  const revoke = (host: string, atMs = AT.choice): PlanItem => ({
    atMs,
    kind: 'revoke',
    host,
    ticket,
  });
  switch (ending) {
    case 'return':
    case 'rebuilt':
      return [];
    case 'revoked':
      return [
        revoke('B', AT.return - 10_000),
        {
          atMs: AT.choice,
          kind: 'grant',
          host: 'B',
          ticket,
          isForced: false,
          isWaitingForCommit: true,
        },
      ];
    case 'split, keep survivor':
      return [cut, revoke('A'), alone(AT.choice + 10_000)];
    case 'split, keep other':
      return [cut, revoke('B')];
    case 'split and crash':
      return [
        cut,
        { atMs: AT.meeting - 5000, kind: 'power-loss', host: 'A', draw: 0, forMs: 20_000 },
        alone(AT.choice + 10_000),
      ];
  }
}

export function playWorstDay(seed: number, options: SeedOptions = {}): Promise<SeedResult> {
  const { plan, ending, forcedAtMs } = drawDay(seed);
  const isSplit = ending.startsWith('split');
  const winner = ending === 'split, keep other' ? 'A' : 'B';
  const worstDay: CheckerKind = {
    name: 'worst-day',
    create: ({ hosts, nowMs, after, report }) => {
      const events = new Set<string>();
      let token = 0;
      const expectAt = (
        atMs: number,
        sites: string,
        logged: Readonly<Record<string, boolean>> = {},
      ): void =>
        after(atMs, () => {
          const running = hosts
            .filter((host) => host.resource(ticket) === 'running')
            .map(({ name }) => name)
            .join('');
          if (running !== sites)
            report(`${ending}: the service runs at "${running}" instead of "${sites}"`);
          for (const [event, isWanted] of Object.entries(logged))
            if (events.has(event) !== isWanted)
              report(`${ending}: ${event} should ${isWanted ? '' : 'not '}be logged by now`);
        });
      expectAt(forcedAtMs + 32_000, 'B');
      expectAt(AT.return - 20_000, 'B');
      expectAt(AT.choice - 1000, ending === 'revoked' ? '' : ending.includes('keep') ? 'AB' : 'B', {
        'rival-site': isSplit,
        'quorum-restored': !isSplit,
      });
      expectAt(AT.ordinary, winner, { 'quorum-restored': winner === 'B' });
      expectAt(AT.end - 1000, winner === 'A' ? 'B' : 'A');
      const onLogged = (event: string): void => {
        events.add(event);
        if (event === 'quorum-restored' && hosts[0]?.isServing() !== true)
          report(`${ending}: the ticket is an ordinary one before A has returned`);
      };
      const onResource = (host: string, isStart: boolean): void => {
        if (nowMs() < AT.return || nowMs() > AT.ordinary) return;
        if (isStart && host === 'A' && !(isSplit && nowMs() < AT.meeting))
          report(`${ending}: A starts the service although it can reach B`);
        if (!isStart && host === winner) report(`${ending}: ${host} stops the service`);
      };
      return {
        observe: (seen) => {
          if (seen.kind === 'logged') onLogged(seen.event.event);
          if (seen.kind === 'resource') onResource(seen.host, seen.state === 'running');
          if (seen.kind !== 'granting') return;
          if (nowMs() > AT.ordinary && seen.term <= token)
            report(`the token ${String(seen.term)} was used before`);
          token = Math.max(token, seen.term);
        },
      };
    },
  };
  return runPlan(plan, { ...options, checkers: [assertions, worstDay] });
}
