/** Gives every host that may run the daemon of a site the settings of a witness, or takes them away. */
import { WitnessSet } from '../../../api/witness-documents.ts';
import { type Problem, warning } from '../../../base/problem.ts';
import { askApi, type ApiPeer } from '../../../client/ask-api.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import { installWitness } from '../../../client/witness/install.ts';
import { PATIENT_MS } from '../../../client/witness/object-store.ts';
import { PROBE_SUFFIX } from '../../../client/witness/probe.ts';
import type { Profile } from '../../../client/witness/profiles.ts';
import { readWitnessFile, witnessFilePath } from '../../../client/witness/settings-file.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import type { Call } from '../../terminal/command.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { otherNodes } from '../../../client/cluster/cluster-nodes.ts';

export interface SentSettings {
  readonly address: string;
  /** null: the hosts forget the witness. */
  readonly settings: Profile | null;
}

/** The host reads the object before it answers. */
const ANSWER_MS = PATIENT_MS + 10_000;

/** null: this host has none, or cannot read them. */
export function ownSettings({ here }: Call, address: string): Profile | null {
  const profiles = readWitnessFile(witnessFilePath(here.configPath));
  return (profiles.ok ? profiles.value.get(address) : null) ?? null;
}

/** Tries every host. A site that fails is an error. Another node of this site is a warning, as no daemon runs there now. */
export async function sendSettings(
  sent: SentSettings,
  members: readonly RingMember[],
  call: Call,
): Promise<readonly Problem[]> {
  const ring = await call.here.ring();
  const own = ring.ok && ring.value.likely.ok ? ring.value.likely.value.id : null;
  const sites = members.filter(({ role }) => role === 'site');
  const found = await Promise.all(
    sites.map(({ id, address }) =>
      id === own ? sendHere(sent, call) : sendTo(address.text, sent, call),
    ),
  );
  return found.flat();
}

/** Removes the settings of witnesses that are not among these members from all sites. False: this host had none. */
export async function forgetFormerWitnesses(
  members: readonly RingMember[],
  call: Call,
  terminal: Terminal,
): Promise<boolean> {
  const profiles = readWitnessFile(witnessFilePath(call.here.configPath));
  const former = [...(profiles.ok ? profiles.value : [])].filter(
    ([name]) => isWitnessAddress(name) && members.every(({ address }) => address.text !== name),
  );
  for (const [address, { url = '' }] of former) {
    const found = await sendSettings({ address, settings: null }, members, call);
    tellErrors(
      terminal,
      found.map(({ code, message }) => warning(code, message)),
    );
    tell(terminal, 'info', `you can delete the objects ${url} and ${url}${PROBE_SUFFIX} now`);
  }
  return former.length > 0;
}

async function sendTo(host: string, sent: SentSettings, call: Call): Promise<readonly Problem[]> {
  const peer = await remotePeer(host, call.flags.get('--known-hosts'));
  const found = peer.ok ? await put(peer.value, sent) : [peer.error];
  return found.map((one) => {
    const isOld = one.code === 'api-unknown';
    const why = isOld ? 'its release of geobooth has no witness; upgrade it first' : one.message;
    return { ...one, message: why.includes(host) ? why : `${host}: ${why}` };
  });
}

async function put(peer: ApiPeer, body: SentSettings): Promise<readonly Problem[]> {
  const question = { method: 'PUT', path: '/config/witness', timeoutMs: ANSWER_MS } as const;
  const done = await askApi(peer, { ...question, body, answer: WitnessSet });
  return done.ok ? [] : done.error.problems;
}

async function sendHere(sent: SentSettings, call: Call): Promise<readonly Problem[]> {
  const { here } = call;
  const peer = await peerOfSite(here);
  if (!peer.ok) return [peer.error];
  const found = [...(await put(peer.value, sent))];
  // The daemon has written the file on its own node only.
  const active = peer.value.kind === 'remote' ? await here.activeNode() : null;
  const copied =
    active === null ? null : await installWitness(here.configPath, sent.address, sent.settings);
  if (copied?.ok === false) found.push(copied.error);
  const nodes = await otherNodes(here);
  const missed = nodes.ok ? [] : [...nodes.error];
  for (const node of nodes.ok ? nodes.value : [])
    if (active?.ok !== true || active.value.node !== node)
      missed.push(...(await sendTo(node, sent, call)));
  const remedy = `${sent.settings === null ? 'delete' : 'copy'} ${witnessFilePath(here.configPath)} there by hand`;
  return [...found, ...missed.map(({ code, message }) => warning(code, `${message}; ${remedy}`))];
}
