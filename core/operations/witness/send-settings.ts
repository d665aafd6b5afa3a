/** Gives every host that may run the daemon of a site the settings of a witness, or takes them away. */
import { routes } from '../../api/routes.ts';
import { ok, warning, type Problem } from '../../base/problem.ts';
import { otherNodes } from '../../client/cluster/cluster-nodes.ts';
import type { Here } from '../../client/here/here.ts';
import { installWitness } from '../../client/witness/install.ts';
import { PATIENT_MS } from '../../client/witness/object-store.ts';
import { PROBE_SUFFIX } from '../../client/witness/probe.ts';
import type { Profile } from '../../client/witness/profiles.ts';
import { readWitnessFile, witnessFilePath } from '../../client/witness/settings-file.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { isWitness, isWitnessAddress } from '../../ring/config/witness-address.ts';
import { memberAt, type OperationContext } from '../context.ts';
import type { Operation } from '../runner.ts';
import { forgetSteps, type Sites, type WitnessAction } from './plan-witness.ts';

interface SentSettings {
  readonly address: string;
  /** null: the hosts forget the witness. */
  readonly settings: Profile | null;
}

/** The host reads the object before it answers. */
const ANSWER_MS = PATIENT_MS + 10_000;

/** null: this host has none, or cannot read them. */
export function ownSettings(here: Here, address: string): Profile | null {
  const profiles = readWitnessFile(witnessFilePath(here.configPath));
  return (profiles.ok ? profiles.value.get(address) : null) ?? null;
}

async function ownAddress(here: Here): Promise<string | null> {
  const ring = await here.ring();
  return ring.ok && ring.value.likely.ok ? ring.value.likely.value.address.text : null;
}

export const sitesIn = async (here: Here, { members }: RingConfig): Promise<Sites> => ({
  sites: members.flatMap(({ role, address }) => (role === 'site' ? address.text : [])),
  self: await ownAddress(here),
});

const asWarning = ({ code, message }: Problem): Problem => warning(code, message);

/** Settings that stay behind do no harm to the ring, so a site that cannot forget them is only a warning. */
export async function performAtSite(
  context: OperationContext,
  action: WitnessAction,
  profile: Profile | null,
): Promise<readonly Problem[]> {
  if (!('site' in action)) return [];
  const { kind, site, witness: address } = action;
  const sent = { address, settings: kind === 'store' ? profile : null };
  const found = [...(await sendTo(context, site, sent))];
  if (site === (await ownAddress(context.here())))
    found.push(...(await sendToNodes(context, sent)));
  return kind === 'store' ? found : found.map(asWarning);
}

async function sendTo(
  context: OperationContext,
  host: string,
  body: SentSettings,
): Promise<readonly Problem[]> {
  const done = await memberAt(context, host).request(routes.setWitness, {
    body,
    timeoutMs: ANSWER_MS,
  });
  return (done.ok ? [] : done.error.problems).map((one) => ({
    ...one,
    code: one.code === 'release-differs' ? 'api-unknown' : one.code,
    message: one.message.includes(host) ? one.message : `${host}: ${one.message}`,
  }));
}

/** The daemon has written the file on its own node only. Another node is only a warning, as no daemon runs there now. */
async function sendToNodes(
  context: OperationContext,
  sent: SentSettings,
): Promise<readonly Problem[]> {
  const here = context.here();
  const active = await here.activeNode();
  const copied =
    active === null ? null : await installWitness(here.configPath, sent.address, sent.settings);
  const nodes = await otherNodes(here);
  const missed = nodes.ok ? [] : [...nodes.error];
  for (const node of nodes.ok ? nodes.value : [])
    if (active?.ok !== true || active.value.node !== node)
      missed.push(...(await sendTo(context, node, sent)));
  const remedy = `${sent.settings === null ? 'delete' : 'copy'} ${witnessFilePath(here.configPath)} there by hand`;
  return [
    ...(copied?.ok === false ? [copied.error] : []),
    ...missed.map(({ code, message }) => warning(code, `${message}; ${remedy}`)),
  ];
}

/** A new site needs the settings of the witness. Without them it only lacks that vote, which `geo status` shows. */
export async function introduceWitness(
  context: OperationContext,
  site: string,
  { members }: RingConfig,
): Promise<readonly Problem[]> {
  const address = members.find(isWitness)?.address.text ?? '';
  const settings = ownSettings(context.here(), address);
  return settings === null
    ? []
    : (await sendTo(context, site, { address, settings })).map(asWarning);
}

/**
 * Removes the settings of witnesses that are not members from all sites. Run it only after the change of the members has ended.
 * `after` undefined: the members in the booth.conf of this host.
 */
export const forgetWitnesses = (
  context: OperationContext,
  after?: RingConfig,
): Operation<Sites & { readonly former: readonly string[] }, WitnessAction> => ({
  name: 'witness remove',
  survey: async () => {
    const here = context.here();
    const ring = await here.ring();
    if (!ring.ok) return ring;
    const config = after ?? ring.value.config;
    const profiles = readWitnessFile(witnessFilePath(here.configPath));
    const former = [...(profiles.ok ? profiles.value.keys() : [])].filter(
      (name) =>
        isWitnessAddress(name) && config.members.every(({ address }) => address.text !== name),
    );
    return ok({ ...(await sitesIn(here, config)), former });
  },
  plan: (survey) => ({ steps: forgetSteps(survey, survey.former), problems: [] }),
  perform: async (action) => {
    const urlHere = (): string | undefined =>
      'witness' in action ? ownSettings(context.here(), action.witness)?.['url'] : undefined;
    const url = urlHere();
    const problems = await performAtSite(context, action, null);
    if (url !== undefined && urlHere() === undefined)
      context.inform(`you can delete the objects ${url} and ${url}${PROBE_SUFFIX} now`);
    return problems;
  },
});
