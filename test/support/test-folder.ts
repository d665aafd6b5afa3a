// Temporary folders that Vitest removes, also after a failure.
import { beforeAll, beforeEach, onTestFinished } from 'vitest';
import { makeTemporaryDirectory } from './temporary-directory.ts';

export interface TestFolder {
  readonly path: string;
}

/** The folder exists for the hooks that are declared later, and is removed after all `afterEach` or `afterAll` hooks. */
const madeBy =
  (hook: (setUp: () => Promise<() => Promise<void>>) => void) =>
  (name: string): TestFolder => {
    const folder = { path: '' };
    hook(async () => {
      const made = await makeTemporaryDirectory(name);
      folder.path = made.path;
      return () => made.remove();
    });
    return folder;
  };

/** A new folder for each test of the file or the `describe` block. */
export const folderForEachTest = madeBy(beforeEach);

/** One folder for all tests of the file or the `describe` block. */
export const folderForAllTests = madeBy(beforeAll);

/** A folder for the test that is running. */
export async function folderForThisTest(name: string): Promise<TestFolder> {
  const made = await makeTemporaryDirectory(name);
  onTestFinished(() => made.remove());
  return made;
}
