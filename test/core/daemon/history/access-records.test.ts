/** The records for an audit, from the log event to the file and back. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { accessEvent } from '../../../../core/base/access-event.ts';
import { recordEvents } from '../../../../core/daemon/history/follow-log.ts';
import { readHistory } from '../../../../core/daemon/history/read-history.ts';
import {
  keepingAccessEvents,
  takeOverWaiting,
  waitingDrafts,
} from '../../../../core/daemon/history/waiting-events.ts';
import { nodeFiles } from '../../../../core/host/node-files.ts';
import { writtenRecord } from '../../../../core/ring/history/record.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

const requester = { credential: 'token abc of alice', address: '192.0.2.7' };
const nowhere = { write: () => undefined };

test('the events of geo host serve and of the daemon reach the history, in a form that older releases can show', async () => {
  const dir = await folderForThisTest('access');
  keepingAccessEvents(nowhere, dir.path, () => 1).write(
    accessEvent('key-sent', 'sent\nthe key', requester),
  );
  await expect.poll(() => waitingDrafts(dir.path)).toHaveLength(1);

  const history = recordEvents({ self: '10.0.0.1', epochMs: () => 2 });
  const listener = {
    onOpened: () => undefined,
    onDrafts: () => undefined,
    onKept: () => undefined,
  };
  history.open({
    files: nodeFiles,
    dir: dir.path,
    listener,
    onFinding: (found) => expect.fail(found.message),
  });
  takeOverWaiting(history, dir.path);
  await expect.poll(() => existsSync(join(dir.path, 'history.waiting'))).toBe(false);
  const log = history.recording(nowhere);
  log.write(
    accessEvent('config-pushed', 'already had booth.conf', requester, { isChanged: false }),
  );
  log.write(accessEvent('force-asked', 'asked to force a grant', requester, { ticket: 'db' }));
  await history.close();

  const { records, faults } = (await readHistory(nodeFiles, dir.path)).value;
  expect(faults).toEqual([]);
  expect(records).toMatchObject([
    {
      number: 1,
      event: 'access',
      timeEpochMs: 1,
      ticket: null,
      access: { action: 'key-sent', ...requester },
    },
    {
      event: 'access',
      ticket: 'db',
      isForced: true,
      access: { action: 'force-asked', ...requester },
    },
  ]);
  expect(records[0].why).not.toContain('\n');
  expect(records.map(writtenRecord)).toMatchObject(
    Array(2).fill({ event: 'gap', about: 'reloaded' }),
  );
});
