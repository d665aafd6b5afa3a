/** Tries the predictions of many seeds, and sums up how they came out. */
import { tryPrediction } from './try-prediction.ts';

export interface PredictionSummary {
  readonly seeds: number;
  readonly right: number;
  /** Right ones that were made while a fault was in force. */
  readonly rightWhileAiling: number;
  /** The median of the time that a failover took, as a part of the predicted time. */
  readonly medianShare: number;
  readonly wrong: readonly string[];
}

/** Goes on until `count` predictions have been tried: in some seeds no member calls a site ready. */
export async function tryPredictions(from: number, count: number): Promise<PredictionSummary> {
  const wrong: string[] = [];
  const shares: number[] = [];
  let [seeds, right, rightWhileAiling] = [0, 0, 0];
  // A product that never calls a site ready must not keep this running.
  for (; right + wrong.length < count && seeds < 5 * count; seeds += 1) {
    const outcome = await tryPrediction(from + seeds);
    if (outcome.kind === 'wrong') wrong.push(`seed ${String(from + seeds)}: ${outcome.text}`);
    if (outcome.kind !== 'right') continue;
    right += 1;
    rightWhileAiling += Number(outcome.isAiling);
    shares.push(outcome.tookMs / outcome.withinMs);
  }
  const medianShare = shares.toSorted((a, b) => a - b)[Math.floor(shares.length / 2)] ?? 0;
  return { seeds, right, rightWhileAiling, medianShare, wrong };
}
