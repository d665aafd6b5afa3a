/** The HTTPS port of an arbitrator that serves many rings. It answers only `/livez` and `/metrics`. */
import type { RequestListener } from 'node:http';
import type { Problem, Result } from '../../core/base/problem.ts';
import { connectionGate } from '../../core/daemon/http/connection-limit.ts';
import { apiLimits } from '../../core/daemon/http/limits.ts';
import { type HttpsPlace, type Listening, listenRemotely } from '../../core/daemon/http/listen.ts';
import { openIdentity } from '../../core/daemon/http/load-certificate.ts';
import { bootClock } from '../../core/host/boot-clock.ts';
import { keptFor } from '../../core/host/timed-cache.ts';
import type { Moment } from '../../core/ring/member/model.ts';
import type { Metrics, Series } from '../../core/ring/metrics/families.ts';
import { refusals } from '../../core/ring/metrics/member-metrics.ts';
import { METRICS_TYPE, metricsTextOfRings } from '../../core/ring/metrics/text.ts';
import { readyDocument } from '../../core/ring/report/ring-snapshot.ts';
import type { RingFolder } from './ring-folder.ts';

const KEPT_MS = 1000;

function metricsOf({ rings, refused }: RingFolder, name: string, moment: Moment): Metrics {
  const member = rings.get(name)?.running.member;
  const common: Metrics = {
    ready: [[{}, Number(member !== undefined && readyDocument(member, moment).isReady)]],
    findings: refused.has(name) ? [[{ state: 'ring-refused', weight: 'error' }, 1]] : [],
  };
  if (member === undefined) return common;
  const heard = [...member.peers.values()].filter((peer) => peer.lastReceivedEpochMs > 0);
  return {
    ...common,
    peer_last_heard_timestamp_seconds: heard.map((peer): Series => [
      { peer: peer.member.address.text },
      peer.lastReceivedEpochMs / 1000,
    ]),
    packets_refused_total: refusals(member),
    ticket_term: [...member.tickets].map(([ticket, { state }]): Series => [{ ticket }, state.term]),
  };
}

function listenerFor(folder: RingFolder): RequestListener {
  const clock = bootClock();
  const metrics = keptFor(KEPT_MS, () => {
    const moment = { now: clock.now(), epochMs: clock.epochMs() };
    const names = [...new Set([...folder.rings.keys(), ...folder.refused])].toSorted();
    const text = metricsTextOfRings(names.map((name) => [name, metricsOf(folder, name, moment)]));
    return Promise.resolve(text);
  });
  return ({ url, method }, response) => {
    const answer = (status: number, type: string, text: string): void =>
      void response.writeHead(status, { 'content-type': type }).end(text);
    const path = method === 'GET' || method === 'HEAD' ? url?.split('?')[0] : null;
    if (path === '/metrics') return void metrics().then((text) => answer(200, METRICS_TYPE, text));
    if (path === '/livez') return answer(200, 'application/json', '{"isAlive":true}');
    const message =
      'this arbitrator serves many rings, and answers only /livez and /metrics; ask its operator to change the files of a ring';
    answer(404, 'application/json', JSON.stringify({ code: 'api-unknown', message }));
  };
}

/** `stateDir` has the certificate. */
export async function serveMetrics(
  folder: RingFolder,
  place: HttpsPlace & { readonly address: string },
  stateDir: string,
): Promise<Result<Listening, Problem>> {
  const identity = await openIdentity(stateDir, place.address);
  if (!identity.ok) return identity;
  const gate = connectionGate(apiLimits, () => performance.now());
  return listenRemotely(place, { pem: identity.value.pem, gate }, listenerFor(folder));
}
