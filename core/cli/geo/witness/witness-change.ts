/** Runs `geo booth witness update` and `geo booth witness remove`. */
import { err } from '../../../base/problem.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { reportsAt } from '../../../client/ring-knowledge.ts';
import type { SettingsInput } from '../../../operations/witness/given-settings.ts';
import { forgetWitnesses } from '../../../operations/witness/send-settings.ts';
import { noWitness, updateWitness } from '../../../operations/witness/update-witness.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import type { ReportsDocument } from '../../../ring/report/heard-reports.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { runChange } from '../../terminal/run-change.ts';
import { printJson, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { changeMembersBy } from '../members/booth-member.ts';

export async function removeWitness(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 0) return misusedBecause(call, terminal, 'expected no arguments');
  const peer = await peerOfSite(call.here);
  const seen = peer.ok ? await askRing(peer.value) : err([peer.error]);
  if (!seen.ok) return tellErrors(terminal, seen.error);
  // A repeated command finds the witness only in the change that is under way.
  const { members, membersChange } = seen.value;
  const address = [...members.map((one) => one.address), ...(membersChange?.from ?? [])].find(
    isWitnessAddress,
  );
  if (address !== undefined) return changeMembersBy({ kind: 'remove', address }, call, terminal);
  // The daemons may have ended the change after an earlier command was interrupted.
  const { state, plan, problems } = await runChange(call, terminal, forgetWitnesses);
  tellErrors(terminal, problems);
  if (plan?.steps.length === 0) return tellErrors(terminal, [noWitness]);
  return state === 'done' || state === 'previewed' ? exitCode.success : exitCode.failure;
}

/** Sends new credentials, or the settings of this host, to all sites. */
export async function witnessUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 1) return misusedBecause(call, terminal, 'expected at most a URL');
  const { state, plan, problems } = await runChange(call, terminal, (context) =>
    updateWitness(context, { ...settingsInput(call), url: call.words[0] }),
  );
  const action = plan?.steps[0]?.action;
  if (state === 'refused' || action?.kind !== 'store') return tellErrors(terminal, problems);
  const isSent = state === 'done';
  if (call.format === 'json') printJson(terminal, { witness: action.witness, isSent });
  tellErrors(terminal, problems);
  if (!isSent) return exitCode.partly;
  tell(terminal, 'info', 'all sites have the settings of the witness');
  const peer = await peerOfSite(call.here);
  if (peer.ok && call.flags.has('--credentials'))
    tellOfOtherClusters(await reportsAt(peer.value), terminal);
  return exitCode.success;
}

export const settingsInput = ({ flags }: Call): SettingsInput => ({
  credentialsFile: flags.get('--credentials'),
  region: flags.get('--region'),
});

/** Only a node of a Pacemaker cluster can reach the other nodes of that cluster. */
export function tellOfOtherClusters(reports: ReportsDocument | null, terminal: Terminal): void {
  for (const { address, report } of reports?.members ?? []) {
    if (address === reports?.server || report?.cluster !== 'pacemaker') continue;
    const step =
      'afterwards, on the node that runs its daemon: geo booth sync && geo booth witness update';
    tell(terminal, 'info', `the other nodes of ${address} need the settings too; ${step}`);
  }
}
