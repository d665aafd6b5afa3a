/** Members are replaced or removed while those that know most of a ticket are dead (R26). */
import { expect, test } from 'vitest';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { HostPlan, PlanItem } from '../../../site/simulation/plan.ts';
import { assertions } from '../../simulation/checkers/assertions.ts';
import { violationLine, type CheckerKind } from '../../simulation/checkers/checker.ts';
import { mutualExclusion } from '../../simulation/checkers/mutual-exclusion.ts';
import { createClients } from '../../simulation/clients.ts';
import { explore } from '../../simulation/explore/explore.ts';
import { violationText } from '../../simulation/explore/report.ts';
import { replacementSearches } from '../../simulation/mutants/replacements.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { grant, host, planOf, revoke } from '../../simulation/scenarios/plan-of.ts';
import { hostOf } from '../../../site/simulation/strike.ts';

/** What only A and the third voter learn while B is down. */
type News = 'mark' | 'revoke' | 'nothing';
const [B_DOWN_S, NEWS_S, LOSS_S, B_BACK_S, END_S] = [60, 65, 80, 90, 260];

interface Story {
  /** The members at first. V and W are witnesses, C and D arbitrators, and the others sites. */
  readonly ring: string;
  readonly items: readonly PlanItem[];
  /** The operator confirms at B that these are gone. */
  readonly gone: string;
}

const change = (names: string, ring: string, atS: number): PlanItem[] =>
  [...names].map((name) => ({
    atMs: atS * 1000,
    kind: 'members',
    host: name,
    ring: [...ring],
    isReload: true,
    forMs: 200,
  }));
const off = (name: string, fromS: number, untilS: number): PlanItem => ({
  atMs: fromS * 1000,
  kind: 'power-loss',
  host: name,
  draw: 0,
  forMs: (untilS - fromS) * 1000,
});
const lost = (names: string): PlanItem[] => change(names, '', LOSS_S);
const rebuilt = (name: string, untilS: number): PlanItem => ({
  atMs: LOSS_S * 1000,
  kind: 'forget',
  host: name,
  forMs: (untilS - LOSS_S) * 1000,
});

const replacing = (old: string, added: string): Story => ({
  ring: `AB${old}`,
  gone: old,
  items: [...lost(`A${old}`), ...change(`${added}B`, `AB${added}`, 100)],
});

const stories = {
  'the arbitrator is replaced': replacing('C', 'D'),
  'the arbitrator becomes a witness': replacing('C', 'W'),
  'the witness becomes an arbitrator': replacing('W', 'C'),
  'the witness is replaced': replacing('V', 'W'),
  'the holder is replaced': {
    ring: 'ABC',
    gone: 'AC',
    items: [...lost('A'), rebuilt('C', 95), ...change('EBC', 'BCE', 100)],
  },
  'the arbitrator is removed and another one added': {
    ring: 'ABC',
    gone: 'C',
    items: [...lost('AC'), ...change('B', 'AB', 100), ...change('DB', 'ABD', 140)],
  },
  'both other members are removed': {
    ring: 'ABC',
    gone: 'AC',
    items: [...lost('AC'), ...change('B', 'BC', 100), ...change('B', 'B', 140)],
  },
  'the holder is removed and the arbitrator rebuilt': {
    ring: 'ABC',
    gone: '',
    items: [...lost('A'), rebuilt('C', 95), ...change('BC', 'BC', 100)],
  },
  'the holder is removed and the arbitrator rebuilt with the new list': {
    ring: 'ABC',
    gone: '',
    items: [...lost('A'), rebuilt('C', 101), ...change('BC', 'BC', 100)],
  },
  'the holder is rebuilt and the arbitrator replaced': {
    ring: 'ABC',
    gone: 'C',
    items: [...lost('C'), rebuilt('A', 150), ...change('DBA', 'ABD', 100)],
  },
  'the former arbitrator returns with its old journal': {
    ring: 'ABC',
    gone: 'AW',
    items: [
      ...change('WAB', 'ABW', 10),
      off('C', 45, 95),
      ...lost('AW'),
      ...change('B', 'ABC', 100),
    ],
  },
} satisfies Record<string, Story>;

function hostsOf({ ring, items }: Story): HostPlan[] {
  const changes = items.flatMap((item) => (item.kind === 'members' ? item : []));
  const names = [...new Set([...ring, ...changes.map((item) => item.host)])];
  const all = names.sort().map((name) => ({
    ...host(name, 'CDVW'.includes(name) ? 'arbitrator' : 'site'),
    isWitness: 'VW'.includes(name),
    isAbsent: !ring.includes(name),
    ring: ring.includes(name)
      ? [...ring]
      : (changes.find((item) => item.host === name)?.ring ?? []),
  }));
  return [
    ...all.filter(({ role }) => role === 'site'),
    ...all.filter(({ role }) => role !== 'site'),
  ];
}

/** The sites that have started the service, in order. */
async function play(
  story: Story,
  news: News,
  first: readonly PlanItem[] = [grant('A')],
): Promise<string> {
  let starts = '';
  let changes = 0;
  const operator = (ring: Ring): CheckerKind => ({
    name: 'operator',
    create: ({ after }) => {
      const clients = createClients(ring, () => undefined);
      const about = (name: string) => ({ from: hostOf(ring, name).member.id, ticket: 'db' });
      const addressOf = (name: string) => hostOf(ring, name).member.address.text;
      const wanted = { kind: 'behind', site: addressOf('B') } as const;
      if (news === 'mark')
        after(NEWS_S * 1000, () =>
          clients.send('A', { ...about('A'), command: 'change-copy', wanted, token: null }),
        );
      for (const atS of [105, 145])
        for (const name of story.gone)
          after(atS * 1000, () =>
            clients.send('B', {
              ...about('B'),
              command: 'confirm-member',
              address: addressOf(name),
              reason: 'gone',
            }),
          );
      return {
        observe: (seen) => {
          if (seen.kind === 'resource' && seen.state === 'running') starts += seen.host;
          if (seen.kind === 'logged' && seen.host === 'B' && seen.event.event === 'members-changed')
            changes += 1;
        },
      };
    },
  });
  const plan = planOf({
    hosts: hostsOf(story),
    ticket: { expireMs: 10_000, renewalMs: 5000, timeoutMs: 1000 },
    items: [
      ...first,
      off('B', B_DOWN_S, B_BACK_S),
      ...(news === 'revoke' ? [revoke('A', NEWS_S * 1000)] : []),
      ...story.items,
    ],
    faultsUntilMs: END_S * 1000,
  });
  const { violations } = await runPlan(
    { ...plan, endsAtMs: plan.faultsUntilMs + 2000 },
    { checkers: [mutualExclusion, assertions], actors: [operator] },
  );
  expect(violations.map(violationLine)).toEqual([]);
  expect(changes, 'changes that have ended at B').toBe(
    story.items.filter((item) => item.kind === 'members' && item.host === 'B').length,
  );
  return starts;
}

test.each(Object.entries(stories))(
  'R26: a site that has missed a mark or a revoke stays down if %s',
  async (_, story) => {
    expect([await play(story, 'mark'), await play(story, 'revoke')]).toEqual(['A', 'A']);
  },
);

const replaced = stories['the arbitrator is replaced'];
const grantAtB = (isForced: boolean): PlanItem =>
  ({ ...grant('B', 170_000), isForced }) as PlanItem;

test('R26: only a forced grant overrides the doubt', async () => {
  for (const story of [replaced, stories['both other members are removed']]) {
    expect(await play(story, 'mark', [grant('A'), grantAtB(false)])).toBe('A');
    expect(await play(story, 'mark', [grant('A'), grantAtB(true)])).toBe('AB');
  }
});

test('R26: a ticket that was never granted needs no force', async () => {
  expect(await play(replaced, 'nothing', [grantAtB(false)])).toBe('B');
});

test.each(['D', 'W'])(
  'R26: the service returns with the last holder, beside the new member %s',
  async (added) => {
    const items = [...lost('C'), off('A', LOSS_S, 150), ...change(`${added}BA`, `AB${added}`, 100)];
    expect(await play({ ring: 'ABC', gone: 'C', items }, 'mark')).toBe('AA');
  },
);

test.each(['D', 'W'])(
  'R26: the new member %s is enough once it has heard the holder',
  async (added) => {
    const items = [
      ...change(added, `AB${added}`, 45),
      ...change('A', `AB${added}`, 62),
      ...lost('AC'),
      ...change('B', `AB${added}`, 100),
    ];
    expect(await play({ ring: 'ABC', gone: 'AC', items }, 'nothing')).toBe('AB');
    expect(await play({ ring: 'ABC', gone: 'AC', items }, 'mark')).toBe('A');
  },
);

test('R26: a ring of two sites that has lost one fails over with a new arbitrator', async () => {
  const items = [...change('A', '', B_DOWN_S), ...change('DB', 'ABD', 100)];
  expect(await play({ ring: 'AB', gone: '', items }, 'nothing')).toBe('AB');
});

test.each(replacementSearches)(
  'R26: no schedule of $script loses a write or a revoke',
  (search) => {
    expect(explore(search).violations.map(violationText).join('')).toBe('');
  },
  120_000,
);
