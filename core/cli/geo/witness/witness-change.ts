/** Runs `geo booth witness update` and `geo booth witness remove`. */
import { hasErrors, problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { askApi, type ApiPeer } from '../../../client/ask-api.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { problemOf, troubleWithObject } from '../../../client/witness/install.ts';
import { withStore } from '../../../client/witness/open-store.ts';
import { FEW_RACES, probeStore } from '../../../client/witness/probe.ts';
import { witnessFilePath } from '../../../client/witness/settings-file.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import { ReportsDocument } from '../../../ring/view/heard-reports.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { peerOfSite } from '../../terminal/selected-peer.ts';
import { printJson, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { changeMembersBy } from '../booth/booth-member.ts';
import { ownSettings, sendSettings } from '../booth/witness-settings.ts';
import { givenSettings } from './given-settings.ts';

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
  if (!address.ok) return tellErrors(terminal, [address.error]);
  return changeMembersBy({ kind: 'remove', address: address.value }, call, terminal);
}

function witnessAmong(addresses: readonly string[]): Result<string, Problem> {
  const found = addresses.find(isWitnessAddress);
  const message =
    'the ring has no witness; to add one: geo booth witness add URL --credentials FILE';
  return found === undefined ? err(problem('witness-none', message)) : ok(found);
}

/** Sends new credentials, or the settings of this host, to all sites. */
export async function updateWitness(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 0) return misusedBecause(call, terminal, 'expected no arguments');
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { members } = ring.value.config;
  const found = witnessAmong(members.map((one) => one.address.text));
  if (!found.ok) return tellErrors(terminal, [found.error]);
  const address = found.value;
  const before = ownSettings(call, address);
  const message = `${witnessFilePath(call.here.configPath)} has no usable settings for the witness: run this command as root on a host that has them`;
  const given =
    before === null ? err(problem('witness-unset', message)) : givenSettings(call, before);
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
  if (peer.ok && call.flags.has('--credentials')) await tellOfOtherClusters(peer.value, terminal);
  return exitCode.success;
}

/** Only a node of a Pacemaker cluster can reach the other nodes of that cluster. */
export async function tellOfOtherClusters(peer: ApiPeer, terminal: Terminal): Promise<void> {
  const question = { method: 'GET', path: '/reports', timeoutMs: REQUEST_MS } as const;
  const reports = await askApi(peer, { ...question, answer: ReportsDocument });
  if (!reports.ok) return;
  for (const { address, report } of reports.value.members) {
    if (address === reports.value.server || report?.cluster !== 'pacemaker') continue;
    const step =
      'afterwards, on the node that runs its daemon: geo booth sync && geo booth witness update';
    tell(terminal, 'info', `the other nodes of ${address} need the settings too; ${step}`);
  }
}
