/** Configurations of a release are read to the same values, and none is refused that was taken. */
import { expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { readConfigurations, type ReadConfiguration } from './configuration.ts';
import { filesOf, readOf, releasesWith } from './releases.ts';

describeWith(['geobooth-build'], 'configurations of releases', () => {
  test.each(releasesWith('configurations'))(
    '%s: every key is taken, and means the same',
    async (release) => {
      const folder = filesOf(release, 'configurations');
      const today = await readConfigurations(distDirectory, folder);
      const released = JSON.parse(readOf(release, 'configurations/read.json')) as Readonly<
        Record<string, ReadConfiguration>
      >;
      expect(Object.keys(released).length).toBeGreaterThan(2);
      for (const [name, { values, errors }] of Object.entries(released)) {
        const now = today.get(name);
        expect(now?.errors, name).toEqual(errors);
        if (values !== null) expect(now?.values, name).toMatchObject(values);
      }
    },
  );
});
