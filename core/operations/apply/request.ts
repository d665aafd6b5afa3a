/** What an operator asks of `geo apply`, `geo diff` or `geo export`. */
import type { PlanScene } from '../../apply/ring/plan.ts';
import type { OperationContext } from '../context.ts';

export interface ApplyRequest extends Pick<
  PlanScene,
  'isForced' | 'prunes' | 'replacesData' | 'skipsOffline' | 'epochMs'
> {
  readonly context: OperationContext;
}
