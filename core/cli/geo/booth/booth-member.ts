/** Runs `geo booth member add|remove|replace`. */
import { fileBytes } from '../../../base/file-text.ts';
import { warning, type Problem } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { memberOperation } from '../../../operations/members/member-operation.ts';
import type { MemberPlan } from '../../../operations/members/plan-members.ts';
import type { MemberEdit } from '../../../ring/config/edit/member.ts';
import type { RingConfig, RingMember } from '../../../ring/config/model.ts';
import { isWitness, isWitnessAddress } from '../../../ring/config/witness-address.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { runChange } from '../../terminal/run-change.ts';
import { printJson, showDiff, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { configDiff } from '../config/edit-config.ts';
import { forgetFormerWitnesses, ownSettings, sendSettings } from './witness-settings.ts';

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
  // The problems of a plan are shown before its waits, and only once.
  const shown = new Set<string>();
  const show = (problems: readonly Problem[]): void => {
    tellErrors(
      terminal,
      problems.filter(({ message }) => !shown.has(message)),
    );
    for (const { message } of problems) shown.add(message);
  };
  const { state, plan, problems, steps } = await runChange(
    call,
    terminal,
    (context) =>
      memberOperation(context, {
        edit,
        isForced: call.flags.has('--force'),
        isVoteOnly: call.flags.has('--vote-only'),
        prepareSite: (site, after) => introduceWitness(site, after, call),
      }),
    { onPlan: (next) => show(next.problems) },
  );
  show(problems);
  if (state === 'previewed' && plan !== null) return showPlan(plan, terminal);
  if (plan === null || steps.length === 0) return exitCode.failure;
  const members = plan.after.members.map(({ address }) => address.text);
  if (call.format === 'json') printJson(terminal, { members, isEnded: state === 'done' });
  if (state !== 'done') return exitCode.failure;
  tell(terminal, 'info', `the change has ended: ${members.join(', ')}`);
  for (const name of plan.removed.filter((one) => !isWitnessAddress(one)))
    tell(terminal, 'info', `on ${name} run now: geo booth stop && geo booth disable`);
  await forgetFormerWitnesses(plan.after.members, call, terminal);
  return exitCode.success;
}

export function showPlan({ survey, after, predictions }: MemberPlan, terminal: Terminal): ExitCode {
  showDiff(
    terminal,
    configDiff(after.path, fileBytes(survey.ownText), fileBytes(survey.next.text)),
  );
  for (const { outcome, message } of predictions)
    if (outcome !== 'no-quorum') tell(terminal, 'info', message);
  return exitCode.success;
}

/** A new site needs the settings of the witness. Without them it only lacks that vote, which `geo status` shows. */
async function introduceWitness(
  site: RingMember,
  { members }: RingConfig,
  call: Call,
): Promise<readonly Problem[]> {
  const address = members.find(isWitness)?.address.text ?? '';
  const settings = ownSettings(call, address);
  const found = settings === null ? [] : await sendSettings({ address, settings }, [site], call);
  return found.map(({ code, message }) => warning(code, message));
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
