import { expect, test } from 'vitest';
import { awayLines, awayTickets } from '../../../../../core/cli/geo/ticket/away-lines.ts';
import type { Failback } from '../../../../../core/ring/config/preferred-site.ts';

const held = { ticket: 't', state: 'granted', leader: '10.0.0.2' } as const;
const automatic: Failback = { kind: 'automatic', stableMs: 1000, window: null };
const away = (failback: Failback, ticket: Parameters<typeof awayTickets>[1][number] = held) =>
  awayTickets([{ ticket: 't', site: '10.0.0.1', failback }], [ticket]).map(awayLines);

test('a ticket that is away is told with what brings it back', () => {
  const command = '  on any member: geo move t 10.0.0.1\n';
  expect(away({ kind: 'manual' })).toEqual([`t is not at its preferred site 10.0.0.1\n${command}`]);
  expect(away(automatic)[0]).toMatch(/returns automatically[^]*geo move/);
});

test('not told: what may stay there, is at home, or nowhere', () => {
  expect(away({ kind: 'never' })).toEqual([]);
  expect(away(automatic, { ...held, leader: '10.0.0.1' })).toEqual([]);
  expect(away(automatic, { ...held, state: 'nobody', leader: null })).toEqual([]);
  expect(away(automatic, { ...held, ticket: 'u' })).toEqual([]);
});
