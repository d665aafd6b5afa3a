/** Creates the ring of a file on its first host. Resources wait until all sites can be checked. */
import type { WantedMember, WantedRing } from '../../../apply/file/wanted-ring.ts';
import { differenceAbout, partOf } from '../../../apply/parts.ts';
import { planConfig } from '../../../apply/ring/plan-config.ts';
import { needsCredentials } from '../../../apply/ring/plan-members.ts';
import {
  addDifferences,
  type RingPlan,
  type SurveyedMember,
  type RingSurvey,
  located,
} from '../../../apply/ring/plan.ts';
import { fileBytes, fileText } from '../../../base/file-text.ts';
import { ok, type Result, problem, type Problem, err, hasErrors } from '../../../base/problem.ts';
import type { MemberRole } from '../../../base/role.ts';
import { parseConfigBytes } from '../../../client/here/config-file.ts';
import { onlyMemberNear, clusterOf, whoAmI } from '../../../client/here/member-and-key.ts';
import { tryPort } from '../../../host/try-ports.ts';
import { PORT_BY_DEFAULT } from '../../../ring/config/keywords-and-defaults.ts';
import type { Call } from '../../terminal/command.ts';
import { runQuietly, quietly } from '../../terminal/run-quietly.ts';
import { changeConfig } from '../config/edit-config.ts';
import { surveyHost } from './host/survey-host.ts';
import { witnessSettingsOf } from './load-file.ts';
import { mustJoin, failedPlan, consentsIn, tuningFacts } from './make-plan.ts';
import { atArbitrator } from './reach-members.ts';
import { foundAt } from './survey-ring.ts';

export const hasNoRing = ({ here: { bytes } }: Call): boolean =>
  !bytes.ok && bytes.error.code === 'config-missing';

function setupWords({ members }: WantedRing): readonly string[] {
  const addresses = (role: MemberRole): readonly string[] =>
    members.flatMap((one) => (one.role === role ? one.written : []));
  return [
    'booth',
    'setup',
    'sites',
    ...addresses('site'),
    'arbitrators',
    ...addresses('arbitrator'),
  ];
}

export interface NewRingPlan extends RingPlan {
  /** The lines of booth.conf. */
  readonly tickets: string;
}

export async function planNewRing(call: Call, file: WantedRing): Promise<NewRingPlan> {
  const refuse = (problems: readonly Problem[]): NewRingPlan => ({
    ...failedPlan(problems),
    tickets: '',
  });
  const own = await ownMember(call, file);
  if (!own.ok) return refuse(own.error);
  const { site: wanted, ...listed } = own.value;
  const others = file.members.filter((one) => one !== own.value);
  const { survey, problems } = await surveyHost(call, wanted, true);
  const found = [
    ...foundAt(listed.label, problems),
    ...witnessFaults(call, file),
    ...(await runningSites(own.value, others)),
  ];
  if (survey === undefined || hasErrors(found)) return refuse(found);
  const member: SurveyedMember = {
    ...listed,
    wanted,
    reportedName: null,
    access: 'trusted',
    isNew: false,
    usesItsFile: true,
    hosts: [survey],
    missedNodes: [],
  };
  const ring: RingSurvey = {
    self: listed.address,
    members: [member],
    witness: null,
    holders: new Map(),
    granted: new Set(),
  };
  const plan = failedPlan(found);
  addDifferences(plan, located(member), [
    differenceAbout(partOf('ring', call.here.ringName, {}), 'created'),
  ]);
  const tickets = planConfig(
    { ...ring, ...consentsIn(call), file, witnessSettings: null, factsFor: tuningFacts(file, []) },
    plan,
  );
  return { ...plan, differences: [...plan.differences, ...others.map(mustJoin)], tickets };
}

async function ownMember(
  call: Call,
  file: WantedRing,
): Promise<Result<WantedMember, readonly Problem[]>> {
  const { here } = call;
  const tried = await runQuietly(call, [...setupWords(file), '--dry-run']);
  if (hasErrors(tried.problems))
    return err(
      foundAt(
        '',
        tried.problems.filter(({ severity }) => severity === 'error'),
      ),
    );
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

function witnessFaults(call: Call, file: WantedRing): readonly Problem[] {
  const settings = witnessSettingsOf(file, null, call);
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
                `this host has no ring, but one already runs at ${label}; to join it, run there: geo booth invite ${own.address}`,
              ),
            ]
          : [],
      ),
  );
  return found.flat();
}

/** If this is interrupted after the setup, the next run adds the tickets. */
export async function createRing(
  call: Call,
  file: WantedRing,
  { tickets }: NewRingPlan,
): Promise<readonly Problem[]> {
  const made = await runQuietly(call, setupWords(file));
  if (hasErrors(made.problems)) return foundAt('', made.problems);
  const added = await quietly((terminal) =>
    changeConfig(call, terminal, ({ bytes }) =>
      ok({ bytes: fileBytes(fileText(bytes) + tickets), warnings: [] }),
    ),
  );
  return added.problems;
}
