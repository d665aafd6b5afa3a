/** Carries out one step of a plan. */
import { FingerprintDocument } from '../../../api/documents.ts';
import type { StepAction, PlanStep } from '../../../apply/ring/plan.ts';
import { ok, type Problem, type Ok, problem } from '../../../base/problem.ts';
import { spanText } from '../../../base/span.ts';
import { type ApiPeer, askApi } from '../../../client/ask-api.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { configFingerprint } from '../../../client/here/replace-config.ts';
import { waitFor } from '../../../host/postgres/server.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { ReadyDocument } from '../../../ring/report/ring-documents.ts';
import { runQuietly } from '../../terminal/run-quietly.ts';
import { distributeConfig } from '../../../operations/config/config-operation.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { processTerminal } from '../../terminal/terminal.ts';
import { taskAt, type Reach } from './reach-members.ts';
import { foundAt } from './survey-ring.ts';

/** The plan takes care of what these warn about. */
const COVERED: ReadonlySet<string> = new Set([
  'config-of-other-nodes',
  'restart-pending',
  'host-unknown',
  'config-members-even',
]);

export async function runStep(reach: Reach, { action }: PlanStep): Promise<readonly Problem[]> {
  const problems = await problemsOf(reach, action);
  return foundAt(
    '',
    problems.filter(({ severity, code }) => severity === 'error' || !COVERED.has(code)),
  );
}

async function problemsOf(reach: Reach, action: StepAction): Promise<readonly Problem[]> {
  if (action.kind === 'command') return (await runQuietly(reach.call, action.words)).problems;
  if (action.kind === 'activate') return activate(reach, action.text);
  const { member, node, task, restartsDaemon = false } = action;
  const { problems } = await taskAt(reach, member, { node, task });
  // The answer is lost with the daemon. The next survey shows whether the new one uses the settings.
  return restartsDaemon && problems.every(({ code }) => code === 'task-unknown')
    ? untilVoting(reach, member)
    : problems;
}

const [RESTART_MS, AGAIN_MS] = [120_000, 250];

/** The next member must not restart before this one is back. */
async function untilVoting({ members }: Reach, address: string): Promise<readonly Problem[]> {
  const peer = members.find((one) => one.address === address)?.peer ?? null;
  const votes = async (): Promise<boolean> => {
    const ready =
      peer &&
      (await askApi(peer, {
        method: 'GET',
        path: '/readyz',
        timeoutMs: REQUEST_MS,
        answer: ReadyDocument,
      }));
    return ready?.ok === true && ready.value.isReady;
  };
  return (await waitFor(votes, RESTART_MS, AGAIN_MS))
    ? []
    : [
        problem(
          'host-offline',
          `its daemon does not vote ${spanText(RESTART_MS)} after the restart; see "geo status"`,
        ),
      ];
}

const trustedMembers = ({
  ring,
  members,
}: Reach): readonly { readonly member: RingMember; readonly peer: Ok<ApiPeer> }[] =>
  ring.config.members.flatMap((member) => {
    const peer = members.find(({ address }) => address === member.address.text)?.peer ?? null;
    return peer === null ? [] : { member, peer: ok(peer) };
  });

async function activate(reach: Reach, text: string): Promise<readonly Problem[]> {
  const context = contextOf(reach.call, processTerminal());
  const members = trustedMembers(reach).map(({ member }) => member.address.text);
  const choices = { activates: true, skipOffline: false, isForced: false };
  // The plan has steps of its own for the nodes of all sites.
  const wanted = { ...choices, text, key: null, members, nodes: [] };
  return distributeConfig(context, wanted, new AbortController().signal);
}

/** If a run was killed between activating booth.conf and confirming it, the members would revert it some minutes later. */
export async function confirmConfig(reach: Reach): Promise<readonly Problem[]> {
  const { bytes } = reach.call.here;
  if (!bytes.ok) return [bytes.error];
  const question = {
    method: 'POST',
    path: '/config/confirm',
    body: { fingerprint: configFingerprint(bytes.value) },
    timeoutMs: REQUEST_MS,
    answer: FingerprintDocument,
  } as const;
  const answers = await Promise.all(
    trustedMembers(reach).map(({ peer }) => askApi(peer.value, question)),
  );
  return answers
    .flatMap((one) => (one.ok ? [] : one.error.problems))
    .filter(({ code }) => code !== 'reload-nothing-to-confirm');
}
