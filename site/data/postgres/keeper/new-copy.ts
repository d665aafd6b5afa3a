/** Replaces the data of a standby, which the step has found to be dispensable. */
import { installCopy, stageCopy } from '../copy/make-copy.ts';
import { planCopy } from '../copy/plan-copy.ts';
import type { ActionResult, KeeperAction } from '../decide/actions.ts';
import { separateWalOf } from '../server/layout.ts';
import type { Watched } from './observe.ts';

export async function copyAgain(
  watched: Watched,
  { upstream: { host }, neighbour }: Extract<KeeperAction, { kind: 'copy' }>,
): Promise<ActionResult> {
  const server = watched.resource;
  try {
    const waldir = separateWalOf(server);
    const plan = await planCopy({
      server,
      host,
      neighbour,
      waldir,
      isSetUp: true,
      suffix: null,
      doubt: null,
    });
    await stageCopy(plan, { onPercent: (percent) => void (watched.copiedPercent = percent) });
    await installCopy(plan);
    return {};
  } finally {
    [watched.subject, watched.copiedPercent, watched.started] = ['', null, null];
  }
}
