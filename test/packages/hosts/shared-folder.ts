// The global set-up of this suite: a folder in which all its files keep the packages that they have built.
import type { TestProject } from 'vitest/node';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

declare module 'vitest' {
  interface ProvidedContext {
    packageFolder: string;
  }
}

export default async function setUp(project: TestProject): Promise<() => Promise<void>> {
  const folder = await makeTemporaryDirectory('packages');
  project.provide('packageFolder', folder.path);
  return () => folder.remove();
}
