/** The current `geo apply`, `geo diff` and `geo export` on a ring that the `geo apply` of a release has made. */
import { beforeAll, describe, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { runOnAppliedRing } from './applied-ring.ts';
import { answersIn, lossesIn } from './losses.ts';
import {
  LAST_RELEASE,
  entriesOf,
  filesOf,
  formatsOf,
  oldestAndNewest,
  recordingOf,
  releases,
  testsAllReleases,
} from './releases.ts';
import type { Entry } from './transcript.ts';

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 'ocf-agents', 'nginx'] as const;

const formats = formatsOf('applied');
const withRingFile = releases.filter((release) => recordingOf(release).has('ring-file.txt'));

/** These lines read the stored files of all members and the exports of the release. The others mostly read their own input. */
const usesStoredFiles = (line: string): boolean =>
  /^\w+ geo (?:diff (?:ring|exported)\.yaml|booth secure) --json$/.test(line) ||
  line === 'lyon geo apply ring.yaml --json';

const textOf = ({ line }: Entry): string => line.join(' ');

describeWith(needs, 'ring files of releases', () => {
  // All lines take two minutes of processor time, so the formats between the oldest and the newest get only a few.
  describe.each(testsAllReleases ? formats : formats.slice(-1))('the ring of %s', (stored) => {
    const isNewest = stored === formats.at(-1);
    const isAsked = (entry: Entry): boolean =>
      oldestAndNewest(formats).includes(stored) || usesStoredFiles(textOf(entry));
    let today: readonly Entry[];
    beforeAll(async () => {
      const asked = entriesOf(isNewest ? LAST_RELEASE : stored, 'ring-file').filter(isAsked);
      expect(asked.length).toBeGreaterThanOrEqual(3);
      today = await runOnAppliedRing(filesOf(stored, 'applied'), asked.map(textOf));
    });

    test.each(isNewest ? withRingFile : [stored])(
      'the files keep their meaning, and the commands give the answers of %s',
      (release) => {
        const entries = entriesOf(release, 'ring-file');
        expect(lossesIn(release, entries, answersIn(today, entries), isAsked)).toEqual([]);
      },
    );
  });
});
