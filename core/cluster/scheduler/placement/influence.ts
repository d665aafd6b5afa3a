/** Lets the scores of dependent resources influence the placement of their primary. */
import {
  type Node,
  isUsable,
  type Candidate,
  type Rsc,
  type Run,
  type Colocation,
} from '../cluster/model.ts';
import { addScores, SCORE_INFINITY } from '../../cib/value.ts';
import { dependenciesOf, dependentsOf, isInfluential, placeOf } from './colocation.ts';

type Candidates = Map<Node, Candidate>;

export interface Influence {
  readonly colocation: Colocation;
  readonly factor: number;
  /** Ignores the source when its scores would leave no usable node. */
  readonly isDroppable: boolean;
  /** Counts only positive influence. */
  readonly isOnlyPositive: boolean;
  /** Continues with the primaries of the source instead of its dependents. */
  readonly followsPrimaries: boolean;
  /** As older versions: what is colocated with a whole group counts for that group, but not for its primaries. */
  readonly endsAtGroups?: boolean;
}

/** Adds the scores of a dependent to those of its primary. */
export function addDependentWishes(run: Run, rsc: Rsc, colocation: Colocation): void {
  if (!isInfluential(colocation)) return;
  rsc.candidates = mergeScores(colocation.dependent, rsc, rsc.candidates, {
    colocation,
    factor: colocation.score / SCORE_INFINITY,
    isDroppable: true,
    isOnlyPositive: rsc.kind === 'clone',
    followsPrimaries: false,
    endsAtGroups: run.isOlderPacemaker,
  });
}

/** The scores of a resource including those of its primaries; for a group, the scores of its last member. */
export function scoresWithPrimaries(rsc: Rsc): Candidates {
  const last = rsc.kind === 'group' ? rsc.members.at(-1) : undefined;
  if (last !== undefined) return scoresWithPrimaries(last);
  const influence = { factor: 1, isDroppable: true, isOnlyPositive: false, followsPrimaries: true };
  let scores = copyOf(rsc.candidates);
  for (const colocation of dependenciesOf(rsc)) {
    const factor = colocation.score / SCORE_INFINITY;
    scores = mergeScores(colocation.primary, rsc, scores, { ...influence, colocation, factor });
  }
  return scores;
}

/** Adds the scores of `source`, and of the resources colocated with it, to `scores`. */
export const mergeScores = (
  source: Rsc,
  target: Rsc,
  scores: Candidates,
  influence: Influence,
): Candidates => withoutSpoilt(merge(source, target, scores, influence));

/** Follows the colocations in depth, without recursion: a chain of them may be longer than the stack. */
function merge(source: Rsc, target: Rsc, scores: Candidates, influence: Influence): Candidates {
  const path: Visit[] = [];
  let merged = scores;
  const enter = (rsc: Rsc, by: Influence): void => {
    const isFromEnd = by.followsPrimaries;
    const member = rsc.kind === 'group' ? rsc.members.at(isFromEnd ? -1 : 0) : rsc;
    if (member === undefined || member.isMerging) return;
    const added = addMatching(member, merged, by);
    const isUsable = isAnyUsable(added);
    if (isUsable || !by.isDroppable) merged = added;
    if (!isUsable) return;
    member.isMerging = true;
    const links = isFromEnd ? dependenciesOf(member) : dependentsOf(member);
    path.push({ rsc: member, links: links.values(), influence: by });
  };
  enter(source, influence);
  for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
    const { done, value: link } = last.links.next();
    if (done === true) {
      last.rsc.isMerging = false;
      path.pop();
      continue;
    }
    const other = influence.followsPrimaries ? link.primary : link.dependent;
    const isOfOtherGroup = link.primary.kind === 'group' && link.primary !== target.parent;
    if (influence.endsAtGroups === true && isOfOtherGroup) continue;
    if (other !== target && isInfluential(link)) enter(other, influenceOf(link, last.influence));
  }
  return merged;
}

interface Visit {
  readonly rsc: Rsc;
  readonly links: Iterator<Colocation, undefined>;
  readonly influence: Influence;
}

/** Each colocation counts with its own score; earlier ones only decide the sign. */
const influenceOf = (
  link: Colocation,
  { factor, isOnlyPositive, followsPrimaries }: Influence,
): Influence => ({
  colocation: link,
  factor: (Math.sign(factor) * link.score) / SCORE_INFINITY,
  isDroppable: true,
  isOnlyPositive,
  followsPrimaries,
});

/** Adds the source's best score for the place of each node, times the factor; the result is rounded away from zero. */
function addMatching(
  source: Rsc,
  scores: Candidates,
  { colocation, factor, isOnlyPositive }: Influence,
): Candidates {
  if (isIndifferent(source, scores)) return scores;
  const best = bestByPlace(source, colocation);
  const merged: Candidates = new Map();
  for (const [node, candidate] of scores) {
    const place = placeOf(node, colocation.attribute);
    const wish = best.get(place) ?? -SCORE_INFINITY;
    merged.set(node, {
      ...candidate,
      score: withWish(candidate.score, wish, { factor, isOnlyPositive }),
    });
  }
  return merged;
}

/** True when the source likes all nodes the same, so that it changes nothing. */
function isIndifferent({ candidates }: Rsc, scores: Candidates): boolean {
  for (const node of scores.keys()) {
    if (candidates.get(node)?.score !== 0 || !isUsable(node)) return false;
  }
  return true;
}

function withWish(
  score: number,
  wish: number,
  { factor, isOnlyPositive }: Pick<Influence, 'factor' | 'isOnlyPositive'>,
): number {
  if (score === SPOILT) return score;
  // A node does not become better because a resource to be avoided cannot run there.
  if (factor < 0 && wish < 0) return score;
  const exact = factor * wish;
  const rounded = Math.sign(exact) * Math.round(Math.abs(exact));
  const change = rounded === 0 && wish !== 0 ? Math.sign(factor) : rounded;
  const sum = addScores(score, Math.max(-SCORE_INFINITY, Math.min(SCORE_INFINITY, change)));
  if (!isOnlyPositive || sum >= 0) return sum;
  return score > 0 ? SPOILT : score;
}

/** Marks a score that became negative although only positive influence counts. */
const SPOILT = -100 * SCORE_INFINITY;

/** Replaces marked scores by 1, the smallest positive score. */
function withoutSpoilt(scores: Candidates): Candidates {
  for (const candidate of scores.values()) if (candidate.score === SPOILT) candidate.score = 1;
  return scores;
}

/** The best score of the source for each place with a usable node. */
function bestByPlace(source: Rsc, colocation: Colocation): ReadonlyMap<string | null, number> {
  const best = new Map<string | null, number>();
  const add = (candidates: Candidates): void => {
    for (const [node, { score }] of candidates) {
      const place = placeOf(node, colocation.attribute);
      if (!isUsable(node)) continue;
      if (score > (best.get(place) ?? -SCORE_INFINITY)) best.set(place, score);
    }
  };
  add(source.candidates);
  return best;
}

export function isAnyUsable(candidates: ReadonlyMap<Node, Candidate>): boolean {
  for (const [node, { score }] of candidates) if (score >= 0 && isUsable(node)) return true;
  return false;
}

export const copyOf = (candidates: ReadonlyMap<Node, Candidate>): Candidates =>
  new Map([...candidates].map(([node, candidate]) => [node, { ...candidate }]));
