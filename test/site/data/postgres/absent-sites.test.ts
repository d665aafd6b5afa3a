import { expect, test } from 'vitest';
import { nestedPorts, runOperation } from '../../../../core/operations/runner.ts';
import { UnknownOutcome } from '../../../../site/data/postgres/operations/keepers.ts';
import { addPooler } from '../../../../site/data/postgres/operations/poolers.ts';
import { restartServers } from '../../../../site/data/postgres/operations/settings.ts';
import { PostgresFailure } from '../../../../site/data/postgres/server/failure.ts';

/** The command runs at B, and A holds the ticket. `replaced`: that keeper ends after it has written a note. */
async function runWith(operation, { silent = '', replaced = '', behind = '', holder = 'A' }) {
  const orders: string[] = [];
  let poolers = [];
  const keepers = {
    ticket: 'db',
    self: 'B',
    holder,
    sites: ['B', 'C', 'A'].map((site) => ({ site, isBehind: site === behind })),
    note: async (site) => {
      if (site === silent) throw new PostgresFailure('silent', 'keeper-silent');
      const role = site === 'A' ? 'primary' : 'standby';
      return { role, isStreaming: true, pendingRestart: [], poolers: { version: 1, poolers } };
    },
    order: async (site, task) => {
      if (site === replaced) throw new UnknownOutcome('no answer');
      if (task.kind === 'add-pooler') poolers = [task.pooler];
      orders.push(`${task.kind} ${site}`);
      return {};
    },
    isCurrent: async () => true,
    until: (isDone) => isDone(),
  };
  const { state, problems } = await runOperation(
    operation(async () => keepers),
    nestedPorts(new AbortController().signal),
  );
  return { state, orders, severities: problems.map(({ severity }) => severity) };
}

const addition = (open) =>
  addPooler(open, { host: 'pooler', port: 6432, user: 'admin', password: 'secret', databases: [] });

test('a pooler is added while a standby is down, with a warning', async () => {
  expect(await runWith(addition, { silent: 'C' })).toEqual({
    state: 'done',
    orders: ['check-pooler B', 'check-pooler A', 'add-pooler B'],
    severities: ['warning'],
  });
});

test.each(['A', 'B'])('no pooler is added without the keeper at %s', async (silent) => {
  expect(await runWith(addition, { silent })).toMatchObject({ state: 'refused', orders: [] });
});

test('without a holder, a pooler is added only if all sites answer', async () => {
  const outcome = await runWith(addition, { silent: 'C', holder: null });
  expect(outcome).toMatchObject({ state: 'refused', orders: [] });
});

test('a restart skips a site that is behind, and whose start is being retried', async () => {
  expect(await runWith(restartServers, { replaced: 'C', behind: 'C' })).toEqual({
    state: 'done',
    orders: ['check B', 'check A', 'restart B', 'restart A'],
    severities: ['warning'],
  });
});

test('a restart is refused if a current standby does not answer its check', async () => {
  expect(await runWith(restartServers, { replaced: 'C' })).toMatchObject({ state: 'refused' });
});
