/** The lease thread extends the end of the lease in Pacemaker by itself. */
import { expect } from 'vitest';
import { blockable, blockFor, BUSY_MODULE } from '../../support/busy-main-thread.ts';
import { testWith } from '../../support/requirements.ts';
import { killDaemon, onPacemakerRing, soleTicket, startDaemons } from './pacemaker-ring.ts';

const needs = ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'] as const;
const ticket = { ...soleTicket, expireSeconds: 30, acquireAfterSeconds: 10 };

testWith(needs, 'Pacemaker keeps the service while the main thread is blocked beyond a lease', () =>
  onPacemakerRing([ticket], async (ring) => {
    const { one, lab } = ring;
    await startDaemons(ring);
    await killDaemon(lab.host('site1'));
    await lab.say('site1', blockable('booth daemon'), BUSY_MODULE);
    await lab.say('site1', 'booth grant -w T');
    await ring.untilRunning(one, ticket);
    const runs = await ring.runs(ticket);
    await lab.say('site1', blockFor(ticket.expireSeconds + 5));
    expect(await ring.runs(ticket)).toEqual(runs);
    expect(await lab.say('site1', 'crm_ticket --ticket T --get-attr granted')).toContain('true');
  }),
);
