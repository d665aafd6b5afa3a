/** Finds out how far a ring is from its file: it may not exist, lack members or tokens, or only differ. It changes nothing. */
import { setTimeout as pause } from 'node:timers/promises';
import type { WantedRing } from '../../apply/file/wanted-ring.ts';
import { memberConflicts, storedWitness } from '../../apply/ring/plan-members.ts';
import type { PlanInput } from '../../apply/ring/plan.ts';
import { fileText } from '../../base/file-text.ts';
import { err, hasErrors, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { ownKnowledge } from '../../client/ring-knowledge.ts';
import { measureDelays } from '../config/measure-ring.ts';
import { surveyTrust } from '../trust/complete-trust.ts';
import { planTrust } from '../trust/plan-trust.ts';
import { witnessSettingsOf } from './load-file.ts';
import { ownMember, surveyNewRing, tuningFacts } from './new-ring.ts';
import type { ApplySurvey } from './plan-apply.ts';
import { isOffline, ownSite, reachMembers, type Reach } from './reach-members.ts';
import type { ApplyRequest } from './request.ts';
import { surveyRing, type SurveyOptions } from './survey-ring.ts';
import { isUnjoined } from './unjoined-ring.ts';

export interface FileSurvey {
  readonly found: ApplySurvey;
  /** null: the ring does not run yet. */
  readonly reach: Reach | null;
}

export async function surveyForFile(
  request: ApplyRequest,
  file: WantedRing,
  options: Omit<SurveyOptions, 'file'>,
): Promise<Result<FileSurvey, readonly Problem[]>> {
  const { context, ...consents } = request;
  const here = context.here();
  if (!here.bytes.ok && here.bytes.error.code === 'config-missing') {
    const found = await surveyNewRing(request, file);
    return found.ok ? ok({ found: found.value, reach: null }) : found;
  }
  const site = await ownSite(here, file);
  if (!site.ok) return site;
  const { listed, self } = site.value;
  const conflicts = memberConflicts(file, listed);
  if (conflicts.length > 0) {
    if (!here.bytes.ok || !(await isUnjoined(context, site.value))) return err(conflicts);
    const own = await ownMember(context, file);
    const known = { file, listed, self: self.address.text, text: fileText(here.bytes.value) };
    return own.ok ? ok({ found: { stage: 'misaddressed', ...known }, reach: null }) : own;
  }
  const reach = await reachMembers(request, site.value, file);
  const lacking = await lackingTrust(request, reach, options.checksTrust);
  if (lacking !== null) return lacking.ok ? ok({ found: lacking.value, reach }) : lacking;
  if (reach.unjoined.length > 0)
    return ok({ found: { stage: 'unjoined', unjoined: reach.unjoined }, reach });
  // With a member down, the sites would wait for it, and could not complete their trust anyway.
  const checksTrust =
    options.checksTrust && reach.members.every(({ access }) => access !== 'silent');
  const surveyed = await surveyRing(context, reach, { ...options, file, checksTrust });
  if (!surveyed.ok) return surveyed;
  const { survey, problems } = surveyed.value;
  const witness = witnessSettingsOf(file, storedWitness(survey), here);
  if (!witness.ok) return err([witness.error]);
  const facts = await measuredFacts(request, reach, file);
  if (!facts.ok) return err([facts.error]);
  const input = {
    ...survey,
    ...consents,
    file,
    witnessSettings: witness.value,
    factsFor: facts.value,
  };
  return ok({ found: { stage: 'running', input, problems }, reach });
}

/** null: no exchange of tokens could help. `mayRepair` false: this run has already tried it. */
async function lackingTrust(
  { context }: ApplyRequest,
  { members, self }: Reach,
  mayRepair: boolean,
): Promise<Result<ApplySurvey, readonly Problem[]> | null> {
  if (members.some(({ address, failure }) => address === self.address.text && failure !== null))
    return null;
  if (members.every(({ failure, isNew }) => isNew || failure === null || isOffline(failure)))
    return null;
  const trust = await surveyTrust(context);
  if (!trust.ok) return trust;
  const { steps, problems } = planTrust(trust.value);
  if (hasErrors(problems)) return err(problems);
  return mayRepair && steps.length > 0 ? ok({ stage: 'untrusted', steps, members }) : null;
}

/** A daemon needs a moment to get the report of a member that has just started. */
const [REPORTS_MS, AGAIN_MS] = [20_000, 500];

async function measuredFacts(
  { context }: ApplyRequest,
  { ring, members }: Reach,
  file: WantedRing,
): Promise<Result<PlanInput['factsFor'], Problem>> {
  if (file.tickets.every(({ failoverMs }) => failoverMs === null)) return ok(tuningFacts(file, []));
  const isAsked = (address: string): boolean =>
    members.some((one) => one.address === address && one.access !== 'silent');
  const config = {
    ...ring.config,
    members: ring.config.members.filter(({ address }) => isAsked(address.text)),
  };
  for (const untilMs = performance.now() + REPORTS_MS; ; await pause(AGAIN_MS)) {
    const reports = (await ownKnowledge(context.here(), REQUEST_MS))?.reports;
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
