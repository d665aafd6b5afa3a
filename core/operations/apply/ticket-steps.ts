/** Carries out the steps of `geo apply` that grant or revoke a ticket, or change its record of copies. */
import { routes } from '../../api/routes.ts';
import type { StepAction } from '../../apply/ring/plan.ts';
import { problem, type Problem } from '../../base/problem.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { memberAt, type OperationContext } from '../context.ts';
import { interrupted } from '../runner.ts';
import { setTimeout as pause } from 'node:timers/promises';
import { markCopyAt } from '../mark-copy.ts';

const [ANSWER_MS, AGAIN_MS] = [1000, 200];

/** The daemon ends each request in time, and the history names the user who has made it. */
export async function grantOrRevoke(
  context: OperationContext,
  { kind, ticket, site }: Extract<StepAction, { kind: 'grant' | 'revoke' }>,
  self: string,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const own = memberAt(context, self);
  const body = { site, waitMs: ANSWER_MS };
  const timeoutMs = ANSWER_MS + REQUEST_MS;
  let seen = await own.request(routes[kind], { params: { ticket }, body, timeoutMs });
  while (seen.ok && seen.value.state !== 'ended') {
    if (signal.aborted) return [interrupted];
    await pause(AGAIN_MS);
    seen = await own.request(routes.operation, { params: { id: seen.value.id } });
  }
  if (!seen.ok) return seen.error.problems;
  const { outcome, message } = seen.value;
  if (outcome === 'succeeded' || (kind === 'revoke' && outcome === 'not-owned')) return [];
  return outcome === 'commit-pending'
    ? untilHeld(context, { ticket, site }, signal)
    : [problem('booth-ticket-operation-failed', message ?? `its outcome is ${String(outcome)}`)];
}

/** A grant waits for the sites that do not answer, because one of them could hold the ticket. */
async function untilHeld(
  context: OperationContext,
  { ticket, site }: { readonly ticket: string; readonly site: string },
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  for (let untilMs = Infinity; !signal.aborted; await pause(AGAIN_MS)) {
    const seen = await memberAt(context, site).request(routes.ticket, { params: { ticket } });
    if (!seen.ok) return seen.error.problems;
    const { isHeldHere, leader, commitPendingMs } = seen.value;
    if (isHeldHere) return [];
    untilMs = Math.min(untilMs, performance.now() + (commitPendingMs ?? 0) + REQUEST_MS);
    if (leader !== site || performance.now() > untilMs)
      return [
        problem(
          'booth-ticket-operation-failed',
          `the grant has not taken effect; see "geo status ${ticket}"`,
        ),
      ];
    context.waitFor(`the grant of ${ticket}, which a silent site delays`, commitPendingMs);
  }
  return [interrupted];
}

export async function markCopy(
  context: OperationContext,
  { ticket, holder, site, isBehind }: Extract<StepAction, { kind: 'mark-copy' }>,
): Promise<readonly Problem[]> {
  const ring = await context.here().ring();
  if (!ring.ok) return ring.error;
  const stored = await markCopyAt(
    context,
    { ring: ring.value, ticket, at: holder },
    { site, isBehind },
  );
  return stored.ok ? [] : [stored.error];
}
