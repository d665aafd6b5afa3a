/** Reads colocation constraints (`rsc_colocation`); a constraint over sets becomes several pairs. */
import { type XmlElement, attribute, childrenNamed } from '../../xml/element.ts';
import { parseBoolean, parseScore, SCORE_FORM, SCORE_INFINITY } from '../value.ts';
import type { ColocationConstraint, ResourceRole } from '../model.ts';
import { named } from './reading.ts';
import { type Names, membersOfSet, roleIn, targetsOf } from './resource-names.ts';

type Whole = Pick<ColocationConstraint, 'id' | 'nodeAttribute' | 'hasInfluence'>;

interface MemberSet {
  readonly members: readonly string[];
  readonly role: ResourceRole | null;
  readonly isSequential: boolean;
  readonly score: number;
  readonly isListed: boolean;
}

/** The pairs of one constraint, in the order in which the scheduler applies them. */
export function readColocation(of: XmlElement, names: Names): readonly ColocationConstraint[] {
  const score = scoreOf(of, SCORE_INFINITY, names);
  const influence = attribute(of, 'influence');
  const whole: Whole = {
    id: attribute(of, 'id') ?? '',
    nodeAttribute: attribute(of, 'node-attribute') ?? '#uname',
    hasInfluence: influence === null ? null : parseBoolean(influence),
  };
  const written = childrenNamed(of, 'resource_set');
  const isScored = (one: XmlElement): boolean => attribute(one, 'score') !== null;
  if (!isScored(of) && !(written.length === 1 && written.every(isScored))) {
    const message = `${named(of)} has no score: Pacemaker 2.1.5 uses 0, which has no effect, and geobooth uses INFINITY; write the score`;
    names.reading.warn('cib-doubtful-value', message, of);
  }
  const sets = written.flatMap((set) => readSet(set, score, { of, names }));
  if (written.length > 0) {
    const between = sets.slice(1).flatMap((later, index) => {
      const earlier = sets[index];
      return earlier === undefined ? [] : pairsBetween(earlier, later, { ...whole, score });
    });
    return [...sets.flatMap((set) => pairsWithin(set, whole)), ...between];
  }
  const [rsc, withRsc] = [attribute(of, 'rsc') ?? '', attribute(of, 'with-rsc') ?? ''];
  if (names.collections.has(rsc) && names.collections.has(withRsc)) {
    names.reading.warn(
      'cib-colocated-collections',
      `${named(of)} is ignored: two templates or tags cannot be colocated, use resource sets`,
      of,
    );
    return [];
  }
  const dependents = targetsOf(of, rsc, names);
  const primaries = targetsOf(of, withRsc, names);
  const roles = {
    dependentRole: roleIn(of, 'rsc-role', names),
    primaryRole: roleIn(of, 'with-rsc-role', names),
  };
  return dependents.flatMap((dependent) =>
    primaries.map((primary) => ({ ...whole, ...roles, score, dependent, primary })),
  );
}

function scoreOf(of: XmlElement, byDefault: number, { reading }: Names): number {
  const text = attribute(of, 'score');
  if (text === null) return byDefault;
  const score = parseScore(text);
  if (score === null)
    reading.error(
      'cib-bad-score',
      `${named(of)}: score "${text}" is invalid, expected ${SCORE_FORM}`,
      of,
    );
  return score ?? 0;
}

function readSet(
  set: XmlElement,
  score: number,
  { of, names }: { readonly of: XmlElement; readonly names: Names },
): readonly MemberSet[] {
  const target = names.reading.resolved(set);
  if (target === null) return [];
  const members = membersOfSet(of, target, names);
  if (members.length === 0) return [];
  return [
    {
      members,
      role: roleIn(target, 'role', names),
      isSequential: parseBoolean(attribute(target, 'sequential') ?? 'true') ?? true,
      score: scoreOf(target, score, names),
      isListed: attribute(target, 'ordering') === 'listed',
    },
  ];
}

/** Each member is placed with the one before it; with a negative score, away from all members before it. */
function pairsWithin(set: MemberSet, whole: Whole): readonly ColocationConstraint[] {
  if (!set.isSequential || set.score === 0) return [];
  const shared = { ...whole, dependentRole: set.role, primaryRole: set.role, score: set.score };
  const order = set.isListed ? set.members.toReversed() : set.members;
  return order.flatMap((dependent, index) => {
    const before =
      set.score < 0 ? order.slice(0, index) : order.slice(Math.max(0, index - 1), index);
    return before.map((primary) => ({ ...shared, dependent, primary }));
  });
}

/** The first member of the earlier set is placed with the last member of the later set. */
function pairsBetween(
  earlier: MemberSet,
  later: MemberSet,
  whole: Whole & { readonly score: number },
): readonly ColocationConstraint[] {
  if (whole.score === 0) return [];
  const dependents = earlier.isSequential ? earlier.members.slice(0, 1) : earlier.members;
  const primaries = later.isSequential ? later.members.slice(-1) : later.members;
  const roles = { dependentRole: earlier.role, primaryRole: later.role };
  return dependents.flatMap((dependent) =>
    primaries.map((primary) => ({ ...whole, ...roles, dependent, primary })),
  );
}
