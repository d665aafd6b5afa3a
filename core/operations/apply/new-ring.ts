/** Surveys the first host of a ring that does not exist yet. */
import type { WithKinds } from '../../apply/data-kind.ts';
import type { WantedMember, WantedRing } from '../../apply/file/wanted-ring.ts';
import { needsCredentials } from '../../apply/ring/plan-members.ts';
import type { PlanInput, SurveyedMember } from '../../apply/ring/plan.ts';
import { fileBytes } from '../../base/file-text.ts';
import { err, hasErrors, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { parseConfigBytes } from '../../client/here/config-file.ts';
import type { Here } from '../../client/here/here.ts';
import { clusterOf, onlyMemberNear, whoAmI } from '../../client/here/member-and-key.ts';
import { tryPort } from '../../host/try-ports.ts';
import { PORT_BY_DEFAULT } from '../../ring/config/keywords-and-defaults.ts';
import { witnessAddress } from '../../ring/config/witness-address.ts';
import type { TuningFacts } from '../../ring/readiness/tuning.ts';
import type { HeardReport } from '../../ring/report/heard-reports.ts';
import { allRenewFromMemory, leaseLimitOf } from '../config/measure-ring.ts';
import { setUpRing } from '../config/setup-ring.ts';
import type { OperationContext } from '../context.ts';
import { witnessSettingsOf } from './load-file.ts';
import { membersOf, type ApplySurvey } from './plan-apply.ts';
import { atArbitrator } from './reach-members.ts';
import type { ApplyRequest } from './request.ts';
import { surveyHost } from './survey-host.ts';
import { foundAt } from './survey-ring.ts';

export async function surveyNewRing(
  { context, ...consents }: ApplyRequest,
  file: WantedRing,
): Promise<Result<ApplySurvey, readonly Problem[]>> {
  const tried = await setUpRing(context, membersOf(file), { isForced: false, isDryRun: true });
  const refusals = tried.problems.filter(({ severity }) => severity === 'error');
  if (refusals.length > 0) return err(foundAt('', refusals));
  const own = await ownMember(context, file);
  if (!own.ok) return own;
  const { site: wanted, ...listed } = own.value;
  const { survey, problems: faults } = await surveyHost(context, { wanted }, true);
  const problems = [
    ...foundAt(listed.label, faults),
    ...witnessFaults(context.here(), file),
    ...(await runningSites(
      own.value,
      file.members.filter((one) => one !== own.value),
    )),
  ];
  if (survey === undefined || hasErrors(problems)) return err(problems);
  const member: SurveyedMember = {
    ...listed,
    wanted,
    reportedName: null,
    access: 'trusted',
    isNew: false,
    usesItsFile: true,
    hasOlderConfig: false,
    hosts: [survey],
    missedNodes: [],
  };
  const input: WithKinds & PlanInput = {
    kinds: context.kinds,
    ...consents,
    file,
    reference: listed.address,
    members: [member],
    witness: null,
    holders: new Map(),
    granted: new Set(),
    behind: new Map(),
    witnessSettings: null,
    factsFor: tuningFacts(file, []),
  };
  return ok({ stage: 'new', input, name: context.here().ringName, problems });
}

/** The site of the file that this host is. */
export async function ownMember(
  context: OperationContext,
  file: WantedRing,
): Promise<Result<WantedMember, readonly Problem[]>> {
  const here = context.here();
  const { config, problems } = await parseConfigBytes(
    fileBytes(file.members.map(({ role, written }) => `${role} = ${written}\n`).join('')),
    here.configPath,
  );
  if (config === null) return err(problems);
  const exact = whoAmI(config, here.self);
  // A cluster brings up the address of its site only later.
  const self =
    exact.ok || clusterOf(here.local, here.stateDir) !== 'pacemaker'
      ? exact
      : onlyMemberNear(config);
  if (!self.ok) return err([self.error]);
  const own = file.members.find(({ address }) => address === self.value.address.text);
  return own?.role === 'site' ? ok(own) : err([atArbitrator]);
}

function witnessFaults(here: Here, file: WantedRing): readonly Problem[] {
  const settings = witnessSettingsOf(file, null, here);
  if (!settings.ok) return [settings.error];
  return file.witness !== null && settings.value === null ? [needsCredentials(file.witness)] : [];
}

/** A rebuilt site must join its ring, and not begin a second one with another key. */
async function runningSites(
  own: WantedMember,
  others: readonly WantedMember[],
): Promise<readonly Problem[]> {
  const found = await Promise.all(
    others
      .filter(({ role }) => role === 'site')
      .map(async ({ label, address }) =>
        (await tryPort(address, PORT_BY_DEFAULT)) === null
          ? [
              problem(
                'apply-conflict',
                `this host has no ring, but one already runs at ${label}; to join it, run there: geo invite ${own.address}`,
              ),
            ]
          : [],
      ),
  );
  return found.flat();
}

/** The file decides which members there will be. */
export function tuningFacts(
  file: WantedRing,
  heard: readonly HeardReport[],
  measured: Pick<TuningFacts, 'roundTripMs' | 'flushMs'> = { roundTripMs: 0, flushMs: 0 },
): PlanInput['factsFor'] {
  const witness = {
    address: witnessAddress([0, 0, 0, 1]),
    role: 'arbitrator',
    report: null,
    problem: null,
  } as const;
  const rivals = file.members.filter(({ role }) => role === 'site').length - 2;
  const hasWitness = file.witness !== null;
  return (config) => ({
    ...measured,
    rivals,
    hasWitness,
    limit: leaseLimitOf([...heard, ...(hasWitness ? [witness] : [])], config),
    renewsFromMemory: allRenewFromMemory(heard),
  });
}
