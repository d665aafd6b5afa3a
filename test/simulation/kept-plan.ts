/**
 * Plans kept as they were when they broke a promise. A seed is drawn anew each time; a kept plan stays
 * the same, whatever becomes of the drawing.
 */
import { readFileSync } from 'node:fs';
import type { Plan } from '../../site/simulation/plan.ts';

export interface KeptPlan extends Plan {
  /** The promise it broke, and how. */
  readonly found: string;
}

/** JSON with a line for each host, ticket and item. */
export function keptPlanText({ found, ...plan }: KeptPlan): string {
  const parts = Object.entries({ found, ...plan }).map(
    ([name, value]) => `${JSON.stringify(name)}: ${partText(value)}`,
  );
  return `{\n${parts.join(',\n')}\n}\n`;
}

function partText(value: unknown): string {
  if (!Array.isArray(value) || typeof value[0] !== 'object') return JSON.stringify(value);
  return `[\n${value.map((one) => `  ${JSON.stringify(one)}`).join(',\n')}\n]`;
}

/** The file must be one that `keptPlanText` made. */
export const readKeptPlan = (path: string): KeptPlan =>
  JSON.parse(readFileSync(path, 'utf8')) as KeptPlan;
