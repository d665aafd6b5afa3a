/** Reads the options that `geo apply`, `geo diff` and `geo export` share. */
import type { ApplyRequest } from '../../../operations/apply/request.ts';
import type { OperationContext } from '../../../operations/context.ts';
import { copyTokensOfNodes } from '../../../operations/trust/complete-trust.ts';
import { kindsOf, type Call } from '../../terminal/command.ts';

export const requestOf = async (call: Call, context: OperationContext): Promise<ApplyRequest> => ({
  context: { ...context, kinds: await kindsOf(call) },
  isForced: call.flags.has('--force'),
  prunes: call.flags.has('--prune'),
  replacesData: call.flags.has('--replace-data'),
  skipsOffline: call.flags.has('--skip-offline'),
  epochMs: Date.now(),
});

/** A command without steps cannot plan to get the tokens that a member has left on another node of this site. */
export async function readingRequestOf(
  call: Call,
  context: OperationContext,
): Promise<ApplyRequest> {
  await copyTokensOfNodes(context);
  return requestOf(call, context);
}
