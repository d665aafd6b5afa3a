/** Reads order constraints (`rsc_order`); a constraint over sets becomes several pairs. */
import { type XmlElement, attribute, childrenNamed } from '../../xml/element.ts';
import { parseBoolean, parseScore } from '../value.ts';
import type { OrderConstraint, OrderedAction, OrderKind } from '../model.ts';
import { named } from './reading.ts';
import { type Names, membersOfSet, targetsOf } from './resource-names.ts';

interface MemberSet {
  readonly id: string;
  readonly members: readonly string[];
  readonly action: OrderedAction;
  readonly isSequential: boolean;
  readonly isAnyEnough: boolean;
  readonly whole: Whole;
}

type Whole = Pick<OrderConstraint, 'id' | 'kind' | 'isSymmetrical'>;

/** The pairs of one constraint; a set with `require-all=false` stays one step, as any one of its members is enough. */
export function readOrder(of: XmlElement, names: Names): readonly OrderConstraint[] {
  const kind = kindOf(of, names);
  const whole: Whole = {
    id: attribute(of, 'id') ?? '',
    kind,
    isSymmetrical: isSymmetrical(of, kind, null),
  };
  const written = childrenNamed(of, 'resource_set');
  const sets = written.flatMap((set) => readSet(set, whole, { of, names }));
  if (written.length > 0) {
    const between = sets.slice(1).flatMap((later, index) => {
      const earlier = sets[index];
      return earlier === undefined ? [] : stepsBetween(earlier, later);
    });
    return [...sets.flatMap(stepsWithin), ...between];
  }
  const firstAction = actionOf(of, 'first-action', 'start', names);
  const thenAction = actionOf(of, 'then-action', firstAction, names);
  const isAnyEnough = parseBoolean(attribute(of, 'require-all') ?? 'true') === false;
  const firsts = targetsOf(of, attribute(of, 'first') ?? '', names);
  const thens = targetsOf(of, attribute(of, 'then') ?? '', names);
  return firsts.flatMap((first) =>
    thens.map((then) => ({
      ...whole,
      first: { resources: [first], action: firstAction },
      then: { resources: [then], action: thenAction },
      isAnyEnough,
      setName: null,
    })),
  );
}

const kinds: readonly OrderKind[] = ['mandatory', 'optional', 'serialize'];

/** Older CIBs have a score in place of the kind: 0 is optional, anything else mandatory. */
function kindOf(of: XmlElement, { reading }: Names): OrderKind {
  const text = attribute(of, 'kind');
  if (text === null) {
    const score = parseScore(attribute(of, 'score') ?? 'INFINITY');
    return score === 0 ? 'optional' : 'mandatory';
  }
  const kind = kinds.find((known) => known === text.toLowerCase());
  if (kind === undefined) {
    reading.warn(
      'cib-bad-value',
      `${named(of)}: kind "${text}" is unknown, so Mandatory is used; expected Mandatory, Optional or Serialize`,
      of,
    );
  }
  return kind ?? 'mandatory';
}

function isSymmetrical(of: XmlElement, kind: OrderKind, parent: boolean | null): boolean {
  if (kind === 'serialize') return false;
  const text = attribute(of, 'symmetrical');
  return (text === null ? null : parseBoolean(text)) ?? parent ?? true;
}

const actions: readonly OrderedAction[] = ['start', 'stop', 'promote', 'demote'];

function actionOf(
  of: XmlElement,
  name: string,
  byDefault: OrderedAction,
  { reading }: Names,
): OrderedAction {
  const text = attribute(of, name);
  if (text === null) return byDefault;
  const action = actions.find((known) => known === text);
  if (action === undefined) {
    reading.error(
      'cib-bad-value',
      `${named(of)}: ${name} "${text}" is unknown, expected ${actions.join(', ')}`,
      of,
    );
  }
  return action ?? byDefault;
}

function readSet(
  set: XmlElement,
  parent: Whole,
  { of, names }: { readonly of: XmlElement; readonly names: Names },
): readonly MemberSet[] {
  const target = names.reading.resolved(set);
  if (target === null) return [];
  const members = membersOfSet(of, target, names);
  if (members.length === 0) return [];
  const hasKind = attribute(target, 'kind') !== null;
  const kind = hasKind ? kindOf(target, names) : parent.kind;
  return [
    {
      id: attribute(target, 'id') ?? '',
      members,
      action: actionOf(target, 'action', 'start', names),
      isSequential: parseBoolean(attribute(target, 'sequential') ?? 'true') ?? true,
      isAnyEnough: parseBoolean(attribute(target, 'require-all') ?? 'true') === false,
      whole: {
        id: parent.id,
        kind,
        isSymmetrical: isSymmetrical(target, kind, parent.isSymmetrical),
      },
    },
  ];
}

function stepsWithin(set: MemberSet): readonly OrderConstraint[] {
  if (!set.isSequential && set.whole.kind !== 'serialize') return [];
  return set.members.flatMap((then, index) => {
    const before =
      set.whole.kind === 'serialize'
        ? set.members.slice(0, index)
        : set.members.slice(Math.max(0, index - 1), index);
    return before.map((first) => pair(set.whole, [first, set.action], [then, set.action]));
  });
}

function stepsBetween(earlier: MemberSet, later: MemberSet): readonly OrderConstraint[] {
  const { whole } = earlier;
  if (earlier.isAnyEnough) {
    return [
      {
        ...whole,
        first: { resources: earlier.members, action: earlier.action },
        then: { resources: later.members, action: later.action },
        isAnyEnough: true,
        setName: earlier.id,
      },
    ];
  }
  const firsts = earlier.isSequential ? earlier.members.slice(-1) : earlier.members;
  const thens = later.isSequential ? later.members.slice(0, 1) : later.members;
  return firsts.flatMap((first) =>
    thens.map((then) => pair(whole, [first, earlier.action], [then, later.action])),
  );
}

const pair = (
  whole: Whole,
  [first, firstAction]: readonly [string, OrderedAction],
  [then, thenAction]: readonly [string, OrderedAction],
): OrderConstraint => ({
  ...whole,
  first: { resources: [first], action: firstAction },
  then: { resources: [then], action: thenAction },
  isAnyEnough: false,
  setName: null,
});
