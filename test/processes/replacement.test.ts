/** The arbitrator is replaced while the only members that know of a mark are dead (R26). */
import { expect, onTestFinished } from 'vitest';
import { testWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { PATIENT, TICKET } from './member-process.ts';
import { grantAt } from './raw-client.ts';
import { makeRing } from './ring.ts';

testWith(
  ['linux', 'geobooth-build'],
  'R26: a site that has missed its mark waits, and the last holder returns with the ticket',
  async () => {
    const ring = await makeRing({
      key: null,
      arbitrators: 2,
      ticket: ['expire = 12', 'timeout = 1', 'retries = 4'],
    });
    onTestFinished(ring.close);
    const leaveOut = (arbitrator: number): void =>
      ring.editConfig(() => ring.text.replace(`arbitrator = ${ring.addressOf(arbitrator)}\n`, ''));
    const recordAt = (index: number) => ring.member(index).record();
    leaveOut(4);
    await ring.startAll([1, 2, 3]);
    await grantAt(ring, 1);
    await waitUntil(
      'the standby to know the holder',
      () => recordAt(2)['promise'] !== null && recordAt(2)['isUnconfirmed'] !== true,
      PATIENT,
    );
    // Until then, the grant would wait for the standby.
    const isStarted = () => (recordAt(1)['gate'] as { clearedTerm: number }).clearedTerm > 0;
    await waitUntil('the holder to start the service', isStarted, PATIENT);
    await ring.member(2).kill();
    await ring.say(1, 'booth ticket copy', TICKET, ring.addressOf(2), 'behind');
    await Promise.all([1, 3].map((index) => ring.member(index).kill()));

    leaveOut(3);
    await Promise.all([2, 4].map((index) => ring.start(index)));
    await ring.say(2, 'booth member confirm', ring.addressOf(3), 'gone');
    const refusal = await ring.member(2).waitForEvent('takeover-refused', PATIENT);
    expect(JSON.stringify(refusal)).toContain('the members have changed');
    expect(recordAt(2)).toMatchObject({ lease: null, unheard: {} });

    await ring.start(1);
    await waitUntil(
      'the last holder to be followed again',
      () =>
        recordAt(2)['unheard'] === undefined &&
        recordAt(1)['lease'] !== null &&
        recordAt(4)['promise'] !== null,
      PATIENT,
    );
    expect(recordAt(2)).toMatchObject({ lease: null, copies: { behind: [expect.any(Number)] } });
  },
);
