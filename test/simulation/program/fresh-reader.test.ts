/**
 * Who breaks a rule in core/ring/ticket by hand and runs `npm run sim` is shown the rule, the sites, the
 * times, the faults it takes, and the word that was broken. Played with the mutants' edits.
 */
import { expect, test } from 'vitest';
import { buildProgram } from './built-program.ts';

/** `source`: the program that is built with the broken rule in it. */
async function breakAndRun(name: string, args: readonly string[], source = 'main.ts') {
  const program = await buildProgram(name, source);
  try {
    const run = program.run(args);
    return { code: await run.ended, out: run.out() };
  } finally {
    await program.remove();
  }
}

/** What is told of a directed plan that a broken rule breaks. */
async function breakAndTell(name: string, plan: string): Promise<string> {
  const { out } = await breakAndRun(name, [plan], 'tell-plan.ts');
  return explanationOf(out, `plan ${plan}`);
}

/** The part that tells one broken plan. */
function explanationOf(out: string, name: string): string {
  const [, told = ''] = out.split(`\n${name} broke a promise; `);
  return told.split(' broke a promise; ')[0] ?? '';
}

test('a vote under a live promise: who voted for whom, and until when it was bound', async () => {
  const { code, out } = await breakAndRun('vote-under-a-promise', ['--seeds', '1', '--from', '2']);
  expect(code).toBe(1);
  const told = explanationOf(out, 'seed 2');
  expect(told).toContain('test/simulation/checkers/promises.ts');
  expect(told).toContain('R5');
  const [, voter = '', candidate = '', holder = ''] =
    /VIOLATION \(promises\): (\w) sends vote-for of term \d+ for (\w) although it promised db to (\w)/.exec(
      told,
    ) ?? [];
  const seconds = String.raw`\d+\.\d{3}`;
  const vote = `${voter} db .* -> ${candidate} vote-for .*\\(promised to ${holder} until ${seconds}\\)`;
  expect(told).toMatch(new RegExp(vote));
  expect(told).toMatch(
    new RegExp(`${holder} db .*stands: leader in term \\d+, .*lease until ${seconds}`),
  );
  expect(told).toMatch(new RegExp(`FAULT .*cut from=${holder}`));
});

test('a lease counted from the acks: both sites, their leases, and the late acks', async () => {
  const told = await breakAndTell('lease-from-acks', 'late-acks');
  expect(told).toContain('4 of 4 items are enough');
  expect(told).toContain('VIOLATION (mutual-exclusion): db runs at B while it still runs at A');
  const lastOf = (pattern: RegExp): number => Number([...told.matchAll(pattern)].at(-1)?.[1]);
  const promisedUntil = lastOf(/B db .*-> A ack .*promised to A until (\S+)\)/g);
  const leaseUntil = lastOf(/A db .*CLUSTER granted again in term 1, lease until (\S+)/g);
  expect(leaseUntil).toBeGreaterThan(promisedUntil);
  expect(told).toMatch(/A db {3}stands: leader in term 1, .*; cluster granted until .*running/);
  expect(told).toMatch(/B db {3}stands: leader in term 2, .*; cluster granted until .*running/);
  expect(told).toContain('--plan late-acks --only 0,1,2,3 --trace');
});

test('no revoke at the end of the lease: the site, the moment, and the cut that led there', async () => {
  const told = await breakAndTell('revoke-at-the-end', 'late-acks');
  expect(told).toContain('at the end of its lease a holder has renewed it, or revoked');
  expect(told).toContain("VIOLATION (lease-end): A still has db granted at its lease's end");
  expect(told).toMatch(/ {2}0: 1\.000 grant host=A/);
  expect(told).toMatch(/FAULT .*cut from=A to=B\+C/);
  expect(told).toContain('its lease was neither renewed nor revoked in time');
});

test('no abstention: the word that was forgotten, and how, long before the end of the trace', async () => {
  const told = await breakAndTell('no-memory-no-abstention', 'flip-over-lost-memory');
  expect(told).toContain('(R2, R5, R7, R8)');
  const places = [
    /C db .*-> A ack .*\(promised to A until \S+\)/,
    /FAULT .*forget host=C/,
    /C - .*MEMORY lost or damaged/,
    /VIOLATION \(promises\): C sends vote-for of term \d+ for B although it promised db to A/,
  ].map((line) => told.split('how it came to that')[1]?.search(line) ?? -1);
  expect(places.every((place) => place >= 0)).toBe(true);
  expect(places).toEqual([...places].sort((a, b) => a - b));
});
