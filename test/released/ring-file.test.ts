/** The current `geo apply`, `geo diff` and `geo export` on a ring that the `geo apply` of a release has made. */
import { beforeAll, describe, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { runOnAppliedRing } from './applied-ring.ts';
import { answersIn, lossesIn } from './losses.ts';
import {
  LAST_RELEASE,
  entriesOf,
  filesOf,
  recordingOf,
  releases,
  releasesWith,
  testsAllReleases,
} from './releases.ts';
import type { Entry } from './transcript.ts';

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 'ocf-agents', 'nginx'] as const;

const formats = releasesWith('applied');
const withRingFile = releases.filter((release) => recordingOf(release).has('ring-file.txt'));

describeWith(needs, 'ring files of releases', () => {
  // A ring takes minutes.
  describe.each(testsAllReleases ? formats : formats.slice(-1))('the ring of %s', (stored) => {
    const isNewest = stored === formats.at(-1);
    let today: readonly Entry[];
    beforeAll(async () => {
      const asked = entriesOf(isNewest ? LAST_RELEASE : stored, 'ring-file');
      const lines = asked.map(({ line }) => line.join(' '));
      today = await runOnAppliedRing(filesOf(stored, 'applied'), lines);
    });

    test.each(isNewest ? withRingFile : [stored])(
      'the files keep their meaning, and the commands give the answers of %s',
      (release) => {
        const entries = entriesOf(release, 'ring-file');
        expect(lossesIn(release, entries, answersIn(today, entries))).toEqual([]);
      },
    );
  });
});
