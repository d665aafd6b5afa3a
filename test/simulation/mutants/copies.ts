/** Mutants of the record of copies (R20). The explorer must find a holder that lacks an acknowledged write for each. */
import type { Search } from '../explore/explore.ts';
import type { Mutant } from './mutant.ts';

type Row = readonly [
  name: string,
  recreates: string,
  file: string,
  find: string,
  replace: string,
  search: Search,
];

const withCuts = (faults: number): Search => ({ faults, kinds: ['copy', 'cut'] });

/** More faults than a complete search can afford. */
const FORGOTTEN = [
  'only B is isolated',
  'A: B is behind',
  'only X is isolated',
  'A crashes, and its daemon starts on another node',
  'move from A to B',
];

const rows: readonly Row[] = [
  [
    'copy-behind-elected',
    'a site that learns from the votes that it is behind takes the ticket',
    'ticket/copies',
    'if (isBehind(copies, context.self.id)) return BEHIND_TEXT;',
    '',
    withCuts(3),
  ],
  [
    'copy-without-quorum',
    'a mark is confirmed before a quorum has stored it',
    'ticket/copy-requests',
    'if (round?.isCounted !== true) return;',
    '',
    withCuts(2),
  ],
  [
    'copy-not-passed-on',
    'only the holder sends the record',
    'ticket/gate',
    'copies: state.copies ?? null,',
    "copies: state.role === 'leader' ? (state.copies ?? null) : null,",
    withCuts(3),
  ],
  [
    'copy-forgotten-on-other-node',
    'a holder whose daemon crashes forgets its marks on the next node',
    'member/start-on-another-node',
    'copies !== undefined && isNewer(copies, known.copies)',
    'false',
    { faults: FORGOTTEN.length, script: FORGOTTEN },
  ],
];

export const copyMutants: readonly Mutant[] = rows.map(
  ([name, recreates, file, find, replace, search]) => ({
    name,
    rule: 'R20',
    recreates,
    edits: [{ file: `core/ring/${file}.ts`, find, replace }],
    search,
  }),
);
