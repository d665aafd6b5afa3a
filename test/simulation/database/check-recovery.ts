/**
 * Checks that a majority and a copy with every acknowledged commit end in a database that commits. The ledger of the clients says
 * which copy that is. Each exception names its source in the manual.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { CheckScene } from '../checkers/checker.ts';
import { createForgetfulMajority } from '../checkers/forgetful-majority.ts';
import { createOperatorBook } from '../checkers/operator-book.ts';
import { createPauses } from '../checkers/pauses.ts';
import { declaredStopMsOf } from '../../../site/simulation/plan.ts';
import type { SiteAgent } from './agent.ts';
import { hasRecord, RECORD_BYTES } from './records.ts';
import { CONDITIONS, suffers, type DatabaseSite, type DatabaseWorld } from './server.ts';

/** From the last change of the faults. It has room for a lease, a promotion that hangs, a wait of 30 s before a move, and that move. */
export const RECOVERY_MS = 180_000;
/** Once all faults have ended, a site that has had the promoted role for this long must commit. */
const PROMOTED_MS = 60_000;
/** Commits that have succeeded for this long after the last fault show that it has been overcome. */
const STEADY_MS = 6000;
/** If no recovery is possible, the faults last this long, so that a wrong takeover or a wrong status has time to show. */
const HOPELESS_MS = 45_000;
/** A start that advances ends after this time, which is well beyond the limit for one that does not. */
const SLOW_START_MS = 75_000;
/** A healthy primary of the model can miss a few turns. */
export const COMMIT_GAP_MS = 3000;

export function checkRecovery(world: DatabaseWorld, scene: CheckScene, all: readonly SiteAgent[]) {
  const { ring, reach, ticket, ledger } = world;
  const { book } = ledger;
  const { plan, nowMs } = scene;
  const [operators, pauses] = [createOperatorBook(nowMs, {}), createPauses(scene)];
  const forgetful = createForgetfulMajority(plan);
  const lastItemMs = Math.max(...plan.items.map(({ atMs }) => atMs));
  const limitMs = RECOVERY_MS + Math.max(...plan.hosts.map(declaredStopMsOf));
  const promotedSinceMs = new Map<SiteAgent, number>();
  let [healedMs, busyMs, failedMs, isSettled] = [Infinity, 0, 0, false];
  const isGranted = ({ name }: DatabaseSite): boolean =>
    hostOf(ring, name).running !== null &&
    hostOf(ring, name).cluster?.stored.get(ticket)?.granted === true;
  const isInMaintenance = ({ name }: DatabaseSite): boolean =>
    hostOf(ring, name).service.maintenances > 0;
  const peersOf = ({ name }: DatabaseSite): string[] =>
    reach.membersAt(name).filter((other) => !reach.wasSilent(other, name, 0));
  const hasMajority = (site: DatabaseSite): boolean =>
    !reach.isAiling(site.name) &&
    peersOf(site).includes(site.name) &&
    2 * peersOf(site).length > reach.membersAt(site.name).length;
  const isAble = (site: DatabaseSite): boolean =>
    hasMajority(site) &&
    !CONDITIONS.some((one) => one !== 'broken' && one !== 'lacksWal' && suffers(world, site, one));
  /** postgresql-failures.md: a site that is behind does not take over. Only the data of the marker could prove that it lacks no commit. */
  const isBarredByUnprovenMark = (site: DatabaseSite): boolean => {
    const [marker, { member, running }] = [book.markers.get(site.address), hostOf(ring, site.name)];
    const isMarked = running?.member.tickets.get(ticket)?.state.copies?.behind.includes(member.id);
    if (isMarked !== true || marker === undefined) return false;
    return !peersOf(site).includes(marker.name) || book.reverted.has(marker);
  };
  const mayTakeOver = (site: DatabaseSite): boolean => {
    const healthy = scene.hosts.filter(({ name }) => peersOf(site).includes(name));
    const holder = world.sites.find(isGranted);
    return (
      plan.failoverSites?.includes(site.name) !== false &&
      !isInMaintenance(site) &&
      // failover-policy.md: the ticket stays if an operator has stopped the service, or if a resource is unmanaged.
      !(holder !== undefined && (isInMaintenance(holder) || suffers(world, holder, 'off'))) &&
      // concepts.md: failover is paused while a silent site may be unable to stop the service.
      !(
        healthy.length < reach.membersAt(site.name).length && pauses.mayBePaused(ticket, healthy)
      ) &&
      !forgetful.blocks(ticket) &&
      !isBarredByUnprovenMark(site)
    );
  };
  const mayServe = ({ site, phase }: SiteAgent): boolean =>
    isGranted(site)
      ? !isInMaintenance(site) || (phase === 'primary' && site.process !== null)
      : mayTakeOver(site);
  const copiesBeside = (primary: DatabaseSite): DatabaseSite[] =>
    world.sites.filter(
      (site) =>
        isAble(site) &&
        !suffers(world, site, 'broken') &&
        peersOf(primary).includes(site.name) &&
        site.disk.system === primary.disk.system &&
        (site.process?.pausedLsn ?? null) === null &&
        !isInMaintenance(site),
    );
  const areEnough = (primary: DatabaseSite, copies: DatabaseSite[]): boolean =>
    copies.includes(primary) && copies.length >= world.minCopies;
  /** postgresql-failures.md: with `min-copies`, commits wait for a standby that lags on a slow link, and the primary stays. */
  const waitsForSlowLink = (holder: DatabaseSite): boolean => {
    const copies = copiesBeside(holder);
    const isLagging = ({ disk, linkLimits }: DatabaseSite): boolean =>
      linkLimits.length + holder.linkLimits.length > 0 &&
      holder.disk.last.lsn - disk.last.lsn > RECORD_BYTES.bulk;
    const current = copies.filter((one) => !isLagging(one));
    return areEnough(holder, copies) && !areEnough(holder, current);
  };
  /** postgresql-failures.md: with `min-copies`, commits wait while too few sites could serve together. */
  const hasEnoughCopies = (site: DatabaseSite): boolean =>
    world.minCopies === 1 ||
    (areEnough(site, copiesBeside(site)) && !world.sites.filter(isGranted).some(waitsForSlowLink));
  /** The site that the clients can expect to be served by, if no other one serves them. */
  const goodCopy = (): DatabaseSite | undefined =>
    operators.belief(ticket) !== 'held' || book.lostMs > book.acknowledgedMs
      ? undefined
      : all.find(
          (one) =>
            hasRecord(one.site.disk.last, book.acknowledged) &&
            !book.reverted.has(one.site) &&
            isAble(one.site) &&
            hasEnoughCopies(one.site) &&
            mayServe(one),
        )?.site;
  /** A holder that is cut off, or whose daemon is gone, still commits until its lease ends. */
  const leaseAtRiskMs = (): number =>
    book.primary !== null && !hasMajority(book.primary) ? (plan.tickets[0]?.expireMs ?? 0) : 0;
  /** With `nearby`, a distant standby must be current, but commits need not wait for it. */
  const isFollowing = ({ address, location }: DatabaseSite, { keeper, site }: SiteAgent): boolean =>
    keeper?.last?.note.awaits.includes(address) === true ||
    (plan.nearbyLagBytes !== undefined &&
      location !== site.location &&
      keeper?.last?.report.replicas.find((one) => one.site === address)?.state === 'async');
  const stragglers = (): SiteAgent[] => {
    const primary = all.find(({ site }) => site.process?.role === 'primary' && isGranted(site));
    return all.filter(
      ({ site, keeper }) =>
        primary !== undefined &&
        site !== primary.site &&
        peersOf(primary.site).includes(site.name) &&
        keeper?.last?.report.obstacles.some(({ code }) => code === 'data-ahead') !== true &&
        (!isFollowing(site, primary) || keeper?.last?.note.isStreaming !== true),
    );
  };
  const report = (text: string): void => {
    const states = all.map(
      ({ site, phase, keeper }) =>
        `${site.name} ${phase} ${keeper?.last?.report.obstacles.map(({ code }) => code).join('+') ?? ''}`,
    );
    scene.report(`${text} (${states.join(', ')})`);
    busyMs = nowMs();
  };
  const checkOutage = (site: DatabaseSite, forMs: number): void => {
    const agent = all.find((one) => one.site === site && isGranted(site));
    const promotedMs =
      nowMs() - Math.max(healedMs, (agent && promotedSinceMs.get(agent)) ?? nowMs());
    if (forMs > limitMs || Math.min(forMs, promotedMs) > PROMOTED_MS)
      report(
        `no commit${book.acknowledgedMs > nowMs() - forMs ? ' through a pooler' : ''} for ${String(Math.round(forMs / 1000))} s, although ${site.name} has every acknowledged commit and a majority`,
      );
  };
  const patienceMs = (site: DatabaseSite | undefined): number =>
    site === undefined ? HOPELESS_MS : busyMs === nowMs() ? SLOW_START_MS : Infinity;
  const notePromotions = (): void => {
    for (const one of all) {
      const { site, phase } = one;
      if (phase !== 'promote' && phase !== 'primary') promotedSinceMs.delete(one);
      else if (!promotedSinceMs.has(one)) promotedSinceMs.set(one, nowMs());
      // A start that advances may take hours.
      if (isGranted(site) && site.process?.isRecovering && !suffers(world, site, 'startHangs'))
        busyMs = nowMs();
    }
  };
  return {
    isSettled: () => isSettled,
    /** `servedMs`: when the last of the ways to the database has carried a commit. */
    tick: (servedMs: number): void => {
      notePromotions();
      const calmSinceMs = Math.max(reach.changedMs(), busyMs);
      if (nowMs() - servedMs > COMMIT_GAP_MS) failedMs = nowMs();
      const site = failedMs === nowMs() ? goodCopy() : undefined;
      if (site !== undefined) checkOutage(site, nowMs() - Math.max(calmSinceMs, servedMs));
      const isHealed = healedMs <= nowMs();
      const waitedMs = nowMs() - (isHealed ? healedMs : lastItemMs);
      isSettled =
        failedMs === nowMs()
          ? Math.min(waitedMs, nowMs() - servedMs) > patienceMs(site)
          : isHealed
            ? waitedMs > COMMIT_GAP_MS + 1000 && stragglers().length === 0
            : Math.min(waitedMs, nowMs() - failedMs) > STEADY_MS + leaseAtRiskMs();
    },
    observe: (seen: Observation): void => {
      for (const one of [operators, pauses, forgetful]) one.observe(seen);
      if (seen.kind === 'asked' && !('movedBy' in seen)) busyMs = nowMs();
      if (seen.kind === 'healed') [healedMs, isSettled] = [nowMs(), false];
      if (seen.kind !== 'ended') return;
      const isServing = nowMs() - book.acknowledgedMs <= 2 * COMMIT_GAP_MS;
      scene.measure(isServing ? 'ends with a primary' : 'ends without a primary', 1);
      if (isServing && !isSettled && book.lostMs < 0)
        for (const { site } of stragglers()) report(`${site.name} does not follow the primary`);
    },
  };
}
