/** Makes an arbitrator that root has started continue as `arbitrator-user` and `arbitrator-group`, as booth does. */
import { accessSync, constants } from 'node:fs';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { findAccount, handOver } from '../../host/account.ts';
import { errnoText } from '../../host/errno.ts';
import { readLines } from '../../ring/config/edit/text.ts';
import type { DaemonSettings } from '../settings.ts';
import { openUpTo } from '../../client/here/state-dir.ts';

/** booth's default, for a file that names only the group. */
const USER = 'hacluster';

/** Call it when the sockets are open. Changes nothing for a site, for another user than root, or if neither key is set. */
export function changeUser(settings: DaemonSettings): Result<null, Problem> {
  const { self, config, configBytes, stateDir } = settings;
  if (self.role !== 'arbitrator' || process.geteuid?.() !== 0) return ok(null);
  const lines = readLines(configBytes, config.path);
  const valueOf = (key: string): string | null =>
    (lines.ok ? lines.value : []).findLast(({ statement }) => statement?.key === key)?.statement
      ?.value ?? null;
  const [user, group] = [valueOf('arbitrator-user'), valueOf('arbitrator-group')];
  if (user === null && group === null) return ok(null);
  const failed = (reason: string): Result<never, Problem> => {
    const message = `cannot run as ${user ?? USER}${group === null ? '' : `:${group}`}: ${reason}; correct or remove arbitrator-user and arbitrator-group`;
    return err(problem('user-not-changed', message, { file: config.path }));
  };
  const account = findAccount(user ?? USER, group);
  if (account === null) return failed('this host has no such user or group');
  const refusal = handOver([stateDir], account);
  if (refusal !== null) return failed(refusal);
  try {
    openUpTo(stateDir);
    process.setgroups?.([]);
    process.setgid?.(account.gid);
    process.setuid?.(account.uid);
    accessSync(stateDir, constants.W_OK);
    return ok(null);
  } catch (thrown) {
    return failed(errnoText(thrown));
  }
}
