/** Plans new members and the witness. It never removes a vote, because only an operator can know that a member is gone. */
import { problem, type Problem } from '../../base/problem.ts';
import { isWitnessAddress } from '../../ring/config/witness-address.ts';
import type { WantedRing } from '../file/wanted-ring.ts';
import type { Part, Texts } from '../model.ts';
import { withoutEmpty, partOf, differencesOf } from '../parts.ts';
import {
  sitesOf,
  labelOf,
  located,
  addDifferences,
  type PlanInput,
  type RingPlan,
  type SurveyedMember,
  taskStep,
  type RingSurvey,
} from './plan.ts';

export type ListedMember = Pick<SurveyedMember, 'address' | 'written' | 'role' | 'label'>;

/** The members of the ring that the file does not have, each with the command that removes or replaces it. */
export function memberConflicts(
  file: WantedRing,
  listed: readonly ListedMember[],
): readonly Problem[] {
  const added = file.members.filter(({ address }) =>
    listed.every((one) => one.address !== address),
  );
  return listed.flatMap(({ address, written, role, label }) => {
    const isBucket = isWitnessAddress(address);
    if (
      isBucket
        ? file.witness !== null
        : file.members.some((one) => one.address === address && one.role === role)
    )
      return [];
    const successor = added.find((one) => one.role === role);
    const replace =
      successor &&
      `member replace ${role === 'site' ? '' : '--vote-only '}${isBucket ? 'witness' : written} ${successor.written}`;
    const byWitness =
      role === 'arbitrator' && file.witness !== null
        ? witnessCommand(file.witness, written)
        : undefined;
    const command =
      replace ?? byWitness ?? (isBucket ? 'witness remove' : `member remove ${written}`);
    return problem(
      'apply-conflict',
      `the ${isBucket ? 'witness' : `${role} ${label}`} is not in the file, and geo apply never removes a member; add it to the file, or first run: geo booth ${command}`,
    );
  });
}

type Witness = NonNullable<WantedRing['witness']>;

const witnessCommand = ({ url, credentials = 'FILE' }: Witness, replaced: string): string =>
  `witness add ${url} --credentials ${credentials} --replace ${replaced}`;

/** So that any site can apply the file after this one is lost. */
function planTrust(input: PlanInput, plan: RingPlan): void {
  for (const site of sitesOf(input)) {
    const names = (site.hosts[0]?.missingTrust ?? []).map((one) => labelOf(input, one));
    if (names.length > 0)
      plan.steps.push(
        taskStep(`exchange tokens with ${names.join(', ')}`, site, { kind: 'complete-trust' }),
      );
  }
}

export function planMembers(input: PlanInput, plan: RingPlan): void {
  planTrust(input, plan);
  for (const member of input.members.filter(({ isNew }) => isNew)) {
    const { role, written, label } = member;
    addDifferences(
      plan,
      located(member),
      differencesOf([], [partOf(role, label, { address: written })]),
    );
    plan.steps.push({
      what: `add ${label} to the ring`,
      member: null,
      action: { kind: 'add-member', role, written },
      endsRound: true,
    });
  }
  const { witness } = input.file;
  if (witness === null) return;
  if (input.witness !== null)
    return planWitnessSettings(input, { witness, address: input.witness }, plan);
  if (input.witnessSettings === null) plan.problems.push(needsCredentials(witness));
  for (const site of sitesOf(input))
    addDifferences(plan, located(site), differencesOf([], [partOf('witness', witness.url, {})]));
  plan.steps.push({
    what: 'probe the store, and add the witness',
    member: null,
    action: { kind: 'add-witness' },
    endsRound: true,
  });
}

export const needsCredentials = ({ line }: Witness): Problem =>
  problem(
    'apply-secret',
    'the witness needs "credentials: FILE", because no site has its settings',
    { line },
  );

export const storedWitness = (survey: RingSurvey): Texts | null =>
  sitesOf(survey)
    .flatMap(({ hosts }) => hosts)
    .find(({ witness }) => witness !== null)?.witness ?? null;

export const witnessParts = (settings: Texts | null): readonly Part[] =>
  settings === null
    ? []
    : [
        {
          ...partOf('witness', 'settings', withoutEmpty(settings)),
          secrets: Object.keys(settings).filter((key) => key !== 'url' && key !== 'region'),
        },
      ];

function planWitnessSettings(
  input: PlanInput,
  { witness, address }: { readonly witness: Witness; readonly address: string },
  plan: RingPlan,
): void {
  const stored = storedWitness(input);
  const settings =
    input.witnessSettings ??
    (stored && { ...stored, ...withoutEmpty({ region: witness.region ?? '' }) });
  if (settings === null) return void plan.problems.push(needsCredentials(witness));
  if (stored !== null && stored['url'] !== witness.url)
    return void plan.problems.push(
      problem(
        'apply-conflict',
        `the witness is ${stored['url'] ?? ''}, and geo apply never removes a member; to replace it, first run: geo booth ${witnessCommand(witness, 'witness')}`,
        { line: witness.line },
      ),
    );
  const outdated = sitesOf(input)
    .flatMap((site) =>
      site.hosts.map((host) => ({
        site,
        host,
        differences: differencesOf(witnessParts(host.witness), witnessParts(settings)),
      })),
    )
    .filter(({ differences }) => differences.length > 0);
  // That command also tests whether new credentials can write.
  if (input.witnessSettings !== null && outdated.some(({ site, host }) => host === site.hosts[0]))
    plan.steps.push({
      what: 'update the credentials of the witness',
      member: null,
      action: { kind: 'update-witness' },
      endsRound: true,
    });
  for (const { site, host, differences } of outdated) {
    addDifferences(plan, located(site, host), differences);
    plan.steps.push(
      taskStep(
        'store the settings of the witness',
        site,
        { kind: 'witness', address, settings },
        host,
      ),
    );
  }
}
