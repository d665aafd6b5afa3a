import { Check } from 'typebox/schema';
import { expect, test } from 'vitest';
import { DatabaseFacts } from '../../../../core/ring/member/keeper-report.ts';
import { databaseTable } from '../../../../core/ring/view/database-table.ts';
import { withDetails } from '../../../../site/data/postgres/documents/details.ts';

test('the table shows the details of a keeper, and dashes for a site without them', () => {
  const archiver = { state: 'failing', waitingFiles: 2 };
  const facts = withDetails({
    role: 'primary',
    version: '15.1',
    timeline: 3,
    archiver,
    slots: [],
    commitWait: { ageMs: 2500, cause: 'the disk' },
  });
  const sites = [
    { site: 'a', ...facts },
    { site: 'b', role: 'unknown', receiveLagBytes: 0 },
  ];
  const { heads, rows } = databaseTable(sites);
  expect([heads, ...rows].map((cells) => cells.join('|'))).toEqual([
    'Site|Role|Version|Timeline|Receive lag|Oldest commit|Archiver|Slots|Pending restart',
    'a|primary|15.1|3|-|2.5 s for the disk|failing, 2 waiting|none|-',
    'b|unknown|-|-|0 bytes|-|-|-|-',
  ]);
});

test('the daemon accepts the details of a server with many long names', () => {
  const pendingRestart = Array.from({ length: 100 }, () => 'x'.repeat(64));
  expect(Check(DatabaseFacts, withDetails({ role: 'standby', pendingRestart }))).toBe(true);
});
