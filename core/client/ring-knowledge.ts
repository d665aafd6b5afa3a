/** Asks the daemon of this site what it knows of the other members, so that a command can predict its effect. */
import { askApi, type ApiPeer } from './ask-api.ts';
import { REQUEST_MS } from './dial.ts';
import type { Here } from './here/here.ts';
import type { RingKnowledge } from '../ring/readiness/reachability.ts';
import { ReportsDocument } from '../ring/report/heard-reports.ts';
import { askRing } from './ask-ring.ts';
import { peerOfSite } from './own-peer.ts';
import { type Problem, err, ok, type Result } from '../base/problem.ts';
import { Readiness } from '../ring/view/explanation.ts';

/** null: the daemon gives none. */
export async function reportsAt(
  peer: ApiPeer,
  timeoutMs = REQUEST_MS,
): Promise<ReportsDocument | null> {
  const reports = await askApi(peer, {
    method: 'GET',
    path: '/reports',
    timeoutMs,
    answer: ReportsDocument,
  });
  return reports.ok ? reports.value : null;
}

/** A warning is not worth a longer wait. */
const WARNING_MS = 3000;

export async function ownReports(here: Here): Promise<ReportsDocument | null> {
  const peer = await peerOfSite(here);
  return peer.ok ? reportsAt(peer.value, WARNING_MS) : null;
}

/** Its `config` is the file, which the daemon may not have loaded yet. null: the daemon does not answer. */
export async function ownKnowledge(
  here: Here,
  timeoutMs = WARNING_MS,
): Promise<RingKnowledge | null> {
  const [{ config }, peer] = await Promise.all([here.usableFile(), peerOfSite(here)]);
  if (config === null || !peer.ok) return null;
  const reports = await reportsAt(peer.value, timeoutMs);
  if (reports === null) return null;
  const ring = await askRing(peer.value, timeoutMs);
  return ring.ok ? { config, ring: ring.value, reports } : null;
}

export async function readinessOf(
  peer: Result<ApiPeer, Problem>,
  timeoutMs = REQUEST_MS,
): Promise<Result<Readiness, readonly Problem[]>> {
  if (!peer.ok) return err([peer.error]);
  const question = { method: 'GET', path: '/readiness', timeoutMs } as const;
  const answer = await askApi(peer.value, { ...question, answer: Readiness });
  return answer.ok ? ok(answer.value) : err(answer.error.problems);
}
