// Runs one scenario on rings of two sites and an arbitrator, with every mix of Debian's and geobooth's daemons, and clients
// of both kinds. The rings run at the same time, because they mostly wait for leases.
import { afterAll, beforeAll, describe, it } from 'vitest';
import { type BoothRing, createBoothRing, ticketLines } from '../../lab/booth-ring.ts';
import type { ProgramKind } from '../../lab/members.ts';
import { describeWith } from '../../support/requirements.ts';
import { scenario, tickets } from './ring-scenario.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'] as const;

/** The white space around a text is not part of the key, but all bytes of a binary key are. */
const keys = {
  'a text key': ' MPGPvSOw6yLZQ0d4tPy1Jm3bFh8sKxUe\n',
  'a binary key': Uint8Array.from({ length: 64 }, (_, index) => (0x4b + 65 * index) % 256).with(
    63,
    0x0a,
  ),
  'no key': undefined,
};

type Mix = readonly [ProgramKind, ProgramKind, ProgramKind, keyof typeof keys];
const mixes: readonly Mix[] = [
  ['c', 'c', 'c', 'no key'],
  ['geobooth', 'geobooth', 'geobooth', 'a text key'],
  ['c', 'c', 'geobooth', 'a binary key'],
  ['geobooth', 'c', 'c', 'a text key'],
  ['c', 'geobooth', 'geobooth', 'no key'],
  ['geobooth', 'geobooth', 'c', 'a binary key'],
];

describeWith(needs, 'mixed rings', () => {
  describe.concurrent.each(mixes)('sites of %s and %s, an arbitrator of %s, and %s', (...mix) => {
    const [site1, site2, arbitrator, key] = mix;
    let ring: BoothRing;
    let failed: string | null = null;

    beforeAll(async () => {
      ring = await createBoothRing({ lines: ticketLines(tickets), key: keys[key] });
      await ring.start({ site1, site2, arbitrator });
    });
    afterAll(() => ring.lab.dispose());

    for (const step of scenario)
      it.sequential(step.title, async (context) => {
        if (failed !== null) context.skip(`after the failure of "${failed}"`);
        await step.run(ring).catch((error: unknown) => {
          failed = step.title;
          console.error(ring.describe());
          throw error;
        });
      });
  });
});
