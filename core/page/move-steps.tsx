/** A move as it happens: its steps, and a button that calls it off. */
import type { OperationDocument } from '../api/documents.ts';
import { stepWords } from '../api/move-step-text.ts';
import { ask } from './ask.ts';
import { useClock } from './clock.ts';
import { useNamed } from './ring-map.tsx';
import { spanText } from '../base/span.ts';

interface MoveStepsProps {
  readonly move: OperationDocument;
  readonly mayCancel: boolean;
}

export function MoveSteps({ move, mayCancel }: MoveStepsProps) {
  const { id, from, site, state, outcome, message, steps = [], user } = move;
  const named = useNamed();
  const hasFailed = outcome !== null && outcome !== 'succeeded';
  return (
    <details class={`move ${hasFailed ? 'error' : ''}`} open={state !== 'ended' || hasFailed}>
      <summary>
        {state === 'ended' ? 'Move' : 'Moving'} from {named(from ?? '')} to {named(site)}, by {user}
        {message !== null && `: ${named(message)}`}
      </summary>
      <ol>
        {steps.map((step) => (
          <Step key={`${step.step} ${String(step.startedEpochMs)}`} {...step} />
        ))}
      </ol>
      {state === 'under-way' && mayCancel && (
        <button type="button" onClick={() => void ask(`operations/${id}`, 'DELETE')}>
          Cancel: back to {named(from ?? '')}
        </button>
      )}
    </details>
  );
}

function Step(step: NonNullable<OperationDocument['steps']>[number]) {
  useClock();
  const named = useNamed();
  const { doing, done } = stepWords[step.step];
  const isDone = step.endedEpochMs !== null && !step.hasFailed;
  const tookMs = (step.endedEpochMs ?? Date.now()) - step.startedEpochMs;
  return (
    <li class={step.hasFailed ? 'error' : isDone ? 'done' : 'doing'}>
      {isDone ? done : doing} {named(step.site ?? '')} <span class="took">{spanText(tookMs)}</span>
      {step.message !== '' && <small>{named(step.message)}</small>}
    </li>
  );
}
