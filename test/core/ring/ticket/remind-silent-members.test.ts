/** A holder goes on telling silent members that it has the ticket; a member that answers hears nothing more. */
import { expect, test } from 'vitest';
import { reminderSpanMs } from '../../../../core/ring/ticket/remind-silent-members.ts';
import type { TicketEffect } from '../../../../core/ring/ticket/effect.ts';
import {
  type Bench,
  B,
  C,
  D_MS,
  ackRound,
  following,
  granted,
  heartbeat,
  ticketConfig,
} from './bench.ts';

/** Whom each heartbeat went to. */
const heartbeats = (effects: readonly TicketEffect[]) =>
  effects.flatMap((one) =>
    one.kind === 'send' && one.message.command === 'heartbeat' ? [one.to] : [],
  );

/** Renews, and only C answers. */
function unheardByB(): Bench {
  const on = granted();
  on.wait(5000);
  ackRound(on, [C]);
  return on;
}

test('a member that is silent for a timeout is told again and again, and in the next renewals from their start', () => {
  const on = unheardByB();
  expect(heartbeats(on.wait(999))).toEqual([]);
  const told = heartbeats(on.wait(1001));
  expect(told.length).toBeGreaterThanOrEqual(9);
  expect(new Set(told.flat())).toEqual(new Set([B.id]));
  const renewed = heartbeats(on.wait(3500));
  expect(renewed).toContainEqual([B.id, C.id]);
  ackRound(on, [C]);
  expect(heartbeats(on.wait(500)).length).toBeGreaterThanOrEqual(3);
});

test('an answer ends it, and so does the loss of the ticket', () => {
  const on = unheardByB();
  on.wait(1500);
  ackRound(on, [B]);
  expect(heartbeats(on.wait(2000))).toEqual([]);
  const lost = unheardByB();
  lost.wait(1500);
  lost.hear(C, heartbeat(C, 1));
  lost.give({ kind: 'give-up', reason: 'its cluster is lost' });
  lost.give({ kind: 'committed', sequence: lost.state().commit.sequence, failure: null });
  expect(heartbeats(lost.wait(2000))).toEqual([]);
});

test.each([
  [0, 1, 100],
  [32_000, 20, 160],
  [86_400_000, 1, 250],
  [86_400_000, 1000, 12_500],
])(
  'after a silence of %d ms each of %d tickets is told every %d ms',
  (silenceMs, tickets, spanMs) => {
    expect(reminderSpanMs(silenceMs, ticketConfig, tickets)).toBe(spanMs);
  },
);

test('a repeated heartbeat is acked again without another write, but not for a longer lease', () => {
  const on = following();
  const kinds = (validForMs = D_MS) =>
    on.hear(B, heartbeat(B, 3, validForMs)).map(({ kind }) => kind);
  expect(kinds()).toEqual(['send']);
  expect(kinds(2 * D_MS)).toContain('persist');
  // Without its promise it has to be written down anew.
  on.pause(3 * D_MS);
  expect(kinds()).toContain('persist');
});

test('a former holder that stood still revokes as soon as it is told', () => {
  const on = granted();
  const revoked = on.hear(B, heartbeat(B, 2)).find(({ kind }) => kind === 'commit');
  expect(revoked).toMatchObject({ granted: false });
});
