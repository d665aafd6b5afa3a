/** Edits colocation constraints (`rsc_colocation`), which keep resources together or apart. */
import { type XmlElement, attribute, element } from '../../xml/element.ts';
import {
  checkNames,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  idsOf,
} from './document.ts';
import {
  checkConstrained,
  constraintId,
  constraintsOf,
  refuseDuplicates,
  withConstraintsChanged,
} from './constraint.ts';
import type { NameValues } from './name-values.ts';
import {
  type ResourceSet,
  booleanWord,
  refuseEqualSets,
  setElements,
  setIdText,
} from './resource-set.ts';
import { readRole, roleWord } from './role.ts';
import { checkScore } from './score.ts';
import { unknownResources } from './meta.ts';

export interface NewColocation {
  readonly source: string;
  readonly target: string;
  /** The role as typed; null: none given. */
  readonly sourceRole: string | null;
  readonly targetRole: string | null;
  /** null: `INFINITY`. */
  readonly score: string | null;
  /** `score`, `influence`, `node-attribute`, `id`. */
  readonly options: NameValues;
}

/** Places `source` on the node of `target`, or, with a negative score, on another node. */
export function addColocation(root: XmlElement, wanted: NewColocation, isForced: boolean): Edit {
  const findings = startFindings(isForced);
  const { source, target, options } = wanted;
  const where = `colocation of "${source}" with "${target}"`;
  const allowed = ['id', 'influence', 'node-attribute', 'rsc-role', 'score', 'with-rsc-role'];
  checkNames(options.keys(), { where, allowed, isForceable: false }, findings);
  for (const id of [source, target]) checkConstrained(root, id, findings);
  const { score: givenScore, id: given, influence, ...rest } = Object.fromEntries(options);
  delete rest['rsc-role'];
  delete rest['with-rsc-role'];
  const score = givenScore ?? wanted.score ?? 'INFINITY';
  checkScore(score, where, findings);
  const [sourceRole, targetRole] = rolesOf(root, wanted, where, findings);
  const equal = constraintsOf(root, 'rsc_colocation').filter(
    (one) =>
      attribute(one, 'rsc') === source &&
      attribute(one, 'with-rsc') === target &&
      (attribute(one, 'rsc-role') ?? 'Started') === (sourceRole ?? 'Started') &&
      (attribute(one, 'with-rsc-role') ?? 'Started') === (targetRole ?? 'Started'),
  );
  refuseDuplicates(equal, findings);
  const made = `colocation-${source}-${target}-${wanted.score ?? 'INFINITY'}`;
  const constraint = element('rsc_colocation', {
    rsc: source,
    'with-rsc': target,
    score,
    'rsc-role': sourceRole,
    'with-rsc-role': targetRole,
    influence:
      influence === undefined ? null : booleanWord(influence, `${where}: influence`, findings),
    ...rest,
    id: constraintId(given ?? null, made, idsOf(root), findings),
  });
  return conclude(findings, withSectionChild(root, 'constraints', constraint));
}

/** When one role is typed in front of a resource, the other role is written too, as pcs does; options stay alone. */
function rolesOf(
  root: XmlElement,
  { sourceRole, targetRole, options }: NewColocation,
  where: string,
  findings: Findings,
): readonly [string | null, string | null] {
  const isRoled = sourceRole !== null || targetRole !== null;
  const role = (word: string | null, option: string): string | null => {
    const text = word ?? options.get(option) ?? (isRoled ? 'Started' : null);
    const read = text === null ? null : readRole(text, where, findings);
    return read === null ? null : roleWord(root, read);
  };
  return [role(sourceRole, 'rsc-role'), role(targetRole, 'with-rsc-role')];
}

/** Colocates sets of resources. */
export function addColocationSets(
  root: XmlElement,
  sets: readonly ResourceSet[],
  options: NameValues,
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  const where = 'colocation of sets';
  checkNames(options.keys(), { where, allowed: ['id', 'score'], isForceable: false }, findings);
  refuseEqualSets(root, 'rsc_colocation', sets, { findings });
  const ids = idsOf(root);
  const given = options.get('id') ?? null;
  const id = constraintId(given, setIdText('colocation', sets), ids, findings);
  const score = options.get('score') ?? 'INFINITY';
  checkScore(score, where, findings);
  const children = setElements(root, { constraint: id, sets }, ids, findings);
  const constraint = element('rsc_colocation', { id, score }, children);
  return conclude(findings, withSectionChild(root, 'constraints', constraint));
}

/** Deletes the colocations between two resources, in either direction; with one name, all colocations of it. */
export function removeColocations(root: XmlElement, source: string, target: string | null): Edit {
  const findings = startFindings();
  let count = 0;
  const changed = withConstraintsChanged(root, 'rsc_colocation', (one) => {
    const ends = [attribute(one, 'rsc'), attribute(one, 'with-rsc')];
    if (!ends.includes(source) || (target !== null && !ends.includes(target))) return one;
    count += 1;
    return null;
  });
  if (count === 0) {
    const pair = target === null ? `"${source}"` : `"${source}" with "${target}"`;
    refuse(
      findings,
      'edit-unknown',
      unknownResources(root, [source, target ?? source])[0] ??
        `there is no colocation of ${pair}; "geo constraint colocation config" lists all colocations`,
    );
  }
  return conclude(findings, changed);
}
