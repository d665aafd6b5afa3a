/** Two real Pacemaker clusters. test/interop/pacemaker tests sites with two nodes, and further faults. */
import { expect } from 'vitest';
import {
  killDaemon,
  onPacemakerRing,
  soleTicket,
  startDaemons,
} from '../interop/pacemaker/pacemaker-ring.ts';
import { testWith } from '../support/requirements.ts';

const needs = ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'] as const;
const ticket = { ...soleTicket, expireSeconds: 30, acquireAfterSeconds: 10 };

testWith(
  needs,
  'Pacemaker stops the service of a dead daemon before the other site starts it',
  () =>
    onPacemakerRing([ticket], async (ring) => {
      const { one, two, lab } = ring;
      await startDaemons(ring);
      await lab.say('site1', 'booth grant -w T');
      await killDaemon(await ring.untilRunning(one, ticket));
      await ring.untilRunning(two, ticket);
      const stoppedAt = Math.max(...(await ring.runs(ticket, one)).map(({ toMs }) => toMs));
      const startedAt = Math.min(...(await ring.runs(ticket, two)).map(({ fromMs }) => fromMs));
      expect(stoppedAt).toBeLessThanOrEqual(startedAt);
    }),
);
