// Declares what tests need from the machine. If something is missing, they are skipped, and their title says why.
// With GEOBOOTH_REQUIRE_ALL, they fail instead, unless no package could provide what is missing.
import { describe, test } from 'vitest';
import { notInstallable, unmetRequirements, type Requirement } from './machine.ts';

export { distDirectory } from './machine.ts';
export type { Requirement } from './machine.ts';

type Declare = (title: string, body: () => void | Promise<void>) => void;

const requiring =
  (declare: Declare & { readonly skip: Declare }) =>
  (needs: readonly Requirement[], ...[title, body]: Parameters<Declare>): void => {
    const unmet = needs.filter((need) => unmetRequirements([need]).length > 0);
    const reason = unmetRequirements(unmet).join('; ');
    const maySkip =
      (process.env['GEOBOOTH_REQUIRE_ALL'] ?? '') === '' ||
      unmet.every((need) => notInstallable.has(need));
    if (unmet.length === 0) declare(title, body);
    else if (maySkip) declare.skip(`${title} (skipped: ${reason})`, body);
    else
      test(title, () => {
        throw new Error(`this run must not skip tests, but: ${reason}`);
      });
  };

export const describeWith = requiring(describe);
export const testWith = requiring(test);
