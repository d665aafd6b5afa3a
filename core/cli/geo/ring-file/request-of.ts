/** Prepares what `geo apply`, `geo diff` and `geo export` share: their options, and the tokens of this site. */
import type { ApplyRequest } from '../../../operations/apply/request.ts';
import type { OperationContext } from '../../../operations/context.ts';
import { copyTokensOfNodes } from '../../../operations/trust/complete-trust.ts';
import { kindsOf, type Call } from '../../terminal/command.ts';

export async function requestOf(call: Call, context: OperationContext): Promise<ApplyRequest> {
  await copyTokensOfNodes(context);
  return {
    context: { ...context, kinds: await kindsOf(call) },
    isForced: call.flags.has('--force'),
    prunes: call.flags.has('--prune'),
    replacesData: call.flags.has('--replace-data'),
    skipsOffline: call.flags.has('--skip-offline'),
    epochMs: Date.now(),
  };
}
