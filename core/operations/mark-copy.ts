/** Records at the holder that the data of a site is behind or current, from any host. */
import { routes } from '../api/routes.ts';
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import { changeCopy, type CopyAsker } from '../client/ask-copies.ts';
import { memberAt, type OperationContext } from './context.ts';

/** If HTTPS fails, it tries the ring's port, which serves a holder that has no key of its own yet. */
export async function markCopyAt(
  context: OperationContext,
  holder: CopyAsker & { readonly at: string },
  { site, isBehind }: { readonly site: string; readonly isBehind: boolean },
): Promise<Result<null, Problem>> {
  const { ticket, at } = holder;
  const body = { site, isBehind };
  const sent = await memberAt(context, at).request(routes.markCopy, { params: { ticket }, body });
  if (sent.ok) return ok(null);
  const [failure] = sent.error.problems;
  if (failure?.code === 'copy-not-stored') return err(failure);
  const stored = await changeCopy(holder, { kind: isBehind ? 'behind' : 'current', site }, null);
  if (stored.ok || failure === undefined || stored.error.cause !== 'EACCES') return stored;
  const message = `${ticket}: the record of copies can be changed from this host only over HTTPS, but ${failure.message}`;
  return err(problem('copy-not-stored', message));
}
