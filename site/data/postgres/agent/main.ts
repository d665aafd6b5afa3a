/** The program geobooth-postgres, which is the agent `ocf:geobooth:postgres`. */
import { OCF } from '../../../../core/cluster/transition/operation.ts';
import { rotateLog } from '../../../../core/host/rotate-log.ts';
import { problemsIn, reasonOf } from '../server/failure.ts';
import { type Action, demote, monitor, promote, start, stop } from './actions.ts';
import { ROTATE_LOGS, SUPERVISE } from './keeper-process.ts';
import {
  absenceText,
  INVALID_PARAMETER,
  ownLogs,
  placeOf,
  resourceOf,
  type Resource,
} from './resource.ts';
import { supervise } from './supervisor.ts';

const DEFAULT_LIMIT_MS = 20_000;

const actions = new Map<string, Action>([
  ['start', start],
  ['promote', promote],
  ['demote', demote],
  ['stop', stop],
  ['monitor', monitor],
  [
    'validate-all',
    (resource) =>
      Promise.resolve(
        resource.isPresent
          ? OCF.success
          : { code: OCF.notInstalled, reason: absenceText(resource) },
      ),
  ],
  [ROTATE_LOGS, rotateLogs],
]);

/** The owner can replace the logs by links, so root does not open them. */
async function rotateLogs(resource: Resource): Promise<number> {
  if (process.getuid?.() === 0) {
    process.setgroups?.([]);
    process.setgid?.(resource.owner.gid);
    process.setuid?.(resource.owner.uid);
  }
  for (const path of ownLogs(resource)) await rotateLog(path);
  return OCF.success;
}

function fail(code: number, reason: string): number {
  process.stderr.write(`${process.env['OCF_EXIT_REASON_PREFIX'] ?? 'ocf-exit-reason:'}${reason}\n`);
  return code;
}

async function main(name: string): Promise<number> {
  if (name === SUPERVISE) return supervise(placeOf(process.env)).then(() => OCF.success);
  const action = actions.get(name);
  if (action === undefined) return OCF.unimplemented;
  try {
    const result = await action(
      resourceOf(process.env),
      Number(process.env['OCF_RESKEY_CRM_meta_timeout']) || DEFAULT_LIMIT_MS,
    );
    return typeof result === 'number' ? result : fail(result.code, result.reason);
  } catch (thrown) {
    const isInvalid = problemsIn(thrown).some(({ code }) => code === INVALID_PARAMETER);
    return fail(isInvalid ? OCF.notConfigured : OCF.generic, reasonOf(thrown));
  }
}

void main(process.argv[2] ?? '').then((code) => process.exit(code));
