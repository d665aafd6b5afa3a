// A ticket whose loss has the cluster fence whoever runs something under it: a move of it must not be such a loss.
import { join } from 'node:path';
import { expect } from 'vitest';
import { stateDirectoryOf } from '../../lab/members.ts';
import { powerChanges } from '../../lab/pacemaker-site.ts';
import { distDirectory } from '../../support/machine.ts';
import type { ClusterRing, TiedTicket } from './cluster-ring.ts';

/** Its lease outlives the test: nobody is fenced for a late renewal. */
export const fencing: TiedTicket = {
  lossPolicy: 'fence',
  name: 'fencing',
  expireSeconds: 600,
  acquireAfterSeconds: 2,
  resources: ['fourth', 'fifth'],
};

/** From site 1 to site 2, where it stays; no node loses its power. */
export async function moveUnfenced(ring: ClusterRing): Promise<void> {
  const { one, two, say, arbitrator } = ring;
  const { name } = fencing;
  await say(arbitrator, join(distDirectory, 'booth'), 'grant', '-w', '-s', one.address, name);
  await ring.untilRunning(one, fencing);
  const state = ['--state-dir', stateDirectoryOf(arbitrator)];
  const move = ['booth', 'ticket', 'move', name, '--to', two.address, ...state];
  await say(arbitrator, join(distDirectory, 'geo'), ...move);
  await ring.untilRunning(two, fencing);
  await ring.untilStopped(one, fencing);
  await ring.expectApart(fencing);
  for (const node of [...one.nodes, ...two.nodes])
    expect(await powerChanges(node), node.name).toMatchObject([{ power: 'on' }]);
}
