/** The copy of a member that the main thread reads. */
import { expect, test } from 'vitest';
import { applyChanges, followChanges } from '../../../core/daemon/leases/member-changes.ts';
import { ringDocument } from '../../../core/ring/report/ring-snapshot.ts';
import { configOfRoles } from '../../../site/simulation/ring-config.ts';
import { openRig } from './manual-ports.ts';

const config = configOfRoles(['site', 'site', 'arbitrator'], ['ticket = "a"', 'ticket = "b"']);

test('a copy shows what the member shows, and gets only the tickets that have changed', () => {
  const rig = openRig(config);
  const { member } = rig.running;
  const follow = followChanges(member);
  const copy = applyChanges(null, structuredClone(follow(1)), member.setup);
  const slot = copy.tickets.get('b');
  expect(follow(2).slots.size).toBe(0);

  const options = { isImmediate: true, isWaiting: true, isWaitingForCommit: true };
  rig.ask(1, { command: 'grant', from: member.setup.self.id, ticket: 'b', options });
  const changes = structuredClone(follow(3));
  expect([...changes.slots.keys()]).toEqual(['b']);
  applyChanges(copy, changes, member.setup);
  const moment = { now: member.setup.servesSince, epochMs: 0 };
  expect(ringDocument(copy, moment)).toEqual(ringDocument(member, moment));
  expect(copy.tickets.get('b')).toBe(slot);
  expect(slot?.state).toEqual(member.tickets.get('b')?.state);
});

test('a loop over the peers meets each one once, although the copy is updated meanwhile', () => {
  const { member } = openRig(config).running;
  const follow = followChanges(member);
  const copy = applyChanges(null, structuredClone(follow(1)), member.setup);
  const met = [];
  for (const id of copy.peers.keys())
    if (met.push(id) === 1) applyChanges(copy, structuredClone(follow(2)), member.setup);
  expect(met).toEqual([...member.peers.keys()]);
});
