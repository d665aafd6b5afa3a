/** A start that the journal forbids succeeds once, if an operator has accepted these very members (R18). */
import { expect, test } from 'vitest';
import { acceptMembers, listsAtStart } from '../../../../core/daemon/journal/accepted-members.ts';
import { listsAfter } from '../../../../core/ring/member/member-list.ts';
import type { LogEvent } from '../../../../core/ring/member/ports.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

const { members: all } = ringConfig(5, 0, []);
const [before, now, others] = [all.slice(0, 3), all.slice(2, 5), all.slice(1, 4)];

test('what was accepted counts for one start and for no other list', async () => {
  const { path: stateDir } = await folderForThisTest('accepted');
  const events: LogEvent[] = [];
  const log = { write: (event: LogEvent) => void events.push(event) };
  const start = (members: typeof now) =>
    listsAtStart(listsAfter(null, before), { stateDir, members }, log);
  const refused = { ok: false, error: { code: 'members-too-different' } };

  expect(await start(now)).toMatchObject(refused);
  expect(await acceptMembers(stateDir, now, 'the old site burnt down')).toMatchObject({ ok: true });
  expect(await start(others.slice(1))).toMatchObject(refused);
  expect(await start(now)).toMatchObject({ value: { present: now, isChanging: false } });
  expect(events).toMatchObject([
    { event: 'members-accepted', message: expect.stringContaining('the old site burnt down') },
  ]);
  expect(await start(now)).toMatchObject(refused);
});
