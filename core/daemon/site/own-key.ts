/** Gives the daemon of a site the key with which its keepers prove themselves. */
import { existsSync } from 'node:fs';
import { warning, type Problem } from '../../base/problem.ts';
import { newSiteKey, readSiteKey, writeSiteKey } from '../../client/here/site-key.ts';
import { errnoText } from '../../host/errno.ts';
import { statePath } from '../../host/state-files.ts';
import { readWhenChanged } from '../../host/when-changed.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import type { DaemonSettings } from '../settings.ts';
import type { MemberSetup } from '../../ring/member/model.ts';

/** The key can be created at any time. It then stays in force for this run, even if its file is lost. */
export function siteKeyOf({ stateDir, self }: DaemonSettings): Pick<MemberSetup, 'siteKey'> {
  let known: AuthKey | null = null;
  const read = readWhenChanged(statePath(stateDir, 'site-key'), () => readSiteKey(stateDir));
  return self.role === 'site' ? { siteKey: () => (known = read() ?? known) } : {};
}

/** For a site with one host. Returns what has failed. */
export const createSiteKey = (stateDir: string): Promise<readonly Problem[]> =>
  writeSiteKey(stateDir, readSiteKey(stateDir)?.secret.export().toString() ?? newSiteKey()).then(
    () => [],
    (thrown: unknown) => [
      warning(
        'site-key-missing',
        `cannot write ${statePath(stateDir, 'site-key')}: ${errnoText(thrown)}; fix that, and run: geo booth secure`,
      ),
    ],
  );

/** Call it before the journal is opened. An older site may have keepers that know no such key, and the nodes of a Pacemaker site share theirs. */
export const createKeyOfNewSite = async ({
  stateDir,
  self,
  local,
}: DaemonSettings): Promise<readonly Problem[]> =>
  self.role === 'site' &&
  local.cluster !== 'pacemaker' &&
  !existsSync(statePath(stateDir, 'journal'))
    ? createSiteKey(stateDir)
    : [];
