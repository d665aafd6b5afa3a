/** Mutants of the floor (R23) and of the keeper. A seed with a database must find a lost commit for each. */
import { DATABASE_THEME } from '../database/draw-database.ts';
import { MOST_SEEDS, type Mutant } from './mutant.ts';

const DECIDE = 'site/data/postgres/decide';

const rows = [
  [
    'floor-ignored',
    'data below the floor is promoted',
    `${DECIDE}/data-floor.ts`,
    '(floor.system === wal.system && contains(wal, floor))',
    'true',
  ],
  [
    'keeper-asks-nobody',
    'a restarted server ignores a site with later WAL',
    `${DECIDE}/judge-data.ts`,
    'isLater(note.wal, own)',
    'false',
  ],
  [
    'keeper-releases-unmarked',
    'commits stop waiting for a site before it is marked',
    `${DECIDE}/replication.ts`,
    'return !isMarked || isJoining;',
    'return false;',
  ],
] as const;

export const keeperMutants: readonly Mutant[] = rows.map(
  ([name, recreates, file, find, replace]) => ({
    name,
    rule: 'R23',
    recreates,
    edits: [{ file, find, replace }],
    theme: DATABASE_THEME,
    seeds: MOST_SEEDS,
  }),
);
