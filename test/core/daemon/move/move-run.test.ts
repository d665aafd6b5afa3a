/** The runner of a move passes an answer only to the request that it answers. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runMove } from '../../../../core/daemon/move/move-run.ts';
import { defer } from '../../../../core/host/defer.ts';
import type { Answer } from '../../../../core/ring/move/model.ts';
import { newMove } from '../../../../core/ring/move/step.ts';
import type { SiteObservation } from '../../../../core/ring/readiness/site-readiness.ts';
import { openDesk } from '../../ring/member/desk.ts';
import { order } from '../../ring/move/played-ring.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const settle = () => vi.advanceTimersByTimeAsync(2000);

/** Starts a move whose standby has no answer yet. The test decides when answers arrive and when the disk is slow. */
async function startMove() {
  const desk = openDesk();
  desk.hear(desk.bytes('B', { command: 'heartbeat', leader: desk.id('B'), term: 7, validFor: 10 }));
  const [to = '', from = ''] = desk.config.members.map(({ address }) => address.text);
  const holder = { isInStandby: false, isHolding: true };
  const reportOf = (isHeldHere: boolean, isOn: boolean): SiteObservation => ({
    kind: 'report',
    ticket: {
      ticket: 'db',
      isHeldHere,
      resources: [],
      waitingFor: [],
      obstacles: [],
      standby: { isOn, running: [], harsh: [] },
    },
  });
  const requests: { readonly change: string; readonly resolve: (answer: Answer) => void }[] = [];
  let saved = Promise.resolve();
  const run = runMove(newMove({ ...order, ticket: 'db', from, to }, desk.moment().now), {
    dial: () => expect.unreachable('no site has a keeper'),
    defer,
    member: desk.member,
    moment: desk.moment,
    observe: async ({ address }) =>
      address.text === from
        ? reportOf(holder.isHolding, holder.isInStandby)
        : reportOf(false, false),
    ask: (change) => new Promise((resolve) => requests.push({ change, resolve })),
    keep: () => saved,
  });
  await settle();
  return {
    run,
    holder,
    sent: () => requests.map(({ change }) => change),
    confirm: (index: number) => {
      requests[index]?.resolve({ isDone: true, wasIdle: false, comment: '' });
      return settle();
    },
    blockDisk: () => {
      let unblock = (): void => undefined;
      saved = new Promise((resolve) => (unblock = resolve));
      return unblock;
    },
  };
}

test.each(['saved', 'sent'])(
  'a late answer to the standby does not confirm a revoke that is being %s',
  async (phase) => {
    const { run, holder, sent, confirm, blockDisk } = await startMove();
    const unblock = blockDisk();
    holder.isInStandby = true;
    if (phase === 'sent') unblock();
    await settle();
    await confirm(0);
    holder.isHolding = false;
    unblock();
    await settle();
    expect(sent()).toEqual(['standby', 'revoke']);
    expect(run.state().revokes.from).toBe('asked');
    await confirm(1);
    expect(sent()).toEqual(['standby', 'revoke', 'grant']);
  },
);

test('the answer to the grant does not confirm the revoke of a cancelled move', async () => {
  const { run, holder, sent, confirm } = await startMove();
  holder.isInStandby = true;
  await confirm(0);
  holder.isHolding = false;
  await confirm(1);
  run.cancel('cancelled');
  await confirm(2);
  expect(sent()).toEqual(['standby', 'revoke', 'grant', 'revoke']);
  expect(run.state().revokes.to).toBe('asked');
});
