// Mutants that show that the checks of geo apply can fail.
import { expect, test } from 'vitest';
import { loadMutant } from '../simulation/mutants/build-mutant.ts';

const rename = { edits: ['rename:data'] };
const ticket = { edits: ['rename the ticket:db'] };

test.each([
  {
    name: 'the definition is replaced while resources run',
    file: 'core/cluster/scheduler/active-resources.ts',
    find: 'asked.has(id) ? id : []',
    replace: '[]',
    trial: rename,
    violation: 'runs without what it comes after',
  },
  {
    name: 'a volume is removed under its service',
    file: 'core/apply/site/change-site.ts',
    find: 'stopped.has(name) && STORAGE_AGENT.test(agent)',
    replace: 'false',
    trial: { edits: ['remove:data'] },
    violation: 'loses its volume',
  },
  {
    name: 'the stop of a task that has died never ends',
    file: 'core/cluster/cib/edit/temporary-stop.ts',
    find: 'end = dateText(nowEpochS + TEMPORARY_STOP_S)',
    replace: 'end = dateText(nowEpochS + 86_400)',
    trial: rename,
    fault: 'task',
    violation: 'stays down',
  },
  {
    name: 'a site does not check that the resources are still stopped',
    file: 'core/apply/site/next-write.ts',
    find: 'stopped: mustStop',
    replace: 'stopped: []',
    trial: rename,
    fault: 'stalled task',
    violation: 'runs without what it comes after',
  },
  {
    name: 'a resource needs only its new ticket',
    file: 'core/apply/site/next-write.ts',
    find: 'withFormerTies(definition.next, task.formerTickets, isInScope)',
    replace: 'definition.next',
    trial: ticket,
    fault: 'move',
    violation: 'runs twice',
  },
  {
    name: 'a renamed ticket forgets the record of copies',
    file: 'core/apply/ring/plan-tickets.ts',
    find: 'if (!recorded.includes(site))',
    replace: 'if (false)',
    trial: { ...ticket, placement: 'behind' },
    fault: 'holder',
    violation: 'starts on old data',
  },
  {
    name: 'a new resource does not wait for the one that it may replace',
    file: 'core/apply/ring/transfers.ts',
    find: 'if (from !== one.ticket)',
    replace: 'if (false)',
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
