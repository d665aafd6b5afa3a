import { expect, test } from 'vitest';
import { changesIn } from '../../../../site/data/postgres/operations/settings.ts';
import { isFloorValue } from '../../../../core/ring/wire/floor.ts';
import { floorOf, floorText } from '../../../../site/data/postgres/decide/data-floor.ts';
import { parseTimelineHistory, lsnOf } from '../../../../site/data/postgres/decide/wal.ts';
import { archiveCommands } from '../../../../site/data/postgres/keeper/archive.ts';
import { segmentsIn } from '../../../../site/data/postgres/server/wal-files.ts';

test('a stored floor keeps its format', () => {
  const floor = {
    system: '18446744073709551615',
    timeline: 3,
    begin: 1,
    lsn: lsnOf('16/B374D848'),
    archivedLsn: 2,
    resumedLsn: 3,
    doubtedLsn: 4,
  };
  const text =
    '01ffffffffffffffff0000000300000000000001000016b374d848000000000000020000000000000300000000000004';
  expect([floorText(floor), floorOf(text), isFloorValue(text)]).toEqual([text, floor, true]);
  const [strict, strictText] = [{ ...floor, minCopies: 2 }, `82${text.slice(2)}`];
  expect([floorText(strict), floorOf(strictText)]).toEqual([strictText, strict]);
  expect(floorText({ ...strict, minCopies: 1 })).toBe(text);
});

test('the segment with a fork belongs to the later timeline', () => {
  const branches = parseTimelineHistory(4, '1\t0/100\treason\n\n2\t16/B374D848\treason\n');
  expect(
    segmentsIn({ branches, from: lsnOf('16/B2000010'), until: lsnOf('16/B4000010') }, 16 << 20),
  ).toEqual(['0000000200000016000000B2', '0000000400000016000000B3']);
});

test.each([
  ['pgbackrest --stanza=db archive-push %p', 'pgbackrest --stanza=db archive-get %f %p'],
  [
    'sleep 1; /usr/bin/pgbackrest archive-push --stanza=db "%p"',
    '/usr/bin/pgbackrest archive-get --stanza=db %f %p',
  ],
  ['test ! -f /wal/%f && cp %p /wal/%f', 'cp /wal/%f %p'],
  ['gzip <%p >/wal/%f.gz', ''],
])('the archive of "%s" is read with "%s"', (store, fetch) => {
  expect(archiveCommands(store, '').fetch).toBe(fetch);
});

test('settings are read as people type them', () => {
  expect(
    changesIn(['Work_Mem = 8MB', "a.b='it''s'", 'c=', 'd=default', "e='default'", 'f=x=y']),
  ).toEqual({ work_mem: '8MB', 'a.b': "it's", c: '', d: null, e: 'default', f: 'x=y' });
});

test.each([
  ['work_mem'],
  ['a b=1'],
  ['fsync=off'],
  ['include=/etc/shadow'],
  ['wal_level=minimal'],
  ['data_directory=/'],
  ['a=1', 'A=2'],
])('the change %s is refused', (...words) => {
  expect(() => changesIn(words)).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ code: 'postgres-settings' })] }),
  );
});
