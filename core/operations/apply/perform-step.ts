/** Carries out one step of `geo apply`. Changes of the configuration, the members, the witness and trust are operations of their own. */
import { routes } from '../../api/routes.ts';
import type { WantedRing } from '../../apply/file/wanted-ring.ts';
import type { StepAction } from '../../apply/ring/plan.ts';
import { hasErrors, problem, type Problem } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { distributeConfig } from '../config/config-operation.ts';
import type { ConfigState } from '../config/plan-versions.ts';
import { setUpRing, type WantedSetup } from '../config/setup-ring.ts';
import { surveyConfig } from '../config/survey-config.ts';
import { memberAt, pollUntil } from '../context.ts';
import { changeMembers } from '../members/member-operation.ts';
import { nestedPorts, runOperation } from '../runner.ts';
import { addWitness } from '../witness/add-witness.ts';
import { updateWitness } from '../witness/update-witness.ts';
import { performTrust } from '../trust/complete-trust.ts';
import type { TrustAction } from '../trust/plan-trust.ts';
import { taskAt, type Reach } from './reach-members.ts';
import { foundAt } from './survey-ring.ts';
import { grantOrRevoke, markCopy } from './ticket-steps.ts';
import { correctMembers, type Correction } from './unjoined-ring.ts';
import type { ApplyContext } from './request.ts';

export type ApplyAction =
  | StepAction
  | { readonly kind: 'create-ring'; readonly setup: WantedSetup }
  | ({ readonly kind: 'correct-members' } & Correction)
  | ({ readonly kind: 'trust' } & TrustAction);

/** What the survey of the current round has found. */
export interface Round {
  readonly context: ApplyContext;
  readonly file: WantedRing;
  /** null: the ring does not run yet. */
  readonly reach: Reach | null;
  /** The member whose booth.conf the plan has edited. */
  readonly reference: string | null;
}

/** The plan takes care of what these warn about. */
const COVERED: ReadonlySet<string> = new Set([
  'config-of-other-nodes',
  'restart-pending',
  'host-unknown',
  'config-members-even',
  'location-fatal',
]);

/** booth.conf changes before the settings that name its tickets and locations. The file has been checked as a whole. */
const isSetLater = (code: string, { members }: Round['file']): boolean =>
  members.every(
    ({ role, site }) =>
      role !== 'site' || Object.keys(site.settings.values).some((key) => code === `${key}-stray`),
  );

export async function performStep(
  round: Round,
  action: ApplyAction,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const problems = await problemsOf(round, action, signal);
  return foundAt(
    '',
    problems.filter(
      ({ severity, code }) =>
        severity === 'error' || !(COVERED.has(code) || isSetLater(code, round.file)),
    ),
  );
}

async function problemsOf(
  round: Round,
  action: ApplyAction,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const { context, reach } = round;
  switch (action.kind) {
    case 'create-ring':
      return errorsIn(await setUpRing(context, action.setup, { isForced: false, isDryRun: false }));
    case 'correct-members':
      return correctMembers(context, action);
    case 'trust':
      return performTrust(context, action);
    case 'task':
      return runTask(context, action, signal);
    case 'activate':
      return activate(round, action, signal);
    case 'grant':
    case 'revoke':
      return grantOrRevoke(context, action, reach?.self.address.text ?? action.site, signal);
    case 'mark-copy':
      return markCopy(context, action);
    case 'add-member':
      return addMember(context, action, signal);
    case 'add-witness':
    case 'update-witness':
      return changeWitness(round, action.kind, signal);
  }
}

const addMember = (
  context: ApplyContext,
  { role, written: address }: Extract<StepAction, { kind: 'add-member' }>,
  signal: AbortSignal,
): Promise<readonly Problem[]> =>
  changeMembers(
    context,
    { edit: { kind: 'add', role, address }, isForced: false, isVoteOnly: false },
    signal,
  );

async function changeWitness(
  { context, file }: Round,
  kind: 'add-witness' | 'update-witness',
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const { url = '', credentials: credentialsFile, region } = file.witness ?? {};
  const [witness, ports] = [{ url, credentialsFile, region }, nestedPorts(signal)];
  const { problems } = await (kind === 'add-witness'
    ? runOperation(addWitness(context, { ...witness, isForced: false }), ports)
    : runOperation(updateWitness(context, witness), ports));
  return problems;
}

const errorsIn = ({ problems }: { readonly problems: readonly Problem[] }): readonly Problem[] =>
  hasErrors(problems) ? problems : [];

/** These mean that the outcome of the task is unknown. */
const LOST: readonly string[] = ['apply-failed', 'task-unknown', 'host-offline', 'daemon-offline'];

const withOutlook = (found: Problem): Problem =>
  LOST.includes(found.code)
    ? {
        ...found,
        message: `${found.message}; the site has either the old or the new definition, and starts within a minute what it had stopped for the change`,
      }
    : found;

const RESTART_MS = 120_000;

async function runTask(
  context: ApplyContext,
  action: Extract<StepAction, { kind: 'task' }>,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const { problems } = await taskAt(context, action, signal);
  if (action.task.kind === 'change') return problems.map(withOutlook);
  // The answer is lost with the daemon. The next survey shows whether the new one uses the settings.
  if (action.restartsDaemon !== true || problems.some(({ code }) => code !== 'task-unknown'))
    return problems;
  // The next member must not restart before this one is back.
  const votes = async (): Promise<boolean> => {
    const ready = await memberAt(context, action.member).request(routes.ready, {});
    return ready.ok && ready.value.isReady;
  };
  const message = `its daemon does not vote ${spanText(RESTART_MS)} after the restart; see "geo status"`;
  return (await pollUntil(context, { limitMs: RESTART_MS, signal }, votes))
    ? []
    : [problem('host-offline', message)];
}

const trustedIn = (reach: Reach | null): readonly string[] =>
  (reach?.members ?? []).flatMap(({ address, access, isNew }) =>
    access === 'trusted' && !isNew ? address : [],
  );

async function activate(
  { context, reach, reference }: Round,
  { from, to }: Extract<StepAction, { kind: 'activate' }>,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const found = await surveyConfig(context, reference ?? '');
  if (!found.ok) return found.error.problems;
  const base: ConfigState | null = found.value;
  if (base?.text !== from)
    return [
      problem(
        'config-newer',
        'booth.conf has changed since the plan was made; run the command again',
      ),
    ];
  const choices = { activates: true, skipOffline: false, isForced: false };
  // The plan has steps of its own for the nodes of all sites.
  const wanted = { ...choices, text: to, key: null, members: trustedIn(reach), nodes: [], base };
  return distributeConfig(context, wanted, signal);
}

/** If a run was killed between activating booth.conf and confirming it, the members would revert it some minutes later. */
export async function confirmConfig({ context, reach }: Round): Promise<readonly Problem[]> {
  const { bytes } = context.here();
  if (!bytes.ok) return [bytes.error];
  const body = { fingerprint: configFingerprint(bytes.value) };
  const answers = await Promise.all(
    trustedIn(reach).map((one) => memberAt(context, one).request(routes.confirmConfig, { body })),
  );
  return answers
    .flatMap((one) => (one.ok ? [] : one.error.problems))
    .filter(({ code }) => code !== 'reload-nothing-to-confirm');
}
