// The nodes of a Pacemaker site, from the answer of cibadmin to the stored history and back.
import { expect, test } from 'vitest';
import { recordEvents } from '../../../core/daemon/history/follow-log.ts';
import { readHistory } from '../../../core/daemon/history/read-history.ts';
import { nodeFiles } from '../../../core/host/node-files.ts';
import { historyEntries } from '../../../core/ring/history/entries.ts';
import { writtenRecord } from '../../../core/ring/history/record.ts';
import type { ToolExit } from '../../../site/pacemaker/crm-ticket-arguments.ts';
import { nodeEvents, type SeenNodes } from '../../../site/pacemaker/node-events.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

const UP = 'in_ccm="true" crmd="online"';
const DOWN = 'in_ccm="false" crmd="offline"';
const answer = (second: string): ToolExit => ({
  code: 0,
  stdout: `<xpath-query><node_state id="1" uname="one" ${UP}/><node_state id="2" uname="two" ${second}/></xpath-query>`,
  detail: '',
});
const noAnswer: ToolExit = { code: 102, stdout: '', detail: 'not connected' };

/** Runs one daemon after the other on the same history. Each gets its own answers. */
async function recordsAfter(...daemons: readonly (readonly ToolExit[])[]) {
  const dir = await folderForThisTest('nodes');
  const nothing = () => undefined;
  for (const answers of daemons) {
    const history = recordEvents({ self: '10.0.0.1', epochMs: () => 1 });
    const log = history.recording({ write: nothing });
    let seen: SeenNodes = new Map();
    for (const exit of answers) {
      const found = nodeEvents(seen, exit);
      ({ seen } = found);
      for (const event of found.events) log.write(event);
    }
    await new Promise((onOpened) => {
      const listener = { onOpened, onDrafts: nothing, onKept: nothing };
      history.open({
        files: nodeFiles,
        dir: dir.path,
        listener,
        onFinding: (one) => expect.fail(one.message),
      });
    });
    await history.close();
  }
  const { records, faults } = (await readHistory(nodeFiles, dir.path)).value;
  expect(faults).toEqual([]);
  return records;
}

const lost = { event: 'node-lost', node: { name: 'two', isOnline: false } };
const back = { event: 'node-back', node: { name: 'two', isOnline: true } };

test.each([
  ['Pacemaker 2.1.5', UP, DOWN],
  ['Pacemaker 3', 'in_ccm="1800000000" crmd="1800000001"', 'in_ccm="0" crmd="0"'],
])('a node that leaves and returns is recorded once each with %s', async (_, up, down) => {
  const records = await recordsAfter([up, down, down, up, up].map(answer));
  expect(records).toMatchObject([lost, back]);
  expect(historyEntries(records).map(({ isTrouble }) => isTrouble)).toEqual([true, false]);
});

test('a daemon records what happened before its start, but not what the history has already', async () => {
  const daemons = [UP, DOWN, DOWN, UP, UP].map((state) => [answer(state)]);
  expect(await recordsAfter(...daemons)).toMatchObject([lost, back]);
});

test('a cluster that does not answer says nothing of its nodes', async () => {
  expect(await recordsAfter([answer(UP), noAnswer, answer(UP)])).toEqual([]);
});

test('the record is stored under a name that older releases show', async () => {
  const records = await recordsAfter([answer(DOWN)]);
  expect(records.map(writtenRecord)).toMatchObject([{ event: 'gap', about: 'reloaded' }]);
});
