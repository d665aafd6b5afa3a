// The guard keeps to the time that the holder has declared; with real agents.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import type {
  AgentOperation,
  OperationOutcome,
} from '../../../core/cluster/transition/operation.ts';
import type { GuardStop } from '../../../site/embedded/contract.ts';
import { runGuardStops } from '../../../site/guard/stops.ts';
import { type AgentFolders, usualFolders } from '../../../core/host/agent-folders.ts';
import { agentRuns } from '../../../site/io/agent/agent-runs.ts';
import { endOrphans, recordsOf } from '../../../site/io/agent/operation-record.ts';
import { withoutKills } from './without-kills.ts';
import { folderForEachTest } from '../../support/test-folder.ts';

const folder = folderForEachTest('take-over');
let folders: AgentFolders;
const pathOf = (name: string): string => join(folder.path, name);
const ledger = (): readonly string[] =>
  readFileSync(pathOf('ledger'), 'utf8').split('\n').slice(0, -1);
const records = () => recordsOf(folder.path, pathOf('run'));

/** A `slow` call ignores TERM, and waits up to 30 s for the file `go`. A demote fails. */
const agent = (): string => `#!/bin/sh
[ "$1" = meta-data ] && exit 0
trap '' TERM
echo "begin $1" >> ${pathOf('ledger')}
if [ -n "$OCF_RESKEY_slow" ]; then
  for i in $(seq 600); do [ -e ${pathOf('go')} ] && break; sleep 0.05; done
fi
echo "end $1" >> ${pathOf('ledger')}
[ "$1" != demote ]
`;

beforeEach(() => {
  mkdirSync(pathOf('resource.d/test'), { recursive: true });
  writeFileSync(pathOf('resource.d/test/db'), agent(), { mode: 0o755 });
  writeFileSync(pathOf('ledger'), '');
  const { path } = folder;
  folders = {
    ...usualFolders,
    ocfRoot: path,
    runtime: path,
    shipped: path,
    path: '/usr/bin:/bin',
    graceMs: 60_000,
  };
});

const call = (action: AgentOperation['action'], timeoutMs = 60_000): AgentOperation => ({
  resource: 'db',
  agent: { class: 'ocf', provider: 'test', type: 'db' },
  action,
  intervalMs: 0,
  environment: {},
  parameters: {},
  timeoutMs,
});

/** Begins a slow operation as the daemon does. */
async function begin(action: AgentOperation['action']) {
  const runs = agentRuns(folder.path, folders, records());
  const slow = { ...call(action), environment: { OCF_RESKEY_slow: 'yes' } };
  const ended = new Promise<OperationOutcome>((done) => runs.start(1, slow, done)).finally(
    runs.close,
  );
  await vi.waitFor(() => expect(ledger()).toEqual([`begin ${action}`]), 10_000);
  return { ended, cancel: () => runs.cancel(1) };
}

const act = (stop: GuardStop, log: (message: string) => void = () => undefined) =>
  runGuardStops({
    ...withoutKills,
    ticket: 'T',
    stops: [[stop]],
    folders,
    records: records(),
    selfFence: null,
    sinceLeaseEndMs: () => 0,
    log,
  });

it('demotes before it stops, and a failed demote is no failure of the stop', async () => {
  const { report } = await act({ ...call('stop'), demote: call('demote') });
  expect(ledger()).toEqual(['begin demote', 'end demote', 'begin stop', 'end stop']);
  expect(report).toMatchObject({ stopped: ['db'], failed: [] });
});

it("lets the daemon's stop finish, even if a new daemon starts meanwhile", async () => {
  await begin('stop');
  const said: string[] = [];
  const acted = act(call('stop'), (message) => said.push(message));
  await vi.waitFor(() => expect(said).toEqual(['waiting for the running stop of db']), 10_000);
  await endOrphans(records(), { write: () => undefined });
  writeFileSync(pathOf('go'), '');
  await acted;
  expect(ledger()).toEqual(['begin stop', 'end stop', 'begin stop', 'end stop']);
});

it("kills the daemon's stop when its timeout has passed", async () => {
  await begin('stop');
  await act(call('stop', 2000));
  expect(ledger()).toEqual(['begin stop', 'begin stop', 'end stop']);
});

it('kills a promotion that ignores TERM, as the daemon does', async () => {
  await begin('promote');
  await act(call('stop'));
  expect(ledger()).toEqual(['begin promote', 'begin stop', 'end stop']);
  writeFileSync(pathOf('ledger'), '');
  const { ended, cancel } = await begin('promote');
  cancel();
  expect((await ended).status).toBe('cancelled');
  expect(ledger()).toEqual(['begin promote']);
});
