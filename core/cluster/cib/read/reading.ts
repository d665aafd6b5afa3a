/** The state that all readers of a CIB share: elements by id, the time for rules, and the problems found so far. */
import { type Problem, problem, warning } from '../../../base/problem.ts';
import { type XmlElement, attribute, childElements } from '../../xml/element.ts';
import { isBeyondInfinity, parseScore, SCORE_INFINITY, scoreText } from '../value.ts';
import type { Code } from '../../../base/codes.ts';
import { atElement } from '../problem-place.ts';

export interface Reading {
  /** The first element with the id. */
  readonly byId: ReadonlyMap<string, XmlElement>;
  /** Elements that tie resources to a ticket, wherever they stand. */
  readonly ticketed: readonly XmlElement[];
  readonly problems: readonly Problem[];
  error(code: Code, message: string, of?: XmlElement): void;
  warn(code: Code, message: string, of?: XmlElement): void;
  /** Warns that Pacemaker would run a resource without its ticket. */
  warnUnguarded(code: Code, message: string, of?: XmlElement): void;
  readonly unguarded: readonly Problem[];
  /** Warns that this version ignores `what`. */
  unsupported(what: string, of: XmlElement): void;
  /** The element itself, or the one that its `id-ref` names; null, with an error, when that does not exist. */
  resolved(of: XmlElement): XmlElement | null;
  readonly moment: RuleMoment | null;
  /** Remembers that parameters depend on attributes of the node. */
  noteNodeRule(): void;
  readonly hasNodeRules: boolean;
  /** Remembers that a rule may change the result of the reading at this time. */
  noteChangeAt(epochS: number): void;
  /** The earliest of these times; null when there is none. */
  readonly changeAtEpochS: number | null;
}

/** The time, and optionally the node, for which rules are evaluated. */
export interface RuleMoment {
  readonly nowEpochS: number;
  /** By how much the host's clock is ahead of UTC now, which Pacemaker applies to all times; absent: UTC. */
  readonly offsetS?: number;
  /** Evaluates rules for this node only; absent: for all nodes. */
  readonly node?: string;
}

/** Warns that a site of one host ignores `what`. */
export const needsCluster = ({ warn }: Reading, what: string, of: XmlElement): void =>
  warn('cib-needs-cluster', `${what} needs a Pacemaker cluster: a site of one host ignores it`, of);

/** How messages name an element: `nvpair "x"`. */
export const named = (of: XmlElement): string =>
  `${of.name} "${attribute(of, 'id') ?? '(without id)'}"`;

/** The `id` of these elements is not unique: nodes have ids of their own, the others refer to another element. */
const withoutOwnId = new Set(['node', 'resource_ref', 'obj_ref', 'role', 'role_ref']);

function scoreBeyondInfinity(of: XmlElement): readonly Problem[] {
  const score = attribute(of, 'score');
  if (score === null || !isBeyondInfinity(score)) return [];
  const counted = scoreText(parseScore(score) ?? 0);
  const message = `${named(of)}: score "${score}" exceeds the limit of ${SCORE_INFINITY} and counts as ${counted}`;
  return [atElement(of, warning('cib-score-range', message))];
}

/** Indexes the elements of the CIB by id, and reports duplicate ids. */
export function startReading(parts: readonly XmlElement[], moment: RuleMoment | null): Reading {
  const byId = new Map<string, XmlElement>();
  const problems: Problem[] = [];
  const unguarded: Problem[] = [];
  let changeAtEpochS: number | null = null;
  let hasNodeRules = false;
  const owners = new Map<XmlElement, XmlElement>();
  const ticketed: XmlElement[] = [];
  const error = (code: Code, message: string, of?: XmlElement): void => {
    problems.push(atElement(of, problem(code, message)));
  };
  const warn = (code: Code, message: string, of?: XmlElement): void => {
    problems.push(atElement(of, warning(code, message)));
  };
  const note = (of: XmlElement, owner: XmlElement): void => {
    if (attribute(of, 'id-ref') !== null) owners.set(of, owner);
    if (of.name === 'rsc_ticket' || attribute(of, 'ticket') !== null) ticketed.push(of);
    const id = attribute(of, 'id');
    if (id === null || withoutOwnId.has(of.name)) return;
    problems.push(...scoreBeyondInfinity(of));
    const first = byId.get(id);
    if (first === undefined) byId.set(id, of);
    else {
      const message = `id "${id}" is used by ${first.name} and ${of.name}; rename one of them`;
      const element = { tag: of.name, attribute: 'id', value: id, afterId: id } as const;
      problems.push({ ...problem('cib-duplicate-id', message), element });
    }
  };
  for (const part of parts) index(part, part, note);
  return {
    byId,
    ticketed,
    problems,
    error,
    warn,
    unguarded,
    warnUnguarded(code, message, of) {
      for (const list of [problems, unguarded]) list.push(atElement(of, warning(code, message)));
    },
    unsupported(what, of) {
      warn('cib-unsupported', `${what} is ignored: this version does not support it`, of);
    },
    resolved(of) {
      const reference = attribute(of, 'id-ref');
      if (reference === null) return of;
      const target = byId.get(reference);
      if (target?.name === of.name) return target;
      const owner = owners.get(of) ?? of;
      const whose = attribute(owner, 'id') === null ? owner.name : named(owner);
      const message = `${whose} refers to ${of.name} "${reference}", which does not exist; add it or delete the reference`;
      const afterId = attribute(owner, 'id') ?? '';
      const element = { tag: of.name, attribute: 'id-ref', value: reference, afterId } as const;
      problems.push({ ...problem('cib-missing-reference', message), element });
      return null;
    },
    moment,
    noteNodeRule() {
      hasNodeRules = true;
    },
    get hasNodeRules() {
      return hasNodeRules;
    },
    noteChangeAt(epochS) {
      changeAtEpochS = Math.min(epochS, changeAtEpochS ?? epochS);
    },
    get changeAtEpochS() {
      return changeAtEpochS;
    },
  };
}

/** Visits each element with its owner, the nearest element around it that has an id. */
function index(
  of: XmlElement,
  owner: XmlElement,
  found: (of: XmlElement, owner: XmlElement) => void,
): void {
  found(of, owner);
  const isNamed = attribute(of, 'id') !== null || attribute(owner, 'id') === null;
  for (const child of childElements(of)) index(child, isNamed ? of : owner, found);
}
