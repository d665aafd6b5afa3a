import fc from 'fast-check';
import { expect, test } from 'vitest';
import { resumeMove, recordOf } from '../../../../core/ring/move/record.ts';
import { sendHome } from '../../../../core/ring/move/return-home.ts';
import { PlayedRing, type PlayedSite } from './played-ring.ts';

/** What may happen to a move, at any step. */
const faults: Readonly<Record<string, (ring: PlayedRing) => void>> = {
  ...siteFaults('from'),
  ...siteFaults('to'),
  'called off': (ring) => {
    ring.step((state, facts) => sendHome(state, { cause: 'called-off', reason: 'no' }, facts));
  },
  'daemon killed': (ring) => {
    ring.answer = null;
    const now = { nowMs: ring.nowMs, epochMs: ring.nowMs };
    if (ring.state.stage.kind !== 'ended') ring.state = resumeMove(recordOf(ring.state), now);
  },
  'answer lost': (ring) => {
    ring.answer = null;
  },
};

function siteFaults(side: 'from' | 'to'): typeof faults {
  const change = (fields: Partial<PlayedSite>) => (ring: PlayedRing) => {
    Object.assign(ring.sites[side], fields);
  };
  return {
    [`${side} dies`]: change({ isUp: false }),
    [`${side} is back`]: change({ isUp: true }),
    [`${side} refuses`]: change({ refuses: true }),
    [`${side} takes it again`]: change({ refuses: false }),
    [`${side} breaks`]: change({ isBroken: true }),
    [`${side} revokes slowly`]: change({ revokeSteps: 30 }),
    [`${side} is mute`]: change({ isMute: true }),
  };
}

const plan = fc.array(
  fc.record({ afterSteps: fc.nat(40), fault: fc.constantFrom(...Object.keys(faults)) }),
  { maxLength: 6 },
);

test('whatever happens a move ends, says where the ticket is, and nothing runs at both sites', () => {
  fc.assert(
    fc.property(plan, (happenings) => {
      const ring = new PlayedRing();
      const isDouble: boolean[] = [];
      const go = (steps: number): void => {
        for (let left = steps; left > 0 && ring.state.stage.kind !== 'ended'; left -= 1) {
          ring.step();
          isDouble.push(ring.isDouble);
        }
      };
      for (const { afterSteps, fault } of happenings) {
        go(afterSteps);
        faults[fault]?.(ring);
      }
      go(5000);
      const { stage } = ring.state;
      expect(stage.kind, JSON.stringify(ring.state)).toBe('ended');
      expect(isDouble).not.toContain(true);
      if (stage.kind !== 'ended') return;
      const places = { succeeded: 'to', stayed: 'from', returned: 'from', nowhere: null } as const;
      const { outcome } = stage;
      if (outcome === 'unclear' || outcome === 'elsewhere') return;
      expect(ring.holder, JSON.stringify(ring.state)).toBe(places[outcome]);
    }),
    { numRuns: 600 },
  );
});
