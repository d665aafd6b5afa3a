/** Translates the constraints of crmsh into commands that write a constraint of the same meaning. */
import { readRule } from '../rule/rule-words.ts';
import { isName, isPair, noMatch, offer } from './offer.ts';

const roles = new Map([
  ['master', 'Promoted'],
  ['promoted', 'Promoted'],
  ['slave', 'Unpromoted'],
  ['unpromoted', 'Unpromoted'],
  ['started', 'Started'],
  ['stopped', 'Stopped'],
]);
const actions = new Map(['start', 'stop', 'promote', 'demote'].map((name) => [name, name]));

/** `-inf:` → `-INFINITY`; undefined: the word is no score. */
const scoreIn = (word: string): string | undefined =>
  /^[-+]?(?:\d+|inf|infinity):$/i.test(word)
    ? word.slice(0, -1).replace(/inf.*/i, 'INFINITY')
    : undefined;

interface Member {
  readonly id: string;
  /** Its role or action. */
  readonly as: string | undefined;
  /** The options that brackets around it stand for. */
  readonly options: readonly string[];
  /** Neighbours with the same key share a set. */
  readonly key: string;
}

const brackets = new Map([
  ['(', ['sequential=false']],
  ['[', ['sequential=false', 'require-all=false']],
]);

/** The resources of `a:Master ( b c ) OPTION=VALUE`; none if a word or an option is unknown. */
function membersIn(
  words: readonly string[],
  known: ReadonlyMap<string, string>,
  optionNames: readonly string[],
): readonly Member[] {
  const isKnown = (word: string): boolean => optionNames.includes(word.replace(/=.*/s, ''));
  if (!words.filter(isPair).every(isKnown)) return [];
  const members: Member[] = [];
  let [open, count] = ['', 0];
  const tokens = words.flatMap((word) => (isPair(word) ? [] : word.split(/([()[\]])/)));
  for (const token of tokens.filter(Boolean)) {
    if (open === '' ? brackets.has(token) : ['()', '[]'].includes(open + token)) {
      [open, count] = [open === '' ? token : '', count + 1];
      continue;
    }
    const [id = '', ...suffix] = token.split(':');
    const as = known.get(suffix.join(':').toLowerCase());
    if (!isName(id) || (suffix.length > 0 && as === undefined)) return [];
    members.push({ id, as, options: brackets.get(open) ?? [], key: `${count} ${as ?? ''}` });
  }
  return open === '' ? members : [];
}

/** crmsh and geo both write sets in the typed order, so the direction of a constraint stays. */
const setWords = (members: readonly Member[], asName: string): readonly string[] =>
  members.flatMap(({ id, as, options, key }, index) => {
    const next = members[index + 1];
    if (next?.key === key) return [id];
    const named = as === undefined ? [] : [`${asName}=${as}`];
    return [id, ...named, ...options, ...(next === undefined ? [] : ['set'])];
  });

const needsSets = (members: readonly Member[], most: number): boolean =>
  members.length > most || members.some(({ options }) => options.length > 0);

/** A score of 0 makes an order advisory. */
function kindIn(word: string): string | undefined {
  const score = scoreIn(word);
  if (score === undefined) {
    return ['Mandatory', 'Optional', 'Serialize'].find(
      (kind) => `${kind}:`.toLowerCase() === word.toLowerCase(),
    );
  }
  return Number(score) === 0 ? 'Optional' : score.startsWith('-') ? undefined : 'Mandatory';
}

export function order([id = '', ...words]: readonly string[]): string {
  const kind = kindIn(words[0] ?? '');
  const members = membersIn(words.slice(kind === undefined ? 0 : 1), actions, ['symmetrical']);
  const [first, then] = members;
  if (first === undefined || then === undefined) return noMatch('constraint order');
  const kinds = kind === undefined ? [] : [`kind=${kind}`];
  const options = [...kinds, ...words.filter(isPair), `id=${id}`];
  if (needsSets(members, 2))
    return offer('constraint order set', setWords(members, 'action'), 'setoptions', options);
  // Without an action, the second resource has that of the first in crmsh, but start in geo.
  const action = then.as ?? first.as;
  return offer('constraint order', first.as, first.id, 'then', action, then.id, options);
}

export function colocation([id = '', how = '', ...words]: readonly string[]): string {
  const score = scoreIn(how);
  const members = membersIn(words, roles, ['node-attribute']);
  const [one, other] = members;
  if (score === undefined || one === undefined || other === undefined)
    return noMatch('constraint colocation add');
  const options = [`score=${score}`, ...words.filter(isPair), `id=${id}`];
  if (!needsSets(members, 2))
    return offer('constraint colocation add', one.as, one.id, 'with', other.as, other.id, options);
  // Sets take no node-attribute.
  return words.some(isPair)
    ? noMatch('constraint colocation set')
    : offer('constraint colocation set', setWords(members, 'role'), 'setoptions', options);
}

export function ticketTie([id = '', named = '', ...words]: readonly string[]): string {
  const members = membersIn(words, roles, ['loss-policy']);
  const [one] = members;
  if (one === undefined || !named.endsWith(':')) return noMatch('constraint ticket add');
  const [ticket, options] = [named.slice(0, -1), [...words.filter(isPair), `id=${id}`]];
  if (!needsSets(members, 1))
    return offer('constraint ticket add', ticket, one.as, one.id, options);
  const sets = setWords(members, 'role');
  return offer('constraint ticket set', sets, 'setoptions', `ticket=${ticket}`, options);
}

/** `$role=Master` → `role=Promoted`; null: geo has no such option. */
function locationOption(word: string): string | null {
  const [, name, value = ''] = /^\$?(role|resource-discovery)=(.+)$/.exec(word) ?? [];
  const known = name === 'role' ? roles.get(value.toLowerCase()) : value;
  return name === undefined || known === undefined ? null : `${name}=${known}`;
}

/** `[SCORE:|ATTRIBUTE:] EXPRESSION` in the words of geo; null: geo cannot read it. */
function ruleWords(words: readonly string[]): readonly string[] | null {
  const [how = '', ...rest] = words;
  const score = how.endsWith(':') ? scoreIn(how) : 'INFINITY';
  const expression = (how.endsWith(':') ? rest : words).flatMap((word, index, all) => {
    if (word === 'date' && all[index + 1] === 'spec') return [];
    if (word === 'spec' && all[index - 1] === 'date') return ['date-spec'];
    if (/^\d{4}-\d\d-\d\d \d/.test(word)) return [word.replace(' ', 'T').replace(' ', '')];
    const isTyped = /^(?:string|integer|number|version):(?:[lg]te?|eq|ne)$/.test(word);
    return isTyped ? word.split(':').toReversed() : [word];
  });
  if (!readRule(expression, 'location').ok) return null;
  const scored = score === undefined ? `score-attribute=${how.slice(0, -1)}` : `score=${score}`;
  return [scored, ...expression];
}

export function location([id = '', what = '', ...words]: readonly string[]): string {
  const none = noMatch('constraint location');
  const pattern = /^\/(.+)\/$/.exec(what)?.[1];
  if (pattern === undefined && !isName(what)) return none;
  const resource = pattern === undefined ? what : `regexp%${pattern}`;
  // On a constraint Started means every role, but Pacemaker 2.1.5 ignores a rule with it.
  const options = words
    .flatMap((word) => locationOption(word) ?? [])
    .filter((option) => option !== 'role=Started');
  const [how = '', ...rest] = words.filter((word) => locationOption(word) === null);
  const byRule = (rule: readonly string[] | null): string =>
    rule === null
      ? none
      : offer('constraint location', resource, 'rule', `constraint-id=${id}`, options, rule);
  // Versions of Pacemaker disagree about a role in front of a rule.
  const isRoleOutside = words
    .slice(0, words.indexOf('rule'))
    .some((word) => /^role=(?!Started$)/.test(word));
  if (how === 'rule') return byRule(isRoleOutside ? null : ruleWords(rest));
  const [score, node = ''] = [scoreIn(how), ...rest];
  if (score === undefined || rest.length !== 1 || !isName(node)) return none;
  // Only a rule takes a role. And a later score for the node would replace a ban or a move that is no rule.
  return id.startsWith('cli-') || options.some((option) => option.startsWith('role='))
    ? byRule([`score=${score}`, '#uname', 'eq', node])
    : offer('constraint location add', id, resource, node, `score=${score}`, options);
}
