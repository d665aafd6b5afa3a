/** A seed must replay exactly, or a failure could be neither reduced nor kept. */
import { expect, test } from 'vitest';
import { drawPlan } from '../../simulation/draw-plan.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { planWith } from '../../simulation/shrink.ts';
import { planOfSeed } from '../../simulation/themed-seed.ts';

async function traceOf(seed: number, theme: string | null): Promise<string> {
  const lines: string[] = [];
  const plan = planOfSeed({ seed, theme });
  await runPlan(plan, { onLine: (line) => lines.push(line), goesOn: true });
  return lines.join('\n');
}

test.for([null, 'late-acks', 'flip-over-damaged-memory', 'forged-with-another-key'])(
  'two concurrent runs of a seed with theme %s give the same trace',
  async (theme) => {
    const [first, second] = await Promise.all([traceOf(1, theme), traceOf(1, theme)]);
    expect(first.length).toBeGreaterThan(1000);
    expect(second).toBe(first);
  },
);

test('a plan without its last item gives the same trace up to that item', async () => {
  const plan = drawPlan(0);
  const lastAtMs = plan.items.at(-1)?.atMs ?? 0;
  const before = async (count: number): Promise<string[]> => {
    const lines: string[] = [];
    const kept = Array.from({ length: count }, (_, index) => index);
    await runPlan(planWith(plan, kept), { onLine: (line) => lines.push(line), goesOn: true });
    return lines.filter((line) => Number(line.trim().split(' ')[0]) * 1000 < lastAtMs);
  };
  const whole = await before(plan.items.length);
  expect(whole.length).toBeGreaterThan(10);
  expect(await before(plan.items.length - 1)).toEqual(whole);
});
