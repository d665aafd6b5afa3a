/** No action of the agent follows the deletion of a stopped resource, so its keeper must notice by itself that it has no more work. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { configPath } from '../../../../core/base/config-path.ts';
import { writeRuntimeFile, type Resource } from '../agent/resource.ts';
import { passwordFile } from '../server/replication-settings.ts';

const ASK_EVERY_MS = 15_000;
/** The exit code of Pacemaker's tools for an object that does not exist. Any other failure proves nothing. */
const NO_SUCH_OBJECT = 105;

/** Returns a function that says whether the server was released or unmounted, or the resource, the ring or geobooth was removed. */
export function retirementCheck(resource: Resource): () => boolean {
  const needed = [passwordFile(resource), configPath(resource.ring), process.argv[1] ?? ''];
  let isDeleted = false;
  const ask = (): void =>
    void execFile(
      'crm_resource',
      ['--resource', resource.id, '--get-parameter', 'pgdata'],
      { timeout: ASK_EVERY_MS },
      (failure) => (isDeleted = failure?.code === NO_SUCH_OBJECT),
    );
  setInterval(ask, ASK_EVERY_MS);
  return () => isDeleted || !needed.every((path) => existsSync(path));
}

/** Without these files, the supervisor ends too. */
export function retire(resource: Resource): void {
  for (const note of ['state', 'keeper'] as const) writeRuntimeFile(resource, note, null);
}
