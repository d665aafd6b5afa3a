/** The operation of `geo booth secure`, which is also the last step of removing a member. `plan-security.ts` has its steps. */
import { routes } from '../../api/routes.ts';
import { fileText } from '../../base/file-text.ts';
import { hasErrors, warning, type Problem } from '../../base/problem.ts';
import { readRingKey } from '../../client/here/ring-files.ts';
import { newKey } from '../../host/new-key.ts';
import { sendTask } from '../apply/send-task.ts';
import { distributeConfig } from '../config/config-operation.ts';
import { problemsAt } from '../config/plan-config.ts';
import { memberAt, pollUntil, type OperationContext } from '../context.ts';
import type { DataOperations } from '../data-kind.ts';
import { nestedPorts, runOperation, type Operation } from '../runner.ts';
import {
  keyKnown,
  planSecurity,
  type SecurityAction,
  type SecuritySurvey,
} from './plan-security.ts';
import { atFirstWithData, secureDataHere } from './site-tasks.ts';
import { surveySecurity } from './survey-security.ts';

export interface SecureOptions {
  /** Only what these hosts have left; null: everything. */
  readonly removed: readonly string[] | null;
  /** With them, this host secures its own data itself. Otherwise the daemon of a site does. */
  readonly kinds: readonly DataOperations[];
}

export const secureOperation = (
  context: OperationContext,
  { removed, kinds }: SecureOptions,
): Operation<SecuritySurvey, SecurityAction> => ({
  name: 'secure',
  survey: () => surveySecurity(context),
  plan: (survey) => planSecurity(survey, removed),
  perform: async (action, signal) => {
    if (action.kind === 'key') return sendKey(context, action, signal);
    if (action.kind === 'data') {
      const hosts = action.sites.map((site) => ({ handle: memberAt(context, site), node: null }));
      const own = await secureDataHere(context, kinds, action.task, signal);
      return own ?? atFirstWithData(hosts, action.task, signal);
    }
    const member = memberAt(context, action.member);
    const done = await (action.kind === 'secure'
      ? member.request(routes.secure, { body: action.change })
      : member.request(routes.restrictMember, { body: { member: action.host } }));
    return done.ok ? [] : problemsAt(action.member, { ...done.error, kind: 'refused' }, false);
  },
});

/** The members have changed by then, so a failure is a warning. Its code tells it from what was known to be impossible. */
export async function renewAfterRemoval(
  context: OperationContext,
  options: SecureOptions,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const { problems } = await runOperation(secureOperation(context, options), nestedPorts(signal), {
    onStep: ({ what }) => context.inform(what),
  });
  return problems.map((found) =>
    found.severity === 'error'
      ? warning(
          found.code === 'release-differs' ? 'secret-known' : 'secret-not-renewed',
          `the removed member may still know a secret: ${found.message}; afterwards, run: geo booth secure`,
        )
      : found,
  );
}

type KeyAction = Extract<SecurityAction, { kind: 'key' }>;

async function sendKey(
  context: OperationContext,
  action: KeyAction,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const here = context.here();
  const ring = await here.ring();
  if (!ring.ok) return ring.error;
  if (!here.bytes.ok) return [here.bytes.error];
  const present = await readRingKey(here.configPath, here.bytes.value);
  if (!present.ok) return [present.error];
  // The copy of the present files shows whether every node could get a new key.
  const [obstacle] = action.isNew ? await copyToAllNodes(context, action, signal) : [];
  if (obstacle !== undefined) return [keyKnown(obstacle.message, ring.value.config.authFile ?? '')];
  const key = present.value && { ...present.value, ...(action.isNew && { bytes: newKey() }) };
  const choices = { activates: true, skipOffline: false, isForced: false };
  const files = { text: fileText(here.bytes.value), key };
  const sent = await distributeConfig(
    context,
    { ...choices, ...files, members: action.members, nodes: [] },
    signal,
  );
  if (hasErrors(sent)) return sent;
  const problems = [
    ...sent.filter(
      ({ code }) => code !== 'config-of-other-nodes' && code !== 'config-members-even',
    ),
    ...(await copyToAllNodes(context, action, signal)),
  ];
  return action.isComplete
    ? [...problems, ...(await untilRefused(context, action, signal))]
    : problems;
}

async function copyToAllNodes(
  context: OperationContext,
  { pacemakerSites }: KeyAction,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const copies = pacemakerSites.map(async (site) => {
    const task = { kind: 'copy-to-nodes' } as const;
    const { problems } = await sendTask(memberAt(context, site), { node: null, task }, signal);
    const errors = problems.filter(({ severity }) => severity === 'error');
    return problemsAt(site, { kind: 'refused', problems: errors }, false);
  });
  return (await Promise.all(copies)).flat();
}

async function untilRefused(
  context: OperationContext,
  { members }: KeyAction,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  // The members show their new key to each other at once, unless packets are lost.
  const limitMs = 20_000;
  const body = { strangers: [], createsSiteKey: false, endsFormerKey: true };
  context.waitFor('the end of the old key', limitMs);
  let accepting = members;
  const isOver = await pollUntil(context, { limitMs, signal }, async () => {
    const answers = await Promise.all(
      accepting.map((member) => memberAt(context, member).request(routes.secure, { body })),
    );
    // A release before 0.9.0 does not say, and ends it within a minute.
    accepting = accepting.filter(
      (_, index) => answers[index]?.ok && answers[index].value.formerKeyFingerprint !== null,
    );
    return accepting.length === 0;
  });
  const message = `${accepting.join(', ')} still accepts the old key, until every member has sent a message with the new one; see "geo doctor"`;
  return isOver ? [] : [warning('secret-known', message)];
}
