/** Turns location constraints, node health and stickiness into scores of nodes. */
import type { LocationConstraint, Rule } from '../../cib/model.ts';
import { nodeAttribute } from '../../cib/node-attribute.ts';
import { parseScore, addScores, SCORE_INFINITY } from '../../cib/value.ts';
import { nextRuleChange, ruleHolds, withSubmatches } from '../../cib/evaluate-rule.ts';
import { metaFlag, metaOf } from '../cluster/meta.ts';
import {
  type Node,
  type Location,
  type Rsc,
  ownParameters,
  primitivesIn,
  ROLE,
  type Run,
  noteRecheck,
  rscNamed,
} from '../cluster/model.ts';
import { roleFilter, withRole } from './colocation.ts';
import { stickinessOf } from '../cluster/build.ts';
import { scoreNode } from './location.ts';

export function readLocations(run: Run): void {
  for (const constraint of run.cib.locations) {
    for (const id of constraint.resources) {
      const named = rscNamed(run, id);
      if (named === null) continue;
      const rsc = withRole(named, constraint.role);
      rsc.locations.push(...locationsFor(run, rsc, constraint));
    }
  }
}

/** The id of the location that holds the scores of node health. */
export const BY_HEALTH = '#health';

/** Adds the health scores of nodes; with `allow-unhealthy-nodes`, negative scores are ignored. */
export function readHealth(run: Run): void {
  if (run.settings.health === null) return;
  for (const rsc of run.resources) {
    const isForgiving = metaFlag(run, rsc, 'allow-unhealthy-nodes', false);
    const scores = run.nodes.map((node) => {
      const score = node.health?.score ?? 0;
      return [node, isForgiving ? Math.max(0, score) : score] as const;
    });
    const health = { id: BY_HEALTH, scores: new Map(scores), role: ROLE.unknown };
    rsc.locations.push({ ...health, discovery: 'always' });
  }
}

function locationsFor(run: Run, rsc: Rsc, constraint: LocationConstraint): readonly Location[] {
  const { id, preference, discovery } = constraint;
  const role = filterOf(constraint.role);
  if (preference.kind === 'node') {
    const name = preference.node.toLowerCase();
    const node = run.nodes.find((one) => one.name.toLowerCase() === name);
    if (node === undefined) return [];
    return [{ id, scores: new Map([[node, preference.score]]), role, discovery }];
  }
  const submatches = constraint.submatches.get(rsc.id) ?? [];
  return preference.rules.map((rule) => ({
    id: rule.id,
    discovery,
    scores: scoresOf(run, rsc, rule, submatches),
    role: rule.role === null ? role : filterOf(rule.role),
  }));
}

/** The role that a constraint is limited to. `Unpromoted` is no limit, as every instance starts unpromoted. */
const filterOf = (role: LocationConstraint['role']): Location['role'] => {
  const filter = roleFilter(role);
  return filter === ROLE.unpromoted ? ROLE.unknown : filter;
};

function scoresOf(
  run: Run,
  rsc: Rsc,
  rule: Rule,
  submatches: readonly string[],
): ReadonlyMap<Node, number> {
  const scores = new Map<Node, number>();
  const [primitive] = primitivesIn(rsc);
  const cluster = { name: run.cib.properties.get('cluster-name') ?? null, dcUuid: run.cib.dcUuid };
  noteRecheck(run, nextRuleChange(rule, run.nowEpochS));
  for (const node of run.nodes) {
    const holds = ruleHolds(rule, {
      nowEpochS: run.nowEpochS,
      // Of a node that is not listed yet, rules know only the kind.
      attribute: (name) =>
        node.isListed || name === '#kind' ? nodeAttribute(cluster, node, name) : null,
      parameters: primitive === undefined ? new Map() : ownParameters(primitive, node),
      meta: (name) => metaOf(run, rsc, name),
      submatches,
    });
    if (!holds) continue;
    const score = scoreOf(rule, node, submatches);
    if (score !== null) scores.set(node, addScores(scores.get(node) ?? 0, score));
  }
  return scores;
}

function scoreOf(rule: Rule, node: Node, submatches: readonly string[]): number | null {
  // Only the score of a rule with "and" replaces the one that a node has while it is away.
  const isAway = !node.isOnline || node.isPending || node.isShuttingDown;
  if (isAway && node.kind === 'member' && !rule.isAnd) return -SCORE_INFINITY;
  if (rule.scoreAttribute === null) return rule.score ?? 0;
  const text = node.attributes.get(withSubmatches(rule.scoreAttribute, submatches));
  return text === undefined ? -SCORE_INFINITY : (parseScore(text) ?? 0);
}

/** Adds the resource-stickiness to the score of the node where a resource runs. */
export function readStickiness(run: Run, rsc: Rsc): void {
  for (const one of primitivesIn(rsc)) {
    const [node] = one.runningOn;
    if (!one.isManaged || one.runningOn.length !== 1 || node === undefined) continue;
    const score = stickinessOf(run, one);
    if (score < 1 || (!run.settings.isSymmetric && !one.candidates.has(node))) continue;
    scoreNode(one, node, score);
  }
}
