/** Starts the files that a suite names in `first` before its others. In a fresh clone, Vitest knows only the size of a file. */
import { basename } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { tiers } from '../tiers.mjs';

function rankOf({ project, moduleId }: TestSpecification): number {
  const first = { ...tiers.ci, ...tiers.release }[project.name]?.first ?? [];
  const index = first.indexOf(basename(moduleId, '.test.ts'));
  return index === -1 ? 0 : index - first.length;
}

export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((one, other) => rankOf(one) - rankOf(other));
  }
}
