// Programs of a site, for tests that need a separate process.
import { join } from 'node:path';
import { bundleProgram } from '../../support/bundle-program.ts';

/** Bundles a module of this folder into `folder`, and returns the path of the program. */
export const bundle = (folder: string, name: string, source: string): Promise<string> =>
  bundleProgram(source, import.meta.dirname, join(folder, `${name}.cjs`));

/** The guard as a program. */
export const bundleGuard = (folder: string): Promise<string> =>
  bundle(
    folder,
    'guard-program',
    `import { runGuard } from '../../../site/guard/run-guard.ts';
     void runGuard(process.argv.slice(2)).then((code) => process.exit(code));`,
  );
