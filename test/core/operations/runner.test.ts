import { describe, expect, test } from 'vitest';
import { err, ok, problem, warning } from '../../../core/base/problem.ts';
import { concurrently } from '../../../core/operations/plan.ts';
import { runOperation } from '../../../core/operations/runner.ts';

const failure = problem('apply-failed', 'no');
const step = (action, more = {}) => ({
  what: action,
  member: null,
  action,
  undo: `undo ${action}`,
  ...more,
});

/** `plans`: the steps of each round. `results`: what an action returns, or a function that does. */
async function run(plans, { results = {}, ports = {}, options = {}, ...more } = {}) {
  const [log, records] = [[], []];
  const controller = new AbortController();
  const lock = { renew: async () => [], release: async () => void log.push('release') };
  const outcome = await runOperation(
    {
      name: 'test',
      survey: async () => ok(plans.shift() ?? []),
      plan: (steps) => ({ steps, problems: [] }),
      perform: async (action, signal) => {
        log.push(signal.aborted ? `${action} (aborted)` : action);
        const result = results[action] ?? [];
        return typeof result === 'function' ? result(controller) : result;
      },
      ...more,
    },
    {
      signal: controller.signal,
      lock: async () => (log.push('lock'), ok(lock)),
      record: async ({ state, changes }) => (records.push([state, ...changes].join(' ')), []),
      ...ports,
    },
    options,
  );
  return { ...outcome, log, records, codes: outcome.problems.map(({ code }) => code) };
}

describe('the runner', () => {
  test('performs the steps under the lock, and records the run', async () => {
    expect(await run([[step('a'), step('b')]])).toMatchObject({
      state: 'done',
      log: ['lock', 'a', 'b', 'release'],
      records: ['begun a b', 'done a b'],
    });
  });

  test.each([
    ['a dry run', { options: { isDryRun: true } }, 'previewed', []],
    ['a failed survey', { survey: async () => err([failure]) }, 'refused', ['lock', 'release']],
    [
      'a plan with an error',
      { plan: (steps) => ({ steps, problems: [failure] }) },
      'refused',
      ['lock', 'release'],
    ],
    ['a lock that another run has', { ports: { lock: async () => err([failure]) } }, 'refused', []],
  ])('changes and records nothing after %s', async (_, setup, state, log) => {
    expect(await run([[step('a')]], setup)).toMatchObject({ state, log, records: [] });
  });

  test.each([
    ['an error', [failure]],
    ['an exception', () => Promise.reject(new Error('no'))],
  ])('undoes the failed step and the earlier ones after %s', async (_, b) => {
    expect(await run([[step('a'), step('b'), step('c')]], { results: { b } })).toMatchObject({
      state: 'failed',
      log: ['lock', 'a', 'b', 'undo b', 'undo a', 'release'],
      records: ['begun a b c', 'failed'],
    });
  });

  test('continues after a warning', async () => {
    const results = { a: [warning('apply-waits', 'later')] };
    expect(await run([[step('a'), step('b')]], { results })).toMatchObject({
      state: 'done',
      codes: ['apply-waits'],
    });
  });

  test('keeps what was done before a step that commits', async () => {
    const steps = [step('a'), step('b', { commits: true }), step('c')];
    expect(await run([steps], { results: { c: [failure] } })).toMatchObject({
      log: ['lock', 'a', 'b', 'c', 'undo c', 'undo b', 'release'],
      records: ['begun a b c', 'failed a'],
    });
  });

  test('ends the rollback at a step that cannot be undone', async () => {
    const results = { c: [failure], 'undo b': [failure] };
    expect(await run([[step('a'), step('b'), step('c')]], { results })).toMatchObject({
      codes: ['apply-failed', 'rollback-failed'],
      records: ['begun a b c', 'failed a b'],
    });
  });

  test('performs all concurrent steps, even if one of them fails', async () => {
    const steps = [...concurrently([step('a'), step('b')]), step('c')];
    const { log } = await run([steps], { results: { a: [failure] } });
    expect(log).toEqual(['lock', 'a', 'b', 'undo a', 'undo b', 'release']);
  });

  test('rolls back after Ctrl-C, with a signal that is not aborted', async () => {
    const results = { a: (controller) => (controller.abort(), []) };
    expect(await run([[step('a'), step('b')]], { results })).toMatchObject({
      state: 'interrupted',
      codes: ['change-interrupted'],
      log: ['lock', 'a', 'undo a', 'release'],
    });
  });

  test('stops when another run has taken the lock', async () => {
    const answers = [[], [problem('apply-busy', 'taken')]];
    const lock = async () =>
      ok({ renew: async () => answers.shift(), release: async () => undefined });
    const steps = [step('a', { undo: undefined }), step('b')];
    expect(await run([steps], { ports: { lock } })).toMatchObject({ state: 'failed', log: ['a'] });
  });

  test('surveys again after a step that ends its round', async () => {
    const { log } = await run([[step('a', { endsRound: true }), step('outdated')], [step('b')]]);
    expect(log).toEqual(['lock', 'a', 'b', 'release']);
  });

  test('fails if the same steps are planned twice', async () => {
    const same = [step('a', { undo: undefined })];
    expect(await run([same, same], { converges: true })).toMatchObject({
      state: 'failed',
      codes: ['apply-failed'],
    });
  });

  test('records a failure that only the verification finds', async () => {
    const steps = [step('a', { undo: undefined })];
    expect(await run([steps], { verify: async () => [failure] })).toMatchObject({
      state: 'failed',
      records: ['begun a', 'failed a'],
    });
  });
});
