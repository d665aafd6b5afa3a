/** Reads the options that `geo apply`, `geo diff` and `geo export` share. */
import type { ApplyRequest } from '../../../operations/apply/request.ts';
import type { OperationContext } from '../../../operations/context.ts';
import type { Call } from '../../terminal/command.ts';

export const requestOf = ({ flags }: Call, context: OperationContext): ApplyRequest => ({
  context,
  isForced: flags.has('--force'),
  prunes: flags.has('--prune'),
  replacesData: flags.has('--replace-data'),
  skipsOffline: flags.has('--skip-offline'),
  epochMs: Date.now(),
});
