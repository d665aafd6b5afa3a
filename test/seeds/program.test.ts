/** Runs `npm run sim` as a process, and interrupts it. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { waitUntil } from '../support/wait-until.ts';
import { readKeptPlan } from '../simulation/kept-plan.ts';
import { runPlan } from '../simulation/run-seed.ts';
import { planOfSeed } from '../simulation/themed-seed.ts';
import { buildProgram, root, type RunningProgram } from '../simulation/program/built-program.ts';
import { awaitInterruption } from '../simulation/program/interruption.ts';

const LONGEST_MS = 600_000;

/** Lets it run until `isReady`, tells it to stop, and waits for its end. */
async function runUntilStopped(
  args: readonly string[],
  isReady: (run: RunningProgram) => boolean,
  { mutant = null, signal = 'SIGTERM' }: { mutant?: string | null; signal?: NodeJS.Signals } = {},
) {
  const program = await buildProgram(mutant);
  try {
    const run = program.run([...args, '--jobs', '1']);
    try {
      await waitUntil('its word', () => isReady(run), { timeoutMs: LONGEST_MS });
      run.process.kill(signal);
      const code = await run.ended;
      return { code, out: run.out(), err: run.err() };
    } finally {
      run.process.kill('SIGKILL');
    }
  } finally {
    await program.remove();
  }
}

const MANY = ['--seeds', '100000'];
const progress =
  /^\d+ of 100000 seeds, \d+\.\d hours \(\d\.\d{4} years\) simulated, \d+ broken, \d+ s$/m;

test('a run prints its progress, and when interrupted the simulated time and no violations', async () => {
  const { code, out } = await runUntilStopped([...MANY, '--from', '4000'], (run) =>
    progress.test(run.err()),
  );
  expect(code).toBe(130);
  expect(out).toMatch(/^from seed 4000, 1 at a time; /);
  expect(out).toMatch(/^directed plans: \d+$/m);
  expect(out).toMatch(/^seeds 4000 to \d+: \d+ seeds, .* years\) simulated in \d+ s$/m);
  expect(out).toMatch(/^processor time: \d+\.\d minutes, /m);
  expect(out).toContain('violations: none\n');
});

test('a run reports a failing seed, continues, and saves the seed and its reduced plan', async ({
  onTestFinished,
}) => {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-kept-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'seeds.txt');
  const named = /^seed \d+: \d+\.\d{3} VIOLATION/gm;
  const { code, out, err } = await runUntilStopped(
    [...MANY, '--from', '1', '--keep', path],
    (run) => (run.err().match(named)?.length ?? 0) > 1,
    { mutant: 'revoke-at-the-end', signal: 'SIGINT' },
  );
  expect(code).toBe(1);
  const first = /^seed (\d+): /m.exec(err)?.[1] ?? '';
  expect(out).toMatch(new RegExp(`^violations of [a-z-]+: .*seed ${first}\\b`, 'm'));
  expect(out).toMatch(
    new RegExp(`\\nseed ${first} broke a promise; \\d+ of \\d+ items are enough\\n`),
  );
  const keep = `npm run sim -- --seed ${first} --keep test/simulation/seeds.txt`;
  expect(out).toContain(`\n${keep}\n`);
  expect(out).toContain(`\nto shrink and keep each: ${keep}\n`);
  const kept = readFileSync(path, 'utf8').trim().split('\n');
  expect(kept.filter((line) => new RegExp(`^${first} [a-z-]+: .`).test(line))).toHaveLength(1);
  const plans = readdirSync(join(folder, 'kept-plans'));
  const file = plans.find((name) => new RegExp(`^${first}-[0-9a-f]{8}\\.json$`).test(name)) ?? '';
  const { found, items, ...rest } = readKeptPlan(join(folder, 'kept-plans', file));
  const drawn = planOfSeed({ seed: Number(first), theme: null });
  expect(found).toMatch(/^[a-z-]+: ./);
  expect(items.length).toBeLessThan(drawn.items.length);
  expect(rest.faultsUntilMs).toBeLessThan(drawn.faultsUntilMs);
  expect(drawn).toMatchObject({ seed: rest.seed, hosts: rest.hosts, tickets: rest.tickets });
  // Without the mutant, the plan passes.
  const { violations } = await runPlan({ ...rest, items });
  expect(violations).toEqual([]);
  expect(drawn.items).toEqual(expect.arrayContaining([...items]));
});

test('a second signal exits immediately, but a Ctrl-C that npm also forwards counts once', () => {
  const calls: (() => void)[] = [];
  const codes: number[] = [];
  let nowMs = 5000;
  const stop = awaitInterruption(
    { on: (_signal, call) => calls.push(call), exit: (code) => codes.push(code) },
    () => nowMs,
  );
  const [interrupt, terminate] = calls;
  expect(stop.isAsked()).toBe(false);
  interrupt?.();
  interrupt?.();
  expect(stop.isAsked()).toBe(true);
  expect(codes).toEqual([]);
  nowMs += 1500;
  terminate?.();
  expect(codes).toEqual([130]);
});

test('the npm script uses exec, so that signals reach the simulator', () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  expect(scripts['sim']).toMatch(/&& exec node dist\/sim$/);
});
