/** Records a run in the history of every member that answers. Members of older releases have no such record. */
import { sudoUser } from '../host/sudo-user.ts';
import { hostname, userInfo } from 'node:os';
import { routes } from '../api/routes.ts';
import { warning, type Problem } from '../base/problem.ts';
import { hostsAmong } from '../ring/config/witness-address.ts';
import { memberAt, type OperationContext } from './context.ts';
import type { RunRecord } from './runner.ts';

/** Short, because each member that is down delays the change by this time. */
const ANSWER_MS = 2000;
/** The members shorten the list anyway, and the body of a request is limited. */
const [CHANGES_MAX, CHARACTERS_MAX] = [2000, 300];

/** A host that only prepares its files, or lacks the right, is no reason for a warning. */
const EXPECTED: readonly string[] = ['release-differs', 'api-denied', 'ring-not-running'];

export async function recordRun(
  context: OperationContext,
  { changes, tickets, ...record }: RunRecord,
): Promise<readonly Problem[]> {
  const ring = await context.here().ring();
  if (!ring.ok) return [];
  const body = {
    ...record,
    user: sudoUser() ?? userName(),
    host: hostname(),
    changes: changes.slice(0, CHANGES_MAX).map((one) => one.slice(0, CHARACTERS_MAX)),
    tickets: [...tickets],
  };
  const answers = await Promise.all(
    hostsAmong(ring.value.config.members).map(({ address }) =>
      memberAt(context, address.text).request(routes.recordChange, { body, timeoutMs: ANSWER_MS }),
    ),
  );
  if (answers.some(({ ok }) => ok)) return [];
  return answers
    .flatMap((one) => (one.ok || one.error.kind !== 'refused' ? [] : one.error.problems))
    .filter(({ code }) => !EXPECTED.includes(code))
    .map(({ code, message }) => warning(code, `this run is not in the history: ${message}`));
}

/** A container may run as a user without a name. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `user ${String(process.getuid?.())}`;
  }
}
