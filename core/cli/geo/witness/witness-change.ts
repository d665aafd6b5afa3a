/** Runs `geo booth witness update` and `geo booth witness remove`. */
import { hasErrors, problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { problemOf, troubleWithObject } from '../../../client/witness/install.ts';
import { withStore } from '../../../client/witness/open-store.ts';
import { FEW_RACES, probeStore } from '../../../client/witness/probe.ts';
import { witnessFilePath } from '../../../client/witness/settings-file.ts';
import { objectUrl } from '../../../client/witness/settings.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import type { ReportsDocument } from '../../../ring/report/heard-reports.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { printJson, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { changeMembersBy } from '../booth/booth-member.ts';
import { forgetFormerWitnesses, ownSettings, sendSettings } from '../booth/witness-settings.ts';
import { reportsAt } from '../../../client/ring-knowledge.ts';
import { givenSettings, type GivenSettings } from './given-settings.ts';

export async function removeWitness(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 0) return misusedBecause(call, terminal, 'expected no arguments');
  const peer = await peerOfSite(call.here);
  const seen = peer.ok ? await askRing(peer.value) : err([peer.error]);
  if (!seen.ok) return tellErrors(terminal, seen.error);
  // A repeated command finds the witness only in the change that is under way.
  const { members, membersChange } = seen.value;
  const address = witnessAmong([
    ...members.map((one) => one.address),
    ...(membersChange?.from ?? []),
  ]);
  if (address.ok)
    return changeMembersBy({ kind: 'remove', address: address.value }, call, terminal);
  // The daemons may have ended the change after an earlier command was interrupted.
  const ring = await call.here.ring();
  const isForgotten =
    ring.ok && (await forgetFormerWitnesses(ring.value.config.members, call, terminal));
  return isForgotten ? exitCode.success : tellErrors(terminal, [address.error]);
}

function witnessAmong(addresses: readonly string[]): Result<string, Problem> {
  const found = addresses.find(isWitnessAddress);
  const message =
    'the ring has no witness; to add one: geo booth witness add URL --credentials FILE';
  return found === undefined ? err(problem('witness-none', message)) : ok(found);
}

/** Sends new credentials, or the settings of this host, to all sites. */
export async function updateWitness(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 1) return misusedBecause(call, terminal, 'expected at most a URL');
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { members } = ring.value.config;
  const found = witnessAmong(members.map((one) => one.address.text));
  if (!found.ok) return tellErrors(terminal, [found.error]);
  const address = found.value;
  const given = updatedSettings(call, address);
  if (!given.ok) return tellErrors(terminal, [given.error]);
  const { profile, settings } = given.value;
  const trouble = await troubleWithObject(settings, address);
  if (trouble !== null) return tellErrors(terminal, [problemOf(trouble)]);
  // Credentials that can only read would pass until the next renewal.
  const refusal = await withStore(settings, (store) => probeStore(store, FEW_RACES));
  if (refusal !== null) return tellErrors(terminal, [problemOf(refusal)]);
  const problems = await sendSettings({ address, settings: profile }, members, call);
  const isSent = !hasErrors(problems);
  if (call.format === 'json') printJson(terminal, { witness: address, isSent });
  tellErrors(terminal, problems);
  if (!isSent) return exitCode.partly;
  tell(terminal, 'info', 'all sites have the settings of the witness');
  const peer = await peerOfSite(call.here);
  if (peer.ok && call.flags.has('--credentials'))
    tellOfOtherClusters(await reportsAt(peer.value), terminal);
  return exitCode.success;
}

function updatedSettings(call: Call, address: string): Result<GivenSettings, Problem> {
  const [typed] = call.words;
  const own = ownSettings(call, address);
  if (own === null && (typed === undefined || !call.flags.has('--credentials'))) {
    const message = `${witnessFilePath(call.here.configPath)} has no usable settings for the witness: run this command as root on a host that has them, or run: geo booth witness update URL --credentials FILE`;
    return err(problem('witness-unset', message));
  }
  const url = objectUrl(typed ?? own?.['url'] ?? '');
  return url.ok
    ? givenSettings(call, { ...own, url: url.value })
    : err(problem('usage', url.error));
}

/** Only a node of a Pacemaker cluster can reach the other nodes of that cluster. */
export function tellOfOtherClusters(reports: ReportsDocument | null, terminal: Terminal): void {
  for (const { address, report } of reports?.members ?? []) {
    if (address === reports?.server || report?.cluster !== 'pacemaker') continue;
    const step =
      'afterwards, on the node that runs its daemon: geo booth sync && geo booth witness update';
    tell(terminal, 'info', `the other nodes of ${address} need the settings too; ${step}`);
  }
}
