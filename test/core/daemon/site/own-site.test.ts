import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { after } from '../../../../core/base/instant.ts';
import type { DaemonSettings } from '../../../../core/daemon/settings.ts';
import { ownSite } from '../../../../core/daemon/site/own-site.ts';
import type { Sharing } from '../../../../core/daemon/site/share-with-nodes.ts';
import { takeNote, type MemberNote } from '../../../../core/ring/member/notes.ts';
import { key, openDesk } from '../../ring/member/desk.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

test('the end of the old key is shared with the other nodes before it is confirmed', async () => {
  const folder = await folderForThisTest('own-site');
  const { member, moment } = openDesk({});
  member.formerKey = { key, until: after(moment().now, 60_000) };
  for (const peer of member.peers.values()) peer.hasNewKey = true;
  const shared: unknown[] = [];
  const share = async (): Promise<void> => void shared.push(await setImmediate(member.formerKey));
  const settings = { stateDir: folder.path } as DaemonSettings;
  const note = (given: MemberNote) => takeNote(member, moment().now, given);
  await ownSite(settings, { member, note }, { share } as Sharing).endFormerKey();
  expect(shared).toEqual([null]);
});
