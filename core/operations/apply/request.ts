/** What an operator asks of `geo apply`, `geo diff` or `geo export`. */
import type { PlanInput } from '../../apply/ring/plan.ts';
import type { DataOperations } from '../data-kind.ts';
import type { OperationContext } from '../context.ts';

export interface ApplyContext extends OperationContext {
  readonly kinds: readonly DataOperations[];
}

export interface ApplyRequest extends Pick<
  PlanInput,
  'isForced' | 'prunes' | 'replacesData' | 'skipsOffline' | 'epochMs'
> {
  readonly context: ApplyContext;
}
