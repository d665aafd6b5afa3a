/** Runs `geo booth member add|remove|replace`. */
import { fileBytes } from '../../../base/file-text.ts';
import type { Problem } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { memberOperation } from '../../../operations/members/member-operation.ts';
import type { MemberPlan } from '../../../operations/members/plan-members.ts';
import type { OperationContext } from '../../../operations/context.ts';
import type { Plan } from '../../../operations/plan.ts';
import type { Operation, Outcome } from '../../../operations/runner.ts';
import { copyTokensOfNodes } from '../../../operations/trust/complete-trust.ts';
import type { MemberEdit } from '../../../ring/config/edit/member.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import { kindsOf, misusedBecause, type Call } from '../../terminal/command.ts';
import { contextOf, runChange } from '../../terminal/run-change.ts';
import { printJson, showDiff, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { configDiff } from '../booth-conf/edit-config.ts';

export async function changeMembers(call: Call, terminal: Terminal): Promise<ExitCode> {
  const edit = editIn(call);
  if (edit === null) return misusedBecause(call, terminal, `expected: ${call.command.takes}`);
  if (edit.kind !== 'remove' && isWitnessAddress(edit.kind === 'add' ? edit.address : edit.by))
    return misusedBecause(
      call,
      terminal,
      'that is the address of a witness: use "geo booth witness add"',
    );
  return changeMembersBy(edit, call, terminal);
}

export async function changeMembersBy(
  edit: MemberEdit,
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const wanted = {
    edit,
    isForced: call.flags.has('--force'),
    isVoteOnly: call.flags.has('--vote-only'),
    kinds: edit.kind === 'add' ? [] : await kindsOf(call),
  };
  const outcome = await runShowingProblems(call, terminal, (context) =>
    memberOperation(context, wanted),
  );
  return reportMembers(outcome, call, terminal);
}

export async function runShowingProblems<Survey, Action, Planned extends Plan<Action>>(
  call: Call,
  terminal: Terminal,
  operationFor: (context: OperationContext) => Operation<Survey, Action, Planned>,
): Promise<Outcome<Action, Planned>> {
  await copyTokensOfNodes(contextOf(call, terminal));
  // The problems of a plan are shown before its waits, and only once.
  const shown = new Set<string>();
  const show = (problems: readonly Problem[]): void => {
    tellErrors(
      terminal,
      problems.filter(({ message }) => !shown.has(message)),
    );
    for (const { message } of problems) shown.add(message);
  };
  const outcome = await runChange(call, terminal, operationFor, {
    onPlan: (next) => show(next.problems),
  });
  show(outcome.problems);
  return outcome;
}

export function reportMembers(
  { state, plan, steps, problems }: Outcome<unknown, Omit<MemberPlan, 'steps'>>,
  call: Call,
  terminal: Terminal,
): ExitCode {
  if (state === 'previewed' && plan !== null) return showPlan(plan, terminal);
  if (plan === null || steps.length === 0) return exitCode.failure;
  const members = plan.after.members.map(({ address }) => address.text);
  if (call.format === 'json') printJson(terminal, { members, isEnded: state === 'done' });
  if (state !== 'done') return exitCode.failure;
  tell(terminal, 'info', `the change has ended: ${members.join(', ')}`);
  for (const name of plan.removed.filter((one) => !isWitnessAddress(one)))
    tell(terminal, 'info', `on ${name} run now: geo booth stop && geo booth disable`);
  return problems.some(({ code }) => code === 'secret-not-renewed')
    ? exitCode.partly
    : exitCode.success;
}

function showPlan(
  { survey, after, predictions }: Omit<MemberPlan, 'steps'>,
  terminal: Terminal,
): ExitCode {
  showDiff(
    terminal,
    configDiff(after.path, fileBytes(survey.next.base.text), fileBytes(survey.next.text)),
  );
  for (const { outcome, message } of predictions)
    if (outcome !== 'no-quorum') tell(terminal, 'info', message);
  return exitCode.success;
}

/** null: the words are not those of the command. */
function editIn({ verb, words }: Call): MemberEdit | null {
  const [first = '', second = '', surplus] = words;
  if (first === '' || surplus !== undefined) return null;
  switch (verb.at(-1)) {
    case 'add':
      if ((first !== 'site' && first !== 'arbitrator') || second === '') return null;
      return { kind: 'add', role: first, address: second };
    case 'replace':
      return second === '' ? null : { kind: 'replace', address: first, by: second };
    default:
      return second === '' ? { kind: 'remove', address: first } : null;
  }
}
