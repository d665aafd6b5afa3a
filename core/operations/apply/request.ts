/** What an operator asks of `geo apply`, `geo diff` or `geo export`. */
import type { PlanInput } from '../../apply/ring/plan.ts';
import type { OperationContext } from '../context.ts';

export interface ApplyRequest extends Pick<
  PlanInput,
  'isForced' | 'prunes' | 'replacesData' | 'skipsOffline' | 'epochMs'
> {
  readonly context: OperationContext;
}
