/** The program geobooth-postgres, which is the agent `ocf:geobooth:postgres`. */
import { OCF } from '../../../../core/cluster/transition/operation.ts';
import { reasonOf } from '../server/failure.ts';
import { type Action, FailedPrimary, demote, monitor, promote, start, stop } from './actions.ts';
import { absenceText, InvalidParameter, resourceOf } from './resource.ts';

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
        resource.isPresent ? OCF.success : fail(OCF.notInstalled, absenceText(resource)),
      ),
  ],
]);

function fail(code: number, reason: string): number {
  process.stderr.write(`${process.env['OCF_EXIT_REASON_PREFIX'] ?? 'ocf-exit-reason:'}${reason}\n`);
  return code;
}

async function main(name: string): Promise<number> {
  const action = actions.get(name);
  if (action === undefined) return OCF.unimplemented;
  try {
    return await action(
      resourceOf(process.env),
      Number(process.env['OCF_RESKEY_CRM_meta_timeout']) || DEFAULT_LIMIT_MS,
    );
  } catch (thrown) {
    const reason = reasonOf(thrown);
    if (thrown instanceof InvalidParameter) return fail(OCF.notConfigured, reason);
    return fail(thrown instanceof FailedPrimary ? OCF.failedPromoted : OCF.generic, reason);
  }
}

void main(process.argv[2] ?? '').then((code) => process.exit(code));
