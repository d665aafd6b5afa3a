// Generated pairs of ring files, and mutants that show that the checks of a change can fail.
import { expect, test } from 'vitest';
import { playGenerated } from '../simulation/changes/apply-pairs.ts';
import { loadMutant } from '../simulation/changes/mutant.ts';

test.each(Array.from({ length: 8 }, (_, index) => index + 1))(
  'the pair of seed %d keeps the rules of a change',
  async (seed) => {
    expect((await playGenerated(seed)).found).toEqual([]);
  },
);

const rename = { edits: ['rename:data'] };
const ticket = { edits: ['rename the ticket:db'] };

test.each([
  {
    name: 'the definition is replaced while resources run',
    file: 'core/cluster/scheduler/active-resources.ts',
    from: 'asked.has(id) ? id : []',
    to: '[]',
    trial: rename,
    violation: 'runs without what it comes after',
  },
  {
    name: 'a volume is removed under its service',
    file: 'core/apply/site/change-site.ts',
    from: 'stopped.has(name) && STORAGE_AGENT.test(agent)',
    to: 'false',
    trial: { edits: ['remove:data'] },
    violation: 'loses its volume',
  },
  {
    name: 'the stop of a task that has died never ends',
    file: 'core/cluster/cib/edit/temporary-stop.ts',
    from: 'end = dateText(nowEpochS + TEMPORARY_STOP_S)',
    to: 'end = dateText(nowEpochS + 86_400)',
    trial: rename,
    fault: 'task',
    violation: 'stays down',
  },
  {
    name: 'a site does not check that the resources are still stopped',
    file: 'core/apply/site/next-write.ts',
    from: 'stopped: mustStop',
    to: 'stopped: []',
    trial: rename,
    fault: 'stalled task',
    violation: 'runs without what it comes after',
  },
  {
    name: 'a resource needs only its new ticket',
    file: 'core/apply/site/next-write.ts',
    from: 'withFormerTies(definition.next, task.formerTickets, isInScope)',
    to: 'definition.next',
    trial: ticket,
    fault: 'move',
    violation: 'runs twice',
  },
  {
    name: 'a renamed ticket forgets the record of copies',
    file: 'core/apply/ring/plan-tickets.ts',
    from: 'if (!recorded.includes(site))',
    to: 'if (false)',
    trial: { ...ticket, placement: 'behind' },
    fault: 'holder',
    violation: 'starts on old data',
  },
  {
    name: 'a new resource does not wait for the one that it may replace',
    file: 'core/apply/ring/transfers.ts',
    from: 'if (from !== one.ticket)',
    to: 'if (false)',
    trial: { edits: ['move under a new name:vip'], placement: 'away' },
    fault: 'move',
    violation: 'runs twice',
  },
])('it is noticed if $name', async ({ trial, fault, violation, ...mutant }) => {
  const { playTrial, trialOf, boundaries } = await loadMutant(
    'test/simulation/changes/apply-pairs.ts',
    mutant,
  );
  const base = { ...trialOf(trial.edits[0]), ...trial };
  const calm = await playTrial(base);
  const seen = [...calm.violations];
  const isCaught = () => seen.some((one) => one.startsWith(violation));
  for (const at of fault === undefined ? [] : boundaries(calm.points).toReversed())
    if (!isCaught())
      seen.push(...(await playTrial({ ...base, fault: { kind: fault, at } })).violations);
  expect(isCaught(), seen.join('\n')).toBe(true);
});
