/**
 * Keeps two changes of a ring apart. All runs lock the sites in the same order, so that one of them gets them all.
 * A site that does not answer, or has no lock, is left out: the operation decides whether it can do without that site.
 */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { APPLY_LOCK_MS, type LockRequest, taskRoutes } from '../api/task-routes.ts';
import { err, ok, problem, type Problem, type Result } from '../base/problem.ts';
import { spanText } from '../base/span.ts';
import type { MemberHandle } from '../client/member-handle.ts';
import { memberAt, type OperationContext } from './context.ts';
import { interrupted, type RingLock } from './runner.ts';

const [PATIENCE_MS, AGAIN_MS] = [120_000, 500];
/** Short, because each site that is down delays the change by this time. */
const ANSWER_MS = 3000;

export async function lockRing(
  context: OperationContext,
  signal: AbortSignal,
): Promise<Result<RingLock, readonly Problem[]>> {
  const run = randomUUID();
  const held: MemberHandle[] = [];
  const atAll = async (action: LockRequest['action']): Promise<readonly Problem[]> =>
    (await Promise.all(held.map((site) => ask(site, action, run)))).flatMap((one) => one ?? []);
  const timer = setInterval(() => void atAll('renew'), APPLY_LOCK_MS / 4).unref();
  const release = async (): Promise<void> => {
    clearInterval(timer);
    await atAll('release');
  };
  for (const site of await sitesInOrder(context)) {
    const problems = await take(site, run, context, signal);
    if (problems?.length === 0) held.push(site);
    else if (problems !== null) return release().then(() => err(problems));
  }
  return ok({ renew: () => atAll('renew'), release });
}

async function sitesInOrder(context: OperationContext): Promise<readonly MemberHandle[]> {
  const ring = await context.here().ring();
  return (ring.ok ? ring.value.config.members : [])
    .flatMap(({ role, address }) => (role === 'site' ? address.text : []))
    .toSorted()
    .map((address) => memberAt(context, address));
}

/** null: the site has not answered. */
async function ask(
  site: MemberHandle,
  action: LockRequest['action'],
  run: string,
): Promise<readonly Problem[] | null> {
  const body = { action, run, host: hostname() };
  const answer = await site.request(taskRoutes.applyLock, { body, timeoutMs: ANSWER_MS });
  if (!answer.ok) return null;
  const { otherHost } = answer.value;
  const message =
    action === 'take'
      ? `another command, on ${String(otherHost)}, is changing the ring; run this one again afterwards`
      : `another command, on ${String(otherHost)}, has changed the ring while this one had stalled; check what it did before you repeat this one`;
  return otherHost === null ? [] : [problem('apply-busy', message)];
}

async function take(
  site: MemberHandle,
  run: string,
  { inform }: OperationContext,
  signal: AbortSignal,
): Promise<readonly Problem[] | null> {
  const untilMs = performance.now() + PATIENCE_MS;
  for (let tries = 0; !signal.aborted; tries += 1) {
    const problems = await ask(site, 'take', run);
    if (!problems?.length || performance.now() > untilMs) return problems;
    if (tries === 0)
      inform(`waiting up to ${spanText(PATIENCE_MS)} for another command that changes the ring`);
    await pause(AGAIN_MS);
  }
  return [interrupted];
}
