/** Runs `geo booth witness add`. */
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { FEW_RACES, PROBE_SUFFIX } from '../../../client/witness/probe.ts';
import { objectUrl } from '../../../client/witness/settings.ts';
import { addWitness } from '../../../operations/witness/add-witness.ts';
import { checkStore } from '../../../operations/witness/create-object.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { reportMembers, runShowingProblems } from '../members/booth-member.ts';
import { withAddresses } from '../ring-queries/named-call.ts';
import { settingsInput, tellOfOtherClusters } from './witness-change.ts';

export async function witnessAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const {
    flags,
    words: [typed, surplus],
  } = call;
  if (typed === undefined || surplus !== undefined || !flags.has('--credentials'))
    return misusedBecause(call, terminal, 'name the URL of the object, and --credentials FILE');
  const url = objectUrl(typed);
  if (!url.ok) return misusedBecause(call, terminal, url.error);
  const named = flags.get('--replace');
  const replaces =
    named === undefined || named === 'witness' ? named : await addressOf(named, call);
  const outcome = await runShowingProblems(call, terminal, (context) =>
    addWitness(context, {
      ...settingsInput(call),
      url: typed,
      replaces,
      isForced: flags.has('--force'),
    }),
  );
  const { state, plan, steps } = outcome;
  if (plan === null || state === 'refused') return exitCode.failure;
  if (state === 'previewed') {
    // Only a write shows a missing bucket or keys that can only read, so a dry run probes the store too.
    const checked = await checkStore(plan.settings, FEW_RACES);
    if (!checked.ok) return tellErrors(terminal, [checked.error]);
    tell(
      terminal,
      'info',
      `the store has passed a short probe, which has written only ${url.value}${PROBE_SUFFIX}`,
    );
  } else if (steps.some(({ commits }) => commits))
    tellOfOtherClusters(plan.survey.knowledge.reports, terminal);
  else {
    tell(
      terminal,
      'info',
      'the members of the ring are unchanged; correct that, and repeat the command',
    );
    return exitCode.failure;
  }
  return reportMembers(outcome, call, terminal);
}

async function addressOf(name: string, call: Call): Promise<string> {
  const command = { ...call.command, memberAt: 0 };
  const { words } = await withAddresses({ ...call, command, words: [name] });
  return words[0] ?? name;
}
