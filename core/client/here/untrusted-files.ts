/** Keeps root from taking orders from files that the unprivileged arbitrator may have written. */
import { lstatSync } from 'node:fs';
import { problem, type Problem } from '../../base/problem.ts';
import { findAccount, PACKAGE_USER } from '../../host/account.ts';

function belongsToPackageUser(path: string): boolean {
  const { uid = 0 } = lstatSync(path, { throwIfNoEntry: false }) ?? {};
  return uid !== 0 && uid === findAccount(PACKAGE_USER)?.uid;
}

/** Configuration files name programs that a daemon runs, so root must not use those of that user. */
export const untrustedFiles = (paths: readonly string[]): readonly Problem[] =>
  process.geteuid?.() === 0 ? paths.filter(belongsToPackageUser).map(untrusted) : [];

const untrusted = (file: string): Problem =>
  problem(
    'config-untrusted',
    `the file belongs to the user ${PACKAGE_USER}, which runs arbitrators, so it cannot make anything run as root; check its contents, then run: chown root: ${file}`,
    { file },
  );
