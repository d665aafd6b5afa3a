/** Runs a service on DRBD under the ticket of a plan, and checks its writes, its stops, its recovery and its status. */
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { stream } from '../../../site/simulation/engine/streams.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import type { CheckerKind, CheckScene } from '../checkers/checker.ts';
import { checkStatus } from '../database/check-status.ts';
import { daemonAsker } from '../database/link.ts';
import { watchReach, type Reach } from '../database/reach.ts';
import { checkRecovery } from './check-recovery.ts';
import { drbdFaults, type Trouble, type Troubled } from './faults.ts';
import { createKernels, isLinked } from './kernel.ts';
import { writeLedger, type Ledger } from './ledger.ts';
import { createSite, modelOf, runSite, wake, type Site } from './site.ts';

const TICK_MS = 400;

export interface DrbdRun extends Troubled {
  readonly sites: readonly Site[];
  readonly reach: Reach;
  readonly ledger: Ledger;
}

export const keptDrbd = (ring: Ring): CheckerKind => ({
  name: 'drbd',
  create: (scene) => {
    const run = createRun(ring, scene);
    const { sites, kernels, ledger, reach } = run;
    for (const site of sites) hostOf(ring, site.name).service.model = modelOf(run, site);
    const [recovery, status] = [
      checkRecovery(run, scene),
      checkStatus(run, scene, 'to both disks'),
    ];
    let mirroredMs = 0;
    const tick = (): void => {
      kernels.tick();
      for (const site of sites) runSite(run, site);
      const isMirrored = isLinked(kernels) && sites.every(({ node }) => node.disk === 'UpToDate');
      if (isMirrored) ledger.expectEqualDisks();
      if (isMirrored) mirroredMs = ledger.book.acknowledgedMs;
      recovery.tick(isMirrored);
      status(mirroredMs);
      scene.after(TICK_MS, tick);
    };
    scene.after(TICK_MS, tick);
    const ends = new Map<PlanItem, (() => void) | undefined>();
    return {
      isSettled: recovery.isSettled,
      observe: (seen) => {
        for (const one of [reach, ledger, recovery]) one.observe(seen);
        if (seen.kind !== 'fault' || seen.item.kind !== 'data') return;
        const { host, trouble } = seen.item;
        const victim = sites.find(({ name }) => name === host);
        if (seen.isOver) ends.get(seen.item)?.();
        else if (victim !== undefined)
          ends.set(seen.item, drbdFaults[trouble as Trouble](run, victim));
      },
    };
  },
});

function createRun(ring: Ring, scene: CheckScene): DrbdRun {
  const [ticket, reach, lasting] = [
    scene.plan.tickets[0]?.name ?? '',
    watchReach(ring),
    new Map<string, number>(),
  ];
  const siteOf = (name: string) => sites.find((one) => one.name === name) as Site;
  const kernels = createKernels(['A', 'B'], {
    isNine: scene.plan.isDrbd9 === true,
    random: stream(scene.plan.seed, 'drbd'),
    nowMs: scene.nowMs,
    // In every other plan, DRBD has a network of its own.
    isWired: () => !lasting.get('link') && (scene.plan.seed % 2 === 0 || reach.isLinked('A', 'B')),
    callHandler: ({ name }, done) => {
      if (siteOf(name).phase === null || lasting.get('handlers'))
        return void ring.time.after(1, () => done(false));
      siteOf(name).handlers.push(done);
      wake(run, siteOf(name));
    },
    acknowledge: (node, write) => run.ledger.acknowledge(siteOf(node.name), write),
    overwrite: (target, source) => run.ledger.overwrite(siteOf(target.name), siteOf(source.name)),
    note: ({ name }, what) => {
      scene.measure(`DRBD ${what}`, 1);
      ring.observe({
        kind: 'logged',
        host: name,
        event: { level: 'info', event: 'drbd', message: `DRBD ${what}`, fields: {} },
      });
      for (const site of sites) wake(run, site);
    },
  });
  const sites = kernels.nodes.map(createSite);
  const run = {
    ring,
    ticket,
    kernels,
    sites,
    reach,
    lasting,
    ask: daemonAsker({ ring, ticket }),
    ledger: writeLedger(sites, scene),
  };
  return run;
}
