/** Adds what the keeper of a database knows to what the cluster knows. The cluster sees only whether the server runs. */
import type { Instant } from '../../base/instant.ts';
import type { KeeperReport } from '../member/keeper-report.ts';
import type { Member, Moment, TicketSlot } from '../member/model.ts';
import { NO_FLOOR } from '../wire/floor.ts';
import { concernsClients } from './database-troubles.ts';
import type { ClusterTicketReport, Obstacle } from './member-report.ts';

/** A keeper reports at least every `KEEPER_WAIT_MS`. */
export const KEEPER_SILENT_MS = 15_000;

export const recentKeeperReport = (
  { keeper }: TicketSlot,
  now: Instant,
): KeeperReport | undefined =>
  keeper !== undefined && now - keeper.at < KEEPER_SILENT_MS ? keeper.report : undefined;

const silent: Obstacle = {
  code: 'keeper-silent',
  message:
    'the keeper of the database does not report, so the state of the database is unknown; its disk may be stalled',
};

export function withKeeper(
  cluster: ClusterTicketReport,
  member: Member,
  slot: TicketSlot,
  { now }: Moment,
): ClusterTicketReport {
  const { resources } = cluster;
  const id = slot.keeper?.report.resource;
  // After a restart of the daemon, only the floor shows that there is a keeper to wait for.
  if (id === undefined && (slot.state.floor?.value ?? NO_FLOOR) === NO_FLOOR) return cluster;
  const own = resources.find((one) =>
    id === undefined ? mayHaveKeeper(one, cluster) : one.id === id,
  );
  // A cluster that does not answer lists no resource, but the keepers still depend on each other's notes.
  if (own === undefined && resources.length > 0) return cluster;
  const isActive = ['started', 'promoted'].includes(own?.state ?? '');
  const report = recentKeeperReport(slot, now);
  if (own?.isSwitchedOff === true) return withClientWarnings(cluster, report);
  if (report === undefined)
    return isActive && now - (member.servesSince ?? now) >= KEEPER_SILENT_MS
      ? withSilence(cluster, slot)
      : cluster;
  return overlaid(cluster, report, isActive);
}

function withSilence(cluster: ClusterTicketReport, { keeper }: TicketSlot): ClusterTicketReport {
  const { resources, obstacles } = cluster;
  const { resource, servesWithoutKeeper = false } = keeper?.report ?? {};
  if (!servesWithoutKeeper) return { ...cluster, obstacles: [...obstacles, silent] };
  const message =
    'the keeper does not report, so the state of the data is unknown; see the system log of this site';
  return {
    ...cluster,
    resources: resources.map((one) =>
      one.id === resource ? { ...one, servesWithoutKeeper } : one,
    ),
    obstacles: [...obstacles, { ...silent, message }],
  };
}

/** The keeper of a resource that is switched off still leads the clients of its site to the service. */
function withClientWarnings(
  cluster: ClusterTicketReport,
  report?: KeeperReport,
): ClusterTicketReport {
  if (report === undefined) return cluster;
  const keeper = { ...report.summary, declines: false };
  delete keeper.pendingClients;
  const warnings = report.warnings.filter(concernsClients);
  return { ...cluster, keeper, warnings: [...warnings, ...(cluster.warnings ?? [])] };
}

function overlaid(
  cluster: ClusterTicketReport,
  { resource, outage, faultEpochMs, summary, obstacles, warnings }: KeeperReport,
  isActive: boolean,
): ClusterTicketReport {
  return {
    ...cluster,
    keeper: summary,
    resources: cluster.resources.map((one) =>
      one.id === resource && isActive && outage !== undefined
        ? {
            ...one,
            state: 'started',
            isUnpromoted: true,
            wrong: outage,
            ...(faultEpochMs === undefined ? {} : { faultEpochMs }),
          }
        : one,
    ),
    // The cluster knows of a refusal only as a promotion score.
    obstacles: [
      ...obstacles,
      ...cluster.obstacles.filter(
        ({ code }) => summary.declines !== true || code !== 'resource-held-back',
      ),
    ],
    warnings: [...warnings, ...(cluster.warnings ?? [])],
  };
}

/** Only the holder gets the acks that show this. */
export const membersWithoutRecord = (
  { peers }: Member,
  { state }: TicketSlot,
): readonly Obstacle[] =>
  state.role !== 'leader' || (state.copies?.generation ?? 0) === 0
    ? []
    : [...peers.values()]
        .filter(({ ignoresCopies }) => ignoresCopies)
        .map(({ member: { address } }) => ({
          code: 'record-unsupported',
          message: `${address.text} runs booth or a release before 0.2.0, so the ring can accept neither a promotion nor the loss of a standby; upgrade that member`,
        }));

const mayHaveKeeper = (
  { id, state, isUnpromoted }: ClusterTicketReport['resources'][number],
  { definitions }: ClusterTicketReport,
): boolean =>
  (state === 'promoted' || isUnpromoted === true) &&
  definitions?.[id]?.agent.startsWith('ocf:geobooth:') === true;
