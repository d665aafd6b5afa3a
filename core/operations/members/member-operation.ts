/** The operation that adds, removes or replaces a member of a running ring. `plan-members.ts` has its steps. */
import { routes } from '../../api/routes.ts';
import { fileBytes } from '../../base/file-text.ts';
import { hasErrors, problem, warning, type Problem } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';
import type { OwnRing } from '../../client/here/own-ring.ts';
import { replaceConfig } from '../../client/here/replace-config.ts';
import { readRingKey } from '../../client/here/ring-files.ts';
import type { MemberEdit } from '../../ring/config/edit/member.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { configSender, RELOAD_MS } from '../config/send-config.ts';
import { answersAt, memberAt, pollUntil, type OperationContext } from '../context.ts';
import { nestedPorts, runOperation, type Operation } from '../runner.ts';
import { createInvitation } from '../trust/invite.ts';
import { forgetWitnesses, introduceWitness } from '../witness/send-settings.ts';
import {
  leftBehind,
  planMembers,
  type MemberAction,
  type MemberChoices,
  type MemberPlan,
  type MemberSurvey,
} from './plan-members.ts';
import { surveyMembers } from './survey-members.ts';
import { renewAfterRemoval, type SecureOptions } from '../security/secure-operation.ts';
import { reachingNodes } from '../apply/node-peer.ts';

export interface WantedMembers extends MemberChoices {
  readonly edit: MemberEdit;
  readonly kinds?: SecureOptions['kinds'];
}

/** How long an operator may need to start the new member. */
const START_MS = 600_000;
/** Each member ends the change at its next poll of the others. */
const OTHERS_MS = 10_000;

export const memberOperation = (
  context: OperationContext,
  wanted: WantedMembers,
): Operation<MemberSurvey, MemberAction, MemberPlan> => ({
  name: `member ${wanted.edit.kind}`,
  survey: () => surveyMembers(reachingNodes(context), wanted.edit, wanted.isForced),
  plan: (survey) => planMembers(survey, wanted),
  perform: async (action, signal) => {
    const ring = await context.here().ring();
    if (!ring.ok) return ring.error;
    const { likely } = ring.value;
    if (!likely.ok) return [likely.error];
    return perform(action, { context, wanted, signal, ring: ring.value, self: likely.value });
  },
});

/** Runs the operation as a step of another one, which holds the lock. */
export const changeMembers = async (
  context: OperationContext,
  wanted: WantedMembers,
  signal: AbortSignal,
): Promise<readonly Problem[]> =>
  (await runOperation(memberOperation(context, wanted), nestedPorts(signal))).problems;

interface Change {
  readonly context: OperationContext;
  readonly wanted: WantedMembers;
  readonly signal: AbortSignal;
  readonly ring: OwnRing;
  readonly self: RingMember;
}

const asWarning = ({ code, message }: Problem): Problem => warning(code, message);

async function perform(action: MemberAction, change: Change): Promise<readonly Problem[]> {
  const { context, signal } = change;
  const self = change.self.address.text;
  switch (action.kind) {
    case 'await-start':
      return awaitStart(action.member, action.text, change);
    case 'await-vote':
      return awaitVote(action.host, action.leaseMs, change).then(() => []);
    case 'prepare-site':
      return introduceWitness(context, action.member.address.text, action.after);
    case 'store': {
      const here = context.here();
      if ((await here.activeNode()) === null) return [];
      const stored = await replaceConfig(here.configPath, fileBytes(action.text));
      return stored.ok ? [] : [asWarning(stored.error)];
    }
    case 'send': {
      const sent = action.action;
      const sender = configSender(reachingNodes(context), { text: action.text, key: null });
      const problems = await sender.perform(sent);
      if (sent.kind !== 'reload') return problems.map(asWarning);
      if (sent.host === self) return problems;
      if (problems.length === 0) context.inform(`${sent.host} has the new members`);
      return problems.map((one) => leftBehind(one, sent.host, self));
    }
    case 'renew-secrets': {
      const { kinds = [] } = change.wanted;
      return renewAfterRemoval(context, { removed: action.removed, kinds }, signal);
    }
    case 'await-end': {
      const problems = await awaitEnd(action, change);
      if (problems.length > 0) return problems;
      return (await runOperation(forgetWitnesses(context, action.after), nestedPorts(signal)))
        .problems;
    }
  }
}

async function awaitStart(
  member: RingMember,
  text: string,
  change: Change,
): Promise<readonly Problem[]> {
  const { context, ring, signal } = change;
  const address = member.address.text;
  const instruction = await startInstruction(member, text, change);
  context.inform(`waiting for ${address}, for up to ${spanText(START_MS)}: ${instruction}`);
  context.waitFor(address, START_MS);
  const limit = { limitMs: START_MS, signal };
  if (await pollUntil(context, limit, () => answersAt(context, member, ring))) return [];
  return [problem('member-not-started', `${address} does not answer: nothing was changed here`)];
}

/** If the new member cannot be asked, it votes once the time has run out. */
function awaitVote(host: string, limitMs: number, { context, signal }: Change): Promise<boolean> {
  const why = 'the holder needs its vote, and a new member abstains at first';
  context.inform(`waiting for ${host}, for up to ${spanText(limitMs)}: ${why}`);
  context.waitFor(`the vote of ${host}`, limitMs);
  return pollUntil(context, { limitMs, signal }, async () => {
    const seen = await memberAt(context, host).request(routes.ring, {});
    return seen.ok && seen.value.tickets.every(({ abstainsMs }) => abstainsMs === null);
  });
}

/** A trusted host gets the files, and any other one an invitation. Only an address can be invited, and only over HTTPS. */
async function startInstruction(
  member: RingMember,
  text: string,
  { context, self, wanted: { edit, isVoteOnly } }: Change,
): Promise<string> {
  const host = member.address.text;
  const start = 'geo booth enable && geo booth start';
  const key = await readRingKey(context.here().configPath, fileBytes(text));
  const sender = key.ok ? configSender(context, { text, key: key.value }) : null;
  const isCopied = sender !== null && !hasErrors(await sender.perform({ kind: 'copy', host }));
  const own = await memberAt(context, self.address.text).request(routes.caller, {});
  // A host that was removed has lost its tokens, and only an invitation gives it new ones.
  if (isCopied && !(own.ok && own.value.withdrawn?.includes(host))) return `run there: ${start}`;
  const change = edit.kind === 'add' ? edit.role : edit.address;
  const isAddress = (edit.kind === 'replace' ? edit.by : edit.address) === host;
  const invited =
    isAddress && (await createInvitation(context, { member, self, isVoteOnly, change }));
  return invited && invited.ok
    ? `run there: ${invited.value.command}`
    : `copy the key there, add ${host} to booth.conf, and run there: ${start}`;
}

/** Says whom the change waits for, whenever that changes. */
async function awaitEnd(
  { others, leaseMs }: Extract<MemberAction, { kind: 'await-end' }>,
  { context, self, signal }: Change,
): Promise<readonly Problem[]> {
  const limitMs = 2 * leaseMs + RELOAD_MS;
  const ringAt = (host: string) => memberAt(context, host).request(routes.ring, {});
  let obstacles: readonly Problem[] = [];
  let told: string | null = null;
  await pollUntil(context, { limitMs, signal }, async (leftMs) => {
    const seen = await ringAt(self.address.text);
    const waitsFor = seen.ok ? seen.value.membersChange?.waitsFor : undefined;
    obstacles = seen.ok ? [] : seen.error.problems;
    if (waitsFor === undefined) return true;
    const names = waitsFor.map(({ address }) => address).join(', ');
    const duration = `usually within ${spanText(leaseMs)}; waiting for up to ${spanText(limitMs)}`;
    if (told === null)
      context.inform(`the change ends when the earlier promises have expired, ${duration}`);
    if (names !== told)
      for (const { address, why } of waitsFor) context.inform(`waiting for ${address}: ${why}`);
    context.waitFor(names, leftMs);
    [told, obstacles] = [names, [unfinished(names)]];
    return false;
  });
  // A member that has not seen the end yet would refuse the next change.
  if (obstacles.length === 0)
    await pollUntil(context, { limitMs: OTHERS_MS, signal }, async () =>
      (await Promise.all(others.map(ringAt))).every((one) => !one.ok || !one.value.membersChange),
    );
  return obstacles;
}

const unfinished = (names: string): Problem =>
  problem(
    'members-change-waits',
    `the change continues, and waits for ${names}; until then, tickets also need a quorum of the former members. If a member is permanently gone, or runs booth with the new booth.conf: geo booth member confirm MEMBER REASON`,
  );
