/** Who answers for a host: the service, or a daemon that claims the place. */
import { afterEach, expect, test, vi } from 'vitest';
import { askToLeave } from '../../../../core/daemon/http/host-claim.ts';
import { takeTurns, type Turns } from '../../../../core/daemon/http/serve-without-daemon.ts';
import { listenLocally } from '../../../../core/daemon/http/listen.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { freezeTimers } from '../../../support/frozen-timers.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('host-turns');
let turns: Turns | null = null;
let isServing = false;
const log = { write: () => undefined };

const open = () => {
  isServing = true;
  const close = (): Promise<void> => {
    isServing = false;
    return Promise.resolve();
  };
  return Promise.resolve({ close });
};
const begin = async (): Promise<void> => {
  const taken = await takeTurns(folder.path, open, log);
  if (!taken.ok) throw new Error(taken.error.message);
  turns = taken.value;
};

afterEach(async () => {
  await turns?.end();
  turns = null;
});

test('a daemon has the place when it is told so, and gives it back by ending', async () => {
  await begin();
  expect(isServing).toBe(true);
  const claim = await askToLeave(folder.path);
  expect(isServing).toBe(false);
  const second = await askToLeave(folder.path);
  claim.release();
  await askToLeave(folder.path).then(({ release }) => {
    expect(isServing).toBe(false);
    release();
  });
  second.release();
  await waitUntil('the service to answer again', () => isServing);
});

test('a daemon that was there first is left alone until it has gone', async () => {
  const daemon = await listenLocally(folder.path, (_, response) => response.end());
  if (!daemon.ok) throw new Error(daemon.error.message);
  await begin();
  expect(isServing).toBe(false);
  await daemon.value.close();
  await waitUntil('the service to answer', () => isServing);
});

test('without a service, a daemon does not wait for a timeout', async () => {
  freezeTimers();
  (await askToLeave(folder.path)).release();
  expect(vi.getTimerCount()).toBe(0);
});

test('a second service is refused', async () => {
  await begin();
  const second = await takeTurns(folder.path, open, log);
  expect(second).toMatchObject({ ok: false, error: { code: 'host-service' } });
  expect(isServing).toBe(true);
});
