/** Opens the CIB that a command works on: a file (`-f`), or the CIB of the cluster of this host. */
import type { Problem, Result } from '../../../base/problem.ts';
import { type CibSource, openCluster, openFile } from '../../../client/cluster/cib-source.ts';
import type { Call } from '../../terminal/command.ts';

export async function openSource(call: Call): Promise<Result<CibSource, readonly Problem[]>> {
  const [file, isChange] = [call.flags.get('-f'), call.command.flags.includes('--dry-run')];
  return file === undefined ? openCluster(call.here, isChange) : openFile(file, isChange);
}
