/** Asks a daemon over HTTP how the ring is: the one of this host, or the one named by `--node`. */
import type { Readiness } from '../../../ring/view/explanation.ts';
import type { RingDocument, TicketDocument } from '../../../ring/report/ring-documents.ts';
import { type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { localTimeText } from '../../../host/local-time.ts';
import { readinessOf } from '../../../client/ring-knowledge.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { findingWithRingName, ticketWithRingName } from './ring-name.ts';
import type { ShownRing } from './shown-status.ts';
import type { Call } from '../../terminal/command.ts';
import { selectedPeer } from '../../terminal/selected-peer.ts';

/** Which members can vote, and which problems the ring has. */
export async function ringReadiness(
  call: Pick<Call, 'flags' | 'here'> & Partial<Pick<Call, 'requestTimeoutMs'>>,
): Promise<Result<Readiness, readonly Problem[]>> {
  const found = await readinessOf(await selectedPeer(call), call.requestTimeoutMs ?? undefined);
  if (!found.ok) return found;
  const { configPath } = call.here;
  return ok({
    ...found.value,
    tickets: found.value.tickets.map((one) => ticketWithRingName(configPath, one)),
    findings: found.value.findings.map((one) => findingWithRingName(configPath, one)),
  });
}

/** Resolves with the ring in the form that `geo status` shows, with local times. */
export async function askToldRing(call: Call): Promise<Result<ShownRing, readonly Problem[]>> {
  const peer = await selectedPeer(call);
  if (!peer.ok) return err([peer.error]);
  const asked = await askRing(peer.value, call.requestTimeoutMs ?? undefined);
  if (!asked.ok) return asked;
  // Only JSON tells it, and finding out may start a process.
  const isAskedFor = call.format === 'json' && peer.value.kind === 'local';
  const holdsUsualLock = !isAskedFor || (await call.here.daemonPid()) !== null;
  return ok({ ...shownRing(asked.value), holdsUsualLock });
}

function shownRing({
  name,
  server,
  takenEpochMs,
  tickets,
  members,
}: RingDocument): Omit<ShownRing, 'holdsUsualLock'> {
  const timeOf = (spanMs: number | null): string | null =>
    spanMs === null ? null : localTimeText(Math.round((takenEpochMs + spanMs) / 1000) * 1000);
  const shownTicket = ({ ticket, state, leader, mode, ...left }: TicketDocument) => ({
    ticket,
    state,
    leader,
    expires: state === 'granted' ? timeOf(left.leaseLeftMs) : null,
    commitPendingUntil: timeOf(left.commitPendingMs),
    mode,
  });
  return {
    name,
    server,
    tickets: tickets.map(shownTicket),
    warnings: tickets
      .filter(({ claims }) => claims.length > 1)
      .map(({ ticket, claims }) => ({ ticket, sites: claims })),
    peers: members.flatMap(({ role, address, heard }) => {
      if (heard === null) return [];
      const { agoMs, sent, received } = heard;
      const lastReceived = localTimeText(agoMs === null ? 0 : takenEpochMs - agoMs);
      return [{ role, address, lastReceived, sent, received }];
    }),
  };
}
