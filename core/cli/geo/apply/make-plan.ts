/** Gathers what the planner needs to know about a running ring, or about one that does not exist yet. */
import { setTimeout as pause } from 'node:timers/promises';
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import { differenceAbout, partOf } from '../../../apply/parts.ts';
import { storedWitness, type ListedMember } from '../../../apply/ring/plan-members.ts';
import { planRing } from '../../../apply/ring/plan-ring.ts';
import {
  emptyPlan,
  type PlanScene,
  type RingPlan,
  type PlannedDifference,
} from '../../../apply/ring/plan.ts';
import { problem, ok, type Problem, err, type Result } from '../../../base/problem.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { witnessAddress } from '../../../ring/config/witness-address.ts';
import type { TuningFacts } from '../../../ring/readiness/tuning.ts';
import type { HeardReport } from '../../../ring/report/heard-reports.ts';
import type { Call } from '../../terminal/command.ts';
import { ownKnowledge } from '../../../client/ring-knowledge.ts';
import { measureDelays, leaseLimitOf } from '../../../operations/config/measure-ring.ts';
import { witnessSettingsOf } from './load-file.ts';
import type { Reach } from './reach-members.ts';
import { surveyRing } from './survey-ring.ts';

export const failedPlan = (problems: readonly Problem[]): RingPlan => ({
  ...emptyPlan(),
  problems: [...problems],
});

export async function planFor(reach: Reach, file: WantedRing): Promise<RingPlan> {
  if (reach.unjoined.length > 0)
    return { ...emptyPlan(), differences: reach.unjoined.map(mustJoin) };
  const surveyed = await surveyRing(reach, file);
  if (!surveyed.ok) return failedPlan(surveyed.error);
  const { survey, problems } = surveyed.value;
  const [witness, facts] = [
    witnessSettingsOf(file, storedWitness(survey), reach.call),
    await measuredFacts(reach, file),
  ];
  if (!witness.ok) return failedPlan([witness.error]);
  if (!facts.ok) return failedPlan([facts.error]);
  const plan = planRing({
    ...survey,
    ...consentsIn(reach.call),
    file,
    witnessSettings: witness.value,
    factsFor: facts.value,
  });
  return { ...plan, problems: [...problems, ...plan.problems] };
}

export const mustJoin = ({ role, label, address }: ListedMember): PlannedDifference => ({
  ...differenceAbout(partOf(role, address, {}), 'created'),
  remark: 'has to join',
  member: address,
  place: label,
});

export const consentsIn = ({
  flags,
}: Call): Pick<PlanScene, 'isForced' | 'prunes' | 'replacesData'> => ({
  isForced: flags.has('--force'),
  prunes: flags.has('--prune'),
  replacesData: flags.has('--replace-data'),
});

/** The file decides which members there will be. */
export function tuningFacts(
  file: WantedRing,
  heard: readonly HeardReport[],
  measured: Pick<TuningFacts, 'roundTripMs' | 'flushMs'> = { roundTripMs: 0, flushMs: 0 },
): PlanScene['factsFor'] {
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
  });
}

/** A daemon needs a moment to get the report of a member that has just started. */
const [REPORTS_MS, AGAIN_MS] = [20_000, 500];

async function measuredFacts(
  { call, ring, members }: Reach,
  file: WantedRing,
): Promise<Result<PlanScene['factsFor'], Problem>> {
  if (file.tickets.every(({ failoverMs }) => failoverMs === null)) return ok(tuningFacts(file, []));
  const isAsked = (address: string): boolean =>
    members.some((one) => one.address === address && one.access !== 'silent');
  const config = {
    ...ring.config,
    members: ring.config.members.filter(({ address }) => isAsked(address.text)),
  };
  for (const untilMs = performance.now() + REPORTS_MS; ; await pause(AGAIN_MS)) {
    const reports = (await ownKnowledge(call.here, REQUEST_MS))?.reports;
    if (reports === undefined)
      return err(
        problem('daemon-offline', 'the daemon of this site does not answer; see "geo status"'),
      );
    const heard = reports.members.filter(({ address }) => isAsked(address));
    const measured = await measureDelays({ ...ring, config }, { ...reports, members: heard });
    if (measured.ok) return ok(tuningFacts(file, heard, measured.value));
    if (performance.now() > untilMs) return measured;
  }
}
