/** Keeps two runs of `geo apply` apart. All runs lock the sites in the same order, so that one of them gets them all. */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { LockDocument, APPLY_LOCK_MS, type LockRequest } from '../../../api/task-routes.ts';
import { ok, type Result, problem, type Problem, err } from '../../../base/problem.ts';
import { spanText } from '../../../base/span.ts';
import { type ApiPeer, askApi, withUpgradeHint } from '../../../client/ask-api.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { tell, type Terminal } from '../../terminal/terminal.ts';
import type { Reach } from './reach-members.ts';

export interface SiteLocks {
  /** Returns why this run must not continue. */
  readonly renew: () => Promise<readonly Problem[]>;
  readonly release: () => Promise<void>;
}

const [PATIENCE_MS, AGAIN_MS] = [120_000, 500];

export async function lockSites(
  { members }: Reach,
  terminal: Terminal,
): Promise<Result<SiteLocks, readonly Problem[]>> {
  const sites = members
    .filter(({ role, isNew }) => role === 'site' && !isNew)
    .toSorted((a, b) => (a.address < b.address ? -1 : 1));
  const run = randomUUID();
  const held: ApiPeer[] = [];
  const atAll = async (action: LockRequest['action']): Promise<readonly Problem[]> =>
    (await Promise.all(held.map((peer) => ask(peer, { action, run })))).flat();
  const timer = setInterval(() => void atAll('renew'), APPLY_LOCK_MS / 4).unref();
  const release = async (): Promise<void> => {
    clearInterval(timer);
    await atAll('release');
  };
  for (const peer of sites.flatMap((site) => site.peer ?? [])) {
    const problems = await take(peer, run, terminal);
    if (problems.length > 0) return release().then(() => err(problems));
    held.push(peer);
  }
  return ok({ renew: () => atAll('renew'), release });
}

async function ask(peer: ApiPeer, request: Omit<LockRequest, 'host'>): Promise<readonly Problem[]> {
  const answer = await askApi(peer, {
    method: 'POST',
    path: '/apply/lock',
    body: { ...request, host: hostname() },
    timeoutMs: REQUEST_MS,
    answer: LockDocument,
  });
  if (!answer.ok) return answer.error.problems.map((found) => withUpgradeHint(peer, found));
  const { otherHost } = answer.value;
  return otherHost === null
    ? []
    : [
        problem(
          'apply-busy',
          `another run of geo apply, on ${otherHost}, has locked the ring; run this one again afterwards`,
        ),
      ];
}

async function take(peer: ApiPeer, run: string, terminal: Terminal): Promise<readonly Problem[]> {
  const untilMs = performance.now() + PATIENCE_MS;
  for (let tries = 0; ; tries += 1) {
    const problems = await ask(peer, { action: 'take', run });
    if (problems[0]?.code !== 'apply-busy' || performance.now() > untilMs) return problems;
    if (tries === 0)
      tell(terminal, 'info', `waiting up to ${spanText(PATIENCE_MS)} for another run of geo apply`);
    await pause(AGAIN_MS);
  }
}
