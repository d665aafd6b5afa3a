/** Adds the scores of location constraints to the candidates of resources. */
import {
  type Node,
  type Candidate,
  type Location,
  type Role,
  type Rsc,
  childrenOf,
  ROLE,
  type Run,
} from '../cluster/model.ts';
import { addScores, SCORE_INFINITY } from '../../cib/value.ts';
import { copyOf } from './influence.ts';

/** Adds to the score of a node, for the resource and everything in it. */
export function scoreNode(rsc: Rsc, node: Node, score: number): void {
  addTo(ownCandidates(rsc), new Map([[node, score]]));
  for (const child of childrenOf(rsc)) scoreNode(child, node, score);
}

/** The candidates of the resource, ready to be changed in place. */
function ownCandidates(rsc: Rsc): Map<Node, Candidate> {
  if (rsc.isSharingCandidates) rsc.candidates = copyOf(rsc.candidates);
  rsc.isSharingCandidates = false;
  return rsc.candidates;
}

/** Bans the resource from the node. */
export const ban = (rsc: Rsc, node: Node): void => {
  scoreNode(rsc, node, -SCORE_INFINITY);
};

/** Bans the resource from all nodes. */
export function banEverywhere(run: Run, rsc: Rsc): void {
  for (const node of run.nodes) ban(rsc, node);
}

/** Applies the locations of all resources. */
export function applyLocations(run: Run): void {
  for (const rsc of run.resources) applyOwnLocations(rsc);
}

function applyOwnLocations(rsc: Rsc): void {
  for (const location of rsc.locations) applyLocation(rsc, location);
  for (const child of childrenOf(rsc)) applyOwnLocations(child);
}

/** In a colocated group only the first member gets the scores, as the others follow it. */
function applyLocation(rsc: Rsc, location: Location): void {
  if (isAboutOtherRole(rsc, location.role)) return;
  addTo(ownCandidates(rsc), location.scores);
  if (rsc.kind === 'group') {
    const members = rsc.isColocated ? rsc.members.slice(0, 1) : rsc.members;
    for (const member of members) applyLocation(member, location);
    if (rsc.isColocated) for (const member of rsc.members.slice(1)) mention(member, location);
  } else {
    for (const child of childrenOf(rsc)) applyLocation(child, location);
  }
}

const isAboutOtherRole = (rsc: Rsc, role: Role): boolean =>
  role !== ROLE.unknown && role !== rsc.nextRole;

function addTo(candidates: Map<Node, Candidate>, scores: ReadonlyMap<Node, number>): void {
  for (const [node, score] of scores) {
    const candidate = candidates.get(node);
    if (candidate === undefined) candidates.set(node, { score, count: 0 });
    else candidate.score = addScores(candidate.score, score);
  }
}

/** In an asymmetric cluster, a node becomes a candidate only when a constraint names it. */
function mention(rsc: Rsc, { scores }: Location): void {
  for (const node of scores.keys()) {
    if (!rsc.candidates.has(node)) ownCandidates(rsc).set(node, { score: 0, count: 0 });
  }
}
