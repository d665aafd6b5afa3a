/**
 * Checks that a service on DRBD can always stop, and returns without an operator: during one fault, during several if docs/drbd.md promises
 * that, and with both disks in sync after all have ended.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { CheckScene } from '../checkers/checker.ts';
import { createOperatorBook } from '../checkers/operator-book.ts';
import { COMMIT_GAP_MS, RECOVERY_MS } from '../database/check-recovery.ts';
import type { DrbdRun } from './drbd.ts';
import { includes } from './node.ts';
import type { Site } from './site.ts';

/** DRBD needs up to 10 s to notice a lost link, a hung daemon costs two requests, and a hung keeper is replaced after 30 s. */
const STOP_MS = 60_000;
/** If no recovery is possible, the faults last this long, so that a wrong takeover has time to show. */
const HOPELESS_MS = 70_000;
/** A disk that keeps failing is tried again after two minutes. */
const RESYNC_MS = RECOVERY_MS + 60_000;

export function checkRecovery({ ring, ticket, sites, reach, ledger }: DrbdRun, scene: CheckScene) {
  const { plan, nowMs } = scene;
  const { book } = ledger;
  const operators = createOperatorBook(nowMs, {});
  const lastItemMs = Math.max(...plan.items.map(({ atMs }) => atMs));
  const isSingle = plan.items.filter((item) => item.atMs > 1000).length === 1;
  const leaseMs = plan.tickets[0]?.expireMs ?? 0;
  let [healedMs, askedMs, failedMs, isSettled] = [Infinity, 0, 0, false];
  const stateAt = ({ name }: Site) => hostOf(ring, name).running?.member.tickets.get(ticket)?.state;
  const isBehind = (site: Site): boolean =>
    sites.some((at) => stateAt(at)?.copies?.behind.includes(hostOf(ring, site.name).member.id));
  const hasMajority = ({ name }: Site): boolean =>
    !reach.isAiling(name) &&
    reach.membersAt(name).filter((other) => !reach.wasSilent(other, name, 0)).length >= 2;
  /** drbd.md: a site that is behind does not take over, and neither does a disk that has not met the other one since it was attached, unless it and the ring have recorded that it worked alone. */
  const mayServe = (site: Site): boolean => {
    const { disk, platter, isUncompared } = site.node;
    const hasMet = !isUncompared || site.notes.isConfirmed;
    const isCurrent = disk === 'UpToDate' && (hasMet || (platter.isAhead && sites.some(isBehind)));
    const isKnown = isCurrent || (disk === 'Consistent' && site.notes.isIntact);
    return (
      isKnown &&
      !platter.isBroken &&
      includes(platter.writes, book.acknowledged) &&
      !isBehind(site) &&
      hasMajority(site)
    );
  };
  // failover-policy.md: the ticket stays if an operator has stopped the service.
  const isExpected = (): boolean =>
    operators.belief(ticket) === 'held' &&
    !sites.some(({ isDisabled }) => isDisabled) &&
    (isSingle || healedMs <= nowMs() || sites.some(mayServe));
  const report = (text: string): void => {
    const states = sites.map(({ name, phase, node, keeper }) =>
      [
        name,
        phase,
        node.disk,
        node.link,
        ...(keeper?.last?.report.obstacles ?? []).map(({ code }) => code),
      ].join(' '),
    );
    scene.report(`${text} (${states.join(', ')})`);
    askedMs = nowMs();
  };
  const watchSite = (site: Site): void => {
    const { stop, name, keeper } = site;
    if (stop !== null && nowMs() - Math.max(stop.sinceMs, askedMs, reach.changedMs()) > STOP_MS)
      report(`${name} cannot stop`);
    const isUnusable = keeper?.last?.report.obstacles.some(({ code }) => code === 'copy-unusable');
    // drbd.md: after a forced grant, the operator settles a split brain.
    if (isUnusable === true && book.wasForced && !site.isReplacing)
      [site.isReplacing, askedMs] = [true, nowMs()];
    if (site.node.link === 'Connected') site.isReplacing = false;
  };
  const checkMove = (): void => {
    const move = plan.items.find((item) => item.kind === 'move');
    if (move !== undefined && !sites.some(({ name, isServing }) => name === move.to && isServing))
      report(`the move to ${move.to} has failed in a healthy ring`);
  };
  return {
    isSettled: () => isSettled,
    tick: (isMirrored: boolean): void => {
      sites.forEach(watchSite);
      const calmMs = nowMs() - Math.max(reach.changedMs(), askedMs, lastItemMs);
      const isDown = nowMs() - book.acknowledgedMs > COMMIT_GAP_MS;
      const isProtected = isMirrored && !isDown && !sites.some(isBehind);
      if (isProtected && nowMs() - askedMs > HOPELESS_MS) ledger.settle();
      if (isDown) failedMs = nowMs();
      const isDue = isExpected();
      if (isDue && Math.min(calmMs, nowMs() - book.acknowledgedMs) > RECOVERY_MS)
        report('no write for three minutes');
      const isHealed = healedMs <= nowMs();
      if (isHealed && isDue && !isProtected && calmMs > RESYNC_MS)
        report('the service is not protected again');
      const isSteady = Math.min(calmMs, nowMs() - failedMs) > leaseMs + 15_000;
      isSettled = isDue
        ? isHealed
          ? isProtected && calmMs > 5000
          : isSteady
        : calmMs > HOPELESS_MS;
    },
    observe: (seen: Observation): void => {
      operators.observe(seen);
      if (seen.kind === 'asked' && !('movedBy' in seen)) askedMs = nowMs();
      if (seen.kind === 'healed') [healedMs, isSettled] = [nowMs(), false];
      if (seen.kind === 'ended' && isSingle) checkMove();
      if (seen.kind === 'ended')
        scene.measure(
          failedMs < nowMs() - 1000 ? 'ends with a primary' : 'ends without a primary',
          1,
        );
    },
  };
}
