/** A firewall blocks all UDP paths of a site at once, but the probes find them one after the other. */
import { expect, test } from 'vitest';
import { udpBlockedIn } from '../../../core/ring/readiness/paths.ts';
import { hand, startDaemon } from '../../../site/simulation/engine/daemon.ts';
import { createRing, runUntil } from '../../../site/simulation/engine/ring.ts';
import { configOfPlan } from '../../../site/simulation/plan-config.ts';
import { reportsOf, runControlPlanes } from '../../simulation/control/control-plane.ts';
import { createOperators } from '../../simulation/operators.ts';
import { grant, planOf, ringOfThree } from '../../simulation/scenarios/plan-of.ts';

const ticket = { expireMs: 20_000, renewalMs: 10_000, timeoutMs: 1000 };
const plan = planOf({ hosts: ringOfThree, ticket, items: [], faultsUntilMs: 0 });

test.each([0, 2, 4, 6, 8])(
  'a move stops nothing once the holder knows of one blocked path of its target (offset %i s)',
  async (offsetS) => {
    const stopped: string[] = [];
    let blocked = '';
    const ring = createRing({
      ...plan,
      config: configOfPlan(plan),
      key: null,
      observe: (seen) => {
        if (seen.kind === 'resource' && seen.state === 'stopped') stopped.push(seen.host);
      },
    });
    const pass = (spanMs: number) => runUntil(ring, ring.time.nowMs() + spanMs);
    ring.deliver = (to, bytes) => {
      if (to.name !== blocked) hand(ring, to, (running) => running.receiveDatagram(bytes));
    };
    const planes = runControlPlanes(ring, (name) => name === blocked);
    const act = { atMs: 0, host: 'A', ticket: 'db' };
    planes.act({ ...act, kind: 'automate', stableMs: 3_600_000 });
    // The paths are probed at different moments, because the members start at different ones.
    for (const host of ring.hosts.values()) {
      startDaemon(ring, host);
      await pass(4500);
    }
    await pass(30_000);
    createOperators(ring).act(grant('A'));
    await pass(30_000 + offsetS * 1000);

    blocked = 'B';
    let found: string[] = [];
    for (let polls = 0; polls < 300 && found.length === 0; polls += 1) {
      void reportsOf(ring.hosts.get('A').running).then(({ members }) => {
        found = members.flatMap(({ report }) => udpBlockedIn(report));
      });
      ring.isSettling = true;
      await pass(100);
    }
    expect(found).not.toEqual([]);
    planes.act({ ...act, kind: 'move', to: 'B' });
    await pass(60_000);
    expect(stopped).toEqual([]);

    blocked = '';
    await pass(30_000);
    planes.act({ ...act, kind: 'move', to: 'B' });
    await pass(30_000);
    expect(stopped).toEqual(['A']);
  },
);
