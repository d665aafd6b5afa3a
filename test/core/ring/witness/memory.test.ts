/** R21: the object of a witness has no times, and a site counts each wait from its own first sight. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { memberIdOf } from '../../../../core/base/address.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import { initialDurable } from '../../../../core/ring/ticket/state.ts';
import {
  firstMemory,
  memoryText,
  readMemory,
  withChanges,
  type WitnessMemory,
} from '../../../../core/ring/witness/memory.ts';
import { configOfRoles } from '../../../../site/simulation/ring-config.ts';

const { members } = configOfRoles(['site', 'site', 'witness'], ['ticket = db']);
const place = { witness: '100::13', location: 'https://store.example/bucket/ring' };
const empty = firstMemory(place, members);

function promised(memory: WitnessMemory, ticket: string, nowMs: number): WitnessMemory {
  const promise = { to: memberIdOf(1), term: 1, until: instantOf(nowMs + 60_000), spanMs: 60_000 };
  const tickets = new Map([[ticket, { ...initialDurable, term: 1, promise }]]);
  return withChanges(memory, { tickets, members: null }, instantOf(nowMs));
}

const read = (text: string, atMs = 0, known: WitnessMemory | null = null, at = place) =>
  readMemory(
    { text, location: at.location },
    { witness: at.witness, answeredAt: instantOf(atMs), known },
  );

function seen(memory: WitnessMemory, atMs: number, known: WitnessMemory | null = null) {
  const found = read(memoryText(memory), atMs, known);
  if (!found.ok) throw new Error(found.error.message);
  return found.value;
}

const endOf = ({ tickets }: WitnessMemory, ticket: string) =>
  tickets.get(ticket)?.value.promise?.until;

test('the text does not depend on the clock of the writer', () => {
  expect(memoryText(promised(empty, 'db', 5))).toBe(memoryText(promised(empty, 'db', 987_654_321)));
});

test('a wait keeps running while other tickets are renewed, and starts again with its own renewal', () => {
  const first = promised(empty, 'db', 1000);
  const other = promised(first, 'web', 2000);
  const atFirst = seen(first, 500_000);
  expect(endOf(atFirst, 'db')).toBe(560_000);
  const later = seen(other, 530_000, atFirst);
  expect([endOf(later, 'db'), endOf(later, 'web')]).toEqual([560_000, 590_000]);
  expect(endOf(seen(promised(other, 'db', 3000), 540_000, later), 'db')).toBe(600_000);
});

test('a site that has restarted counts the whole wait again', () => {
  expect(endOf(seen(promised(empty, 'db', 0), 59_000), 'db')).toBe(119_000);
});

test('no change of one character is taken for another state', () => {
  const text = memoryText(promised(empty, 'db', 0));
  for (let index = 0; index < text.length - 1; index += 1) {
    const damaged =
      text.slice(0, index) + (text[index] === '7' ? '8' : '7') + text.slice(index + 1);
    expect(read(damaged), damaged).toMatchObject({ error: { code: 'witness-garbled' } });
  }
});

test.each([
  ['', place, 'is not that of a witness'],
  ['[]', place, 'is not that of a witness'],
  [memoryText(empty), { ...place, witness: '100::14' }, 'belongs to another witness'],
  [memoryText(empty), { ...place, location: 'https://store.example/copy/ring' }, 'is a copy'],
])('object %# is refused', (text, at, why) => {
  expect(read(text, 0, null, at)).toMatchObject({
    error: { message: expect.stringContaining(why) as string },
  });
});

test('an object of format 1, as the first release with a witness wrote it, opens whole', () => {
  const text = readFileSync(join(import.meta.dirname, 'format-1.txt'), 'utf8');
  const found = read(text);
  expect(found.ok && memoryText(found.value)).toBe(text);
  expect(found.ok && found.value.tickets.get('db')?.value).toMatchObject({
    holder: { kind: 'member' },
    promise: { until: 60_000 },
    gate: { declarations: [{ state: 'held' }, { state: 'stopped' }, { state: 'stopped' }] },
  });
  expect(found.ok && found.value.members.value.progress?.follow.size).toBe(1);
});
