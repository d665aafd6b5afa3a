/** Mutants of the rule that a replacement knows nothing (R26). The explorer must find a lost write or an undone revoke for each. */
import type { Mutant } from './mutant.ts';

/** Only A and X learn of `news`. Then X loses what it knows, and A falls silent. */
const unknownToB = (news: string, loss: string, end: string) => {
  const script = [
    'only B is isolated',
    news,
    'only X is isolated',
    loss,
    'only A is isolated',
    end,
  ];
  return { faults: script.length, script };
};
const replaced = (news: string) =>
  unknownToB(news, 'X is replaced', 'the replacement is confirmed at B');
const removed = (news: string) => unknownToB(news, 'X reboots without its journal', 'A is removed');

export const replacementSearches = ['A: B is behind', 'revoke at A'].flatMap((news) => [
  replaced(news),
  removed(news),
]);

const edit = (file: string, find: string, replace: string) => [
  { file: `core/ring/ticket/${file}.ts`, find, replace },
];

export const replacementMutants: readonly Mutant[] = [
  {
    name: 'new-member-believes-one-site',
    rule: 'R26',
    recreates:
      'any former member tells a new one that it has forgotten nothing, as up to release 0.6.0',
    edits: edit('lost-journal', 'meetsEveryQuorum({ lists: [former] }, [context.self.id])', 'true'),
    search: replaced('A: B is behind'),
  },
  {
    name: 'confirmed-member-knew-nothing',
    rule: 'R26',
    recreates:
      'the end of a change counts as if the silent members had reported, as up to release 0.6.0',
    edits: edit('member-list-handover', '  noteUnheard(turn, input);\n', ''),
    search: removed('A: B is behind'),
  },
  {
    name: 'rebuilt-member-counts-as-former',
    rule: 'R26',
    recreates: 'the answer of a member without its journal counts as that of the former member',
    edits: edit('lost-journal', '(handover.isSure && handover.copies !== undefined)', 'true'),
    search: removed('revoke at A'),
  },
];
