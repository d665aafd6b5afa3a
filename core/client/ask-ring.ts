/** Asks a member over HTTP what it knows of the ring. */
import { type Problem, err, type Result } from '../base/problem.ts';
import { RingDocument } from '../ring/report/ring-documents.ts';
import { askApi, type ApiPeer } from './ask-api.ts';
import { REQUEST_MS } from './dial.ts';

export async function askRing(
  peer: ApiPeer,
  timeoutMs = REQUEST_MS,
): Promise<Result<RingDocument, readonly Problem[]>> {
  const question = { method: 'GET', path: '/ring', timeoutMs, answer: RingDocument } as const;
  const ring = await askApi(peer, question);
  return ring.ok ? ring : err(ring.error.problems);
}
