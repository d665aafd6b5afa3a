/** The current `geo apply`, `geo diff` and `geo export` on a ring that the `geo apply` of a release has made. */
import { expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { runOnAppliedRing } from './applied-ring.ts';
import { entriesOf, fileOf, lossesIn, releasesToStart } from './releases.ts';

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 'ocf-agents', 'nginx'] as const;

describeWith(needs, 'ring files of releases', () => {
  test.each(releasesToStart('applied'))(
    '%s: the files keep their meaning, and the commands give the recorded answers',
    async (release) => {
      const entries = entriesOf(release, 'ring-file');
      const lines = entries.map(({ line }) => line.join(' '));
      const today = await runOnAppliedRing(fileOf(release, 'applied'), lines);
      expect(lossesIn(release, entries, today)).toEqual([]);
    },
  );
});
