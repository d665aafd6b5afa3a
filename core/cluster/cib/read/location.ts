/** Reads location constraints (`rsc_location`). */
import { type XmlElement, attribute, childrenNamed } from '../../xml/element.ts';
import type { Discovery, LocationConstraint } from '../model.ts';
import { parseScore, SCORE_FORM } from '../value.ts';
import { named } from './reading.ts';
import { readRule } from './rule.ts';
import { type Names, membersOfSet, roleIn, targetsOf } from './resource-names.ts';

type Preference = LocationConstraint['preference'];

/** One entry for a plain constraint, or one for each of its resource sets. */
export function readLocation(of: XmlElement, names: Names): readonly LocationConstraint[] {
  const preference = readPreference(of, names);
  if (preference === null) return [];
  const id = attribute(of, 'id') ?? '';
  const role = roleIn(of, 'role', names);
  const isRoleLost = childrenNamed(of, 'rule').some((rule) => attribute(rule, 'role') === null);
  if (role === 'Promoted' && isRoleLost) {
    const message = `Pacemaker 2.1.5 applies ${named(of)} to every role: put the role into its rule`;
    names.reading.warn('cib-doubtful-value', message, of);
  }
  const whole = { id, preference, discovery: readDiscovery(of, names) };
  const pattern = attribute(of, 'rsc-pattern');
  if (pattern !== null) {
    const matched = readPattern(of, pattern, names);
    return matched.size === 0
      ? []
      : [{ ...whole, role, resources: [...matched.keys()], submatches: matched }];
  }
  const sets = childrenNamed(of, 'resource_set').flatMap((set) => {
    const target = names.reading.resolved(set);
    return target === null ? [] : [target];
  });
  const single = attribute(of, 'rsc');
  const parts =
    single === null
      ? sets.map((set) => ({
          role: roleIn(set, 'role', names) ?? role,
          resources: membersOfSet(of, set, names),
        }))
      : [{ role, resources: targetsOf(of, single, names) }];
  return parts
    .filter(({ resources }) => resources.length > 0)
    .map((part) => ({ ...whole, ...part, submatches: new Map() }));
}

function readDiscovery(of: XmlElement, { reading }: Names): Discovery {
  const text = attribute(of, 'resource-discovery') ?? 'always';
  if (text === 'always' || text === 'never' || text === 'exclusive') return text;
  reading.unsupported(`resource-discovery "${text}" of ${named(of)}`, of);
  return 'always';
}

function readPreference(of: XmlElement, { reading }: Names): Preference | null {
  const rules = childrenNamed(of, 'rule');
  if (rules.length > 0) {
    return { kind: 'rules', rules: rules.flatMap((rule) => readRule(rule, reading) ?? []) };
  }
  const node = attribute(of, 'node');
  const text = attribute(of, 'score');
  const score = text === null ? null : parseScore(text);
  if (node === null || score === null) {
    const fault =
      node === null
        ? 'needs a node or a rule'
        : `needs a score, expected ${SCORE_FORM}, got "${text ?? ''}"`;
    reading.error('cib-bad-score', `${named(of)} ${fault}`, of);
    return null;
  }
  return { kind: 'node', node, score };
}

/** Longer patterns, and nested repetitions, are refused: matching them could take forever. */
const PATTERN_MAX_CHARACTERS = 200;
const nestedRepetition = /\([^()]*[*+}][^()]*\)[*+{]/;

function readPattern(
  of: XmlElement,
  pattern: string,
  names: Names,
): ReadonlyMap<string, readonly string[]> {
  const isNegated = pattern.startsWith('!');
  const matched = new Map<string, readonly string[]>();
  const expression = compile(isNegated ? pattern.slice(1) : pattern);
  if (expression === null) {
    names.reading.error(
      'cib-bad-pattern',
      `${named(of)}: "${pattern}" is not a valid pattern, expected a regular expression of at most ${PATTERN_MAX_CHARACTERS} characters without nested repetitions`,
      of,
    );
    return matched;
  }
  if (/\\[dD]/.test(pattern)) {
    const message = `${named(of)}: Pacemaker reads \\d in "${pattern}" as the letter d, and geobooth as a digit; write [0-9]`;
    names.reading.warn('cib-doubtful-value', message, of);
  }
  for (const resource of names.topmost) {
    const found = expression.exec(resource);
    if (isNegated ? found === null : found !== null) {
      matched.set(resource, isNegated || found === null ? [] : [...found].map(String));
    }
  }
  return matched;
}

/** The classes of POSIX, as far as ids have their characters. */
const classes: Readonly<Record<string, string>> = {
  alnum: '0-9A-Za-z',
  alpha: 'A-Za-z',
  digit: '0-9',
  graph: '!-~',
  lower: 'a-z',
  print: ' -~',
  punct: '\\-.:_',
  space: ' ',
  upper: 'A-Z',
  xdigit: '0-9A-Fa-f',
};

function compile(pattern: string): RegExp | null {
  if (pattern.length > PATTERN_MAX_CHARACTERS || nestedRepetition.test(pattern)) return null;
  try {
    return new RegExp(
      pattern.replace(/\[:([a-z]+):\]/g, (all, name: string) => classes[name] ?? all),
    );
  } catch {
    return null;
  }
}
