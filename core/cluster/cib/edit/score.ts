/** Checks the scores that edits of a CIB are given. */
import { parseScore, SCORE_FORM } from '../value.ts';
import { type Findings, refuse } from './document.ts';

/** Refuses a text that is not a score. */
export function checkScore(score: string, where: string, findings: Findings): void {
  if (parseScore(score) !== null) return;
  refuse(findings, 'edit-value', `${where}: "${score}" is not a score, expected ${SCORE_FORM}`);
}

/** The score with the opposite sign, still as text: `INFINITY` becomes `-INFINITY`. */
export const negated = (score: string): string =>
  score.startsWith('-') ? score.slice(1) : `-${score}`;
