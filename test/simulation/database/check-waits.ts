/** Checks that load and slow links alone never hold commits up for long, never cause a failover, and never leave the check OK meanwhile. */
import type { Observation } from '../../../site/simulation/observation.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import type { CheckScene } from '../checkers/checker.ts';
import { isCheckOk } from './check-status.ts';
import { loadFaults } from './faults.ts';
import type { DatabaseSite, DatabaseWorld } from './server.ts';

const WAIT_MS_MAX = 15_000;
/** By then the ring has overcome any other fault. */
const AFTERMATH_MS = 60_000;
const ASK_EVERY_MS = 2000;

const isLoad = (item: PlanItem): boolean => item.kind === 'data' && item.trouble in loadFaults;

export function checkWaits(world: DatabaseWorld, scene: CheckScene) {
  const { ring, ledger, sites } = world;
  const { book } = ledger;
  const others = new Set<PlanItem>();
  let [calmFromMs, askedMs, hasMoved] = [0, 0, false];
  let [first, stopped]: (DatabaseSite | null)[] = [null, null];
  /** locations.md: a move to a distant site loses nothing, so it waits for what the link still has to carry. */
  const isSendingToTarget = (): boolean =>
    world.nearbyLagBytes !== undefined &&
    scene.plan.items.some(
      (item) =>
        item.kind === 'move' &&
        item.atMs < scene.nowMs() &&
        sites.some(
          ({ name, location, disk }) =>
            name === item.to &&
            location !== stopped?.location &&
            disk.last.lsn < (stopped?.disk.last.lsn ?? 0),
        ),
    );
  const judgeWait = (waitedMs: number): void => {
    const text = `commits have waited for ${String(Math.round(waitedMs / 1000))} s`;
    if (world.minCopies === 1) return scene.report(text);
    ring.isSettling = true;
    for (const host of ring.hosts.values())
      void isCheckOk(ring, host).then((isOk) => {
        if (isOk) scene.report(`${text}, but the check at ${host.name} is OK`);
      });
  };
  const checkWait = (primary: DatabaseSite, nowMs: number): void => {
    stopped = primary.process?.role === 'primary' && !primary.process.shutdown ? null : primary;
    const oldestMs = Math.min(...sites.map(({ process }) => process?.commits[0]?.atMs ?? nowMs));
    // With `min-copies`, the time since the last commit may include a wait that has ended.
    const sinceMs = world.minCopies > 1 ? oldestMs : Math.min(book.acknowledgedMs, oldestMs);
    if (stopped !== null && isSendingToTarget()) askedMs = nowMs + WAIT_MS_MAX;
    if (nowMs - sinceMs <= WAIT_MS_MAX || nowMs - askedMs < ASK_EVERY_MS) return;
    askedMs = nowMs;
    judgeWait(nowMs - sinceMs);
  };
  return {
    observe: (seen: Observation): void => {
      if (seen.kind === 'asked' && book.primary !== null && !('movedBy' in seen))
        calmFromMs = scene.nowMs() + AFTERMATH_MS;
      if (seen.kind !== 'fault' || isLoad(seen.item)) return;
      others[seen.isOver ? 'delete' : 'add'](seen.item);
      calmFromMs = scene.nowMs() + AFTERMATH_MS;
    },
    tick: (): void => {
      const [nowMs, { primary }] = [scene.nowMs(), book];
      const isDisturbed =
        others.size > 0 || nowMs < calmFromMs || book.acknowledgedMs < calmFromMs - AFTERMATH_MS;
      hasMoved ||=
        isDisturbed || scene.plan.items.some(({ kind, atMs }) => kind === 'move' && atMs < nowMs);
      first ??= primary;
      if (primary === null || isDisturbed) return;
      if (!hasMoved && primary !== first) scene.report(`the load has moved the primary`);
      checkWait(primary, nowMs);
    },
  };
}
