/** Describes the steps of a move for people. */
import type { OperationDocument } from './documents.ts';
import type { MoveStepDocument } from './move-documents.ts';
import { spanText } from '../base/span.ts';

interface StepWords {
  readonly doing: string;
  readonly done: string;
}

export const stepWords: Readonly<Record<MoveStepDocument['step'], StepWords>> = {
  check: { doing: 'checking both sites', done: 'both sites checked' },
  revoke: { doing: 'revoking the ticket at', done: 'revoked at' },
  drain: { doing: 'stopping its resources at', done: 'resources stopped at' },
  grant: { doing: 'granting the ticket to', done: 'granted to' },
  start: { doing: 'starting its resources at', done: 'resources started at' },
  stay: { doing: 'working at', done: 'worked at' },
  look: { doing: 'checking who holds the ticket', done: 'holder checked' },
};

/** The step under way, its duration so far, and how long the move may go on; null: no step is under way. */
export function presentStepText(
  { steps = [], untilEpochMs }: OperationDocument,
  nowEpochMs: number,
): string | null {
  const step = steps.at(-1);
  if (step?.endedEpochMs !== null) return null;
  const site = step.site === null ? '' : ` ${step.site}`;
  const detail = step.message === '' ? '' : `: ${step.message}`;
  const since = spanText(nowEpochMs - step.startedEpochMs);
  const left =
    untilEpochMs === undefined ? '' : `, at most ${spanText(untilEpochMs - nowEpochMs)} more`;
  return `${stepWords[step.step].doing}${site}, ${since}${left}${detail}`;
}
