/** Two hosts with one identity are noticed, a restart never looks like them, and neither counts until one is silent. */
import { describe, expect, test } from 'vitest';
import type { MemberEffect } from '../../../../core/ring/member/effect.ts';
import { ackFrom, hearTwins, openDesk, shownIn, type Desk } from './desk.ts';

const areTwins = ({ member, id }: Desk): boolean | undefined =>
  member.peers.get(id('C'))?.runs.areTwins;
const events = (effects: readonly MemberEffect[]): string[] =>
  effects.flatMap((one) => (one.kind === 'event' ? [one.event.event] : []));

/** `start:run`: an ack to a heartbeat of now; `start:run late`: a message that was sent long ago. */
function play(desk: Desk, story: readonly string[]): void {
  for (const part of story) {
    const [start = 0, run = 0] = part.split(/[: ]/).map(Number);
    desk.wait(1);
    if (part.endsWith('late'))
      desk.hear(desk.bytes('C', { command: 'status', senderInfo: shownIn(desk, start, run) }));
    else ackFrom(desk, 'C', start, run);
  }
}

test.each([
  ['a plain restart', ['4:1', '5:2', '5:2']],
  ['a restart with late messages of before', ['4:1', '5:2', '4:1 late', '5:2', '4:1 late', '5:2']],
  ['a first message that is late', ['5:2', '4:1 late', '5:2']],
  ['a lost journal', ['4:1', '1:2', '4:1 late', '1:2']],
  ['a journal of a backup', ['4:1', '4:2', '4:1 late', '4:2']],
])('%s is no twin', (_what, story) => {
  const desk = openDesk();
  play(desk, story);
  expect(areTwins(desk)).toBe(false);
});

test.each([
  ['a copy that was started later', ['4:1', '5:2', '4:1']],
  ['copies that were started equally often', ['5:1', '5:2', '5:1']],
])('%s is one', (_what, story) => {
  const desk = openDesk();
  play(desk, story);
  expect(areTwins(desk)).toBe(true);
});

describe('of twins', () => {
  test('neither is listened to, and that is told once', () => {
    const desk = openDesk();
    hearTwins(desk);
    const request = { command: 'status', options: 7, senderInfo: shownIn(desk, 5, 2) } as const;
    expect(desk.hear(desk.bytes('C', request)).filter(({ kind }) => kind !== 'event')).toEqual([]);
    expect(events(ackFrom(desk, 'C', 4, 1))).not.toContain('member-runs-twice');
    const again = openDesk();
    play(again, ['4:1', '5:2']);
    again.wait(1);
    expect(events(ackFrom(again, 'C', 4, 1))).toContain('member-runs-twice');
  });

  test('one counts again when the other has been silent for ten leases', () => {
    const desk = openDesk();
    hearTwins(desk);
    desk.wait(50_000);
    ackFrom(desk, 'C', 5, 2);
    desk.wait(49_999);
    ackFrom(desk, 'C', 5, 2);
    expect(areTwins(desk)).toBe(true);
    desk.wait(1);
    ackFrom(desk, 'C', 5, 2);
    expect(areTwins(desk)).toBe(false);
  });
});
