/** Checks that a service on DRBD has every acknowledged write, that no resync destroys one, and that disks in sync are equal. Only a forced grant may leave some behind. */
import type { Observation } from '../../../site/simulation/observation.ts';
import type { CheckScene } from '../checkers/checker.ts';
import { includes, type Chain } from './node.ts';
import type { Site } from './site.ts';

export type Ledger = ReturnType<typeof writeLedger>;

export function writeLedger(sites: readonly Site[], scene: CheckScene) {
  const book = {
    acknowledged: sites[0]?.node.platter.writes as Chain,
    acknowledgedMs: 0,
    /** What a forced grant has left behind. Only an operator may discard it. */
    orphans: [] as Chain[],
    /** The sites to which an operator has forced the ticket, and that have not served since. */
    forced: new Set<string>(),
    wasForced: false,
  };
  return {
    book,
    observe: (seen: Observation): void => {
      if (seen.kind !== 'asked' || seen.verb !== 'grant' || !seen.isForced || 'movedBy' in seen)
        return;
      book.forced.add(seen.host);
      book.wasForced = true;
    },
    acknowledge: (site: Site, write: Chain): void => {
      scene.measure('commits', 1);
      if (!includes(write, book.acknowledged)) {
        if (book.forced.size === 0)
          scene.report(`${site.name} serves without an acknowledged write`);
        scene.measure('losses after a forced grant', 1);
        book.orphans.push(book.acknowledged);
      }
      [book.acknowledged, book.acknowledgedMs] = [write, scene.nowMs()];
    },
    /** DRBD calls both disks up to date, so status says "in sync". */
    expectEqualDisks: (): void => {
      if (new Set(sites.map(({ node }) => node.platter.writes)).size > 1)
        scene.report('the disks differ, although they count as in sync');
    },
    /** Both disks have the newest data, and the other site has stopped, so earlier forced grants excuse nothing more. */
    settle: (): void => book.forced.clear(),
    overwrite: (target: Site, source: Site): void => {
      const [old, next] = [target.node.platter.writes, source.node.platter.writes];
      const isLost = (write: Chain): boolean => includes(old, write) && !includes(next, write);
      if (target.isReplacing) book.orphans = [];
      else if (
        target.node.disk !== 'Inconsistent' &&
        [book.acknowledged, ...book.orphans].some(isLost)
      )
        scene.report(`the resync of ${target.name} discards an acknowledged write`);
    },
  };
}
