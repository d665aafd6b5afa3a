/** Mutants of the witness (R21), and of the rules of other members as they apply to it. */
import type { Edit, Mutant } from './mutant.ts';

const LOOP = 'core/daemon/witness/run-witness.ts';
const MEMORY = 'core/ring/witness/memory.ts';
const DECIDE = 'core/ring/witness/decide.ts';

const edit = (file: string, find: string, replace: string): Edit => ({ file, find, replace });

const rows: readonly (readonly [name: string, recreates: string, plan: string, ...Edit[]])[] = [
  [
    'witness-counts-from-the-request',
    'a site counts a promise from the start of the read that showed it',
    'witness-slow-read',
    edit(
      LOOP,
      'takeIn(loop, found.value, clock.now())',
      'takeIn(loop, found.value, after(loop.readAt, -pace.readMs))',
    ),
  ],
  [
    'witness-lease-from-the-answer',
    'a lease counts from the answer of the store',
    'witness-slow-answer',
    edit(
      'core/ring/ticket/leader-renewal.ts',
      'const until = leaseEnd(round.sentAt, config);',
      'const until = leaseEnd(turn.context.now, config);',
    ),
  ],
  [
    'witness-without-stamps',
    'a renewal looks like the promise before it, so the other site keeps counting that one',
    'witness-link-cut',
    edit(
      MEMORY,
      '  if (stamp === null || record === null) return null;',
      '  if (stamp === null || record === null) return null;\n' +
        '  if (seen !== undefined && seen.value.promise?.term === record.promise?.term) return seen;',
    ),
  ],
  [
    'witness-without-drift-margin',
    'a lease is as long as the promise that the other site counts',
    'witness-fast-reader',
    edit('core/ring/ticket/lease-times.ts', 'Math.floor(expireMs * (1 - MAX_DRIFT))', 'expireMs'),
  ],
  [
    'witness-conditions-ignored',
    'the store accepts a write whose version is outdated',
    'witness-late-write',
    edit(
      'site/simulation/engine/store-port.ts',
      "if (version !== (store.text ?? '')) return ok(null);",
      '',
    ),
  ],
  [
    'witness-restored-and-trusted',
    'a site goes on with an object that has gone back to an older version',
    'witness-restored',
    edit(LOOP, 'if (serial < leastSerial)', 'if (serial < 0 * leastSerial)'),
  ],
  [
    'witness-recreated',
    'a site creates the object again; the rule for a new member, which would cover for that, is broken too',
    'witness-deleted',
    edit(LOOP, 'import { memoryText,', 'import { firstMemory, memoryText,'),
    edit(
      LOOP,
      '    if (!known.ok) return fail(loop, attempt, known.error);',
      `    if (!known.ok && known.error.code === 'witness-deleted' && loop.known !== null) {
      const memory = { ...firstMemory(loop.known.memory, loop.site.lists.present), serial: trust.serial + 1 };
      return answer(loop, attempt, { memory, version: '' });
    }
    if (!known.ok) return fail(loop, attempt, known.error);`,
    ),
    edit(DECIDE, 'isManual, isUnconfirmed: !isManual };', 'isManual, isUnconfirmed: false };'),
  ],
  [
    'witness-renews-a-former-list',
    'a site that counts a promise late gets a lease with the former list after the witness has left it',
    'witness-and-a-lagging-holder',
    edit(DECIDE, 'isUnsupported(witness, message) ? [] : ', ''),
  ],
];

export const witnessMutants: readonly Mutant[] = rows.map(([name, recreates, plan, ...edits]) => ({
  name,
  rule: 'R21',
  recreates,
  edits,
  scenarios: [plan],
  theme: plan,
  seeds: 20,
  checkers: ['mutual-exclusion'],
}));
