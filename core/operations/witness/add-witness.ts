/**
 * Adds a witness: probes the store, creates the object, gives every site the settings, and makes the witness a member.
 * A run that has failed or was killed can be repeated, and continues where it was.
 */
import { routes } from '../../api/routes.ts';
import { err, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import type { Here } from '../../client/here/here.ts';
import { ownKnowledge } from '../../client/ring-knowledge.ts';
import { objectUrl } from '../../client/witness/settings.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import type { WitnessMemory } from '../../ring/witness/memory.ts';
import { memberAt, type OperationContext } from '../context.ts';
import { changeMembers, memberOperation, type WantedMembers } from '../members/member-operation.ts';
import type { MemberPlan } from '../members/plan-members.ts';
import type { Operation } from '../runner.ts';
import {
  checkStore,
  createObject,
  existingWitness,
  isUnused,
  keyInUse,
  newWitnessAddress,
} from './create-object.ts';
import { givenSettings, type GivenSettings, type SettingsInput } from './given-settings.ts';
import {
  editFor,
  planAddition,
  type AdditionPlan,
  type AdditionSurvey,
  type WitnessAction,
} from './plan-witness.ts';
import { performAtSite, sitesIn } from './send-settings.ts';

export interface NewWitness extends SettingsInput {
  readonly url: string;
  /** The address of an arbitrator, or `witness`. */
  readonly replaces?: string | undefined;
  readonly isForced: boolean;
}

interface Addition extends AdditionSurvey, GivenSettings {
  readonly wanted: WantedMembers;
}

export function addWitness(
  context: OperationContext,
  witness: NewWitness,
): Operation<Addition, WitnessAction, AdditionPlan & Pick<GivenSettings, 'settings'>> {
  let surveyed: Result<Addition, readonly Problem[]> = err([]);
  let quotesVersions = true;
  return {
    name: 'witness add',
    survey: async () => (surveyed = await surveyAddition(context, witness)),
    plan: (survey) => ({ ...planAddition(survey), settings: survey.settings }),
    perform: async (action, signal) => {
      if (!surveyed.ok) return surveyed.error;
      const { settings, profile, members, wanted, witness: address } = surveyed.value;
      if (action.kind === 'change-members') return changeMembers(context, wanted, signal);
      if (action.kind === 'probe') {
        const checked = await checkStore(settings);
        if (!checked.ok) return [checked.error];
        quotesVersions = checked.value;
        context.inform('the store has passed the probe of conditional writes');
        return [];
      }
      if (action.kind !== 'create')
        return performAtSite(context, action, {
          ...profile,
          ...(quotesVersions ? {} : { etag_quotes: 'off' }),
        });
      const failure = await createObject(
        { ...settings, quotesVersions },
        address,
        members.after.members,
      );
      if (failure !== null) return [failure];
      context.inform(`${settings.url} is the witness ${address}`);
      return [];
    },
  };
}

async function surveyAddition(
  context: OperationContext,
  input: NewWitness,
): Promise<Result<Addition, readonly Problem[]>> {
  const [here, url] = [context.here(), objectUrl(input.url)];
  const given = url.ok
    ? givenSettings(here, input, { url: url.value })
    : err(problem('usage', url.error));
  if (!given.ok) return err([given.error]);
  const ring = await here.ring();
  if (!ring.ok) return ring;
  const { config, likely } = ring.value;
  if (!likely.ok) return err([likely.error]);
  if (likely.value.role !== 'site') return err([problem('usage', 'run this command at a site')]);
  const { settings } = given.value;
  const existing = await existingWitness(settings);
  if (!existing.ok) return err([existing.error]);
  const witness = existing.value?.witness ?? newWitnessAddress();
  const undo = existing.value === null ? null : await unfinishedRemoval(witness, here);
  if (undo !== null) return err([undo]);
  const edit = editFor(witness, config, input.replaces);
  if (!edit.ok) return err([edit.error]);
  const wanted = { edit: edit.value, isForced: input.isForced, isVoteOnly: false };
  const change = memberOperation(context, wanted);
  const found = await change.survey(new AbortController().signal);
  if (!found.ok) return found;
  const members = change.plan(found.value);
  if (!mayUse(existing.value, config, members)) return err([keyInUse(settings)]);
  const sites = await sitesIn(here, members.after);
  // Each site runs the witness itself, so each must be able to take the settings.
  const answers = await Promise.all(
    sites.sites.map((site) => memberAt(context, site).request(routes.ring, {})),
  );
  const silent = answers.flatMap((one) => (one.ok ? [] : one.error.problems));
  if (silent.length > 0) return err(silent);
  const isCreated = existing.value !== null;
  return ok({ ...given.value, ...sites, url: settings.url, witness, isCreated, members, wanted });
}

/** A new witness could not help: until that change has ended, the ring counts the vote of the old one. */
async function unfinishedRemoval(address: string, here: Here): Promise<Problem | null> {
  const change = (await ownKnowledge(here))?.ring.membersChange;
  if (change === undefined || !change.from.includes(address) || change.to.includes(address))
    return null;
  return problem(
    'witness-exists',
    `this object is the witness ${address}, whose removal has not ended; to undo the removal, add the line "arbitrator = ${address}" to ${here.configPath} and run "geo booth reload" at each running site; then, for each site that is down: geo booth member confirm SITE REASON`,
  );
}

/** With these, the same URL is not a repeated command but an attempt to replace the witness by itself. */
const BEYOND_REPAIR: ReadonlySet<string> = new Set([
  'witness-restored',
  'witness-unsafe',
  'witness-outdated',
]);

function mayUse(
  existing: WitnessMemory | null,
  before: RingConfig,
  { after, survey }: MemberPlan,
): boolean {
  if (existing === null) return true;
  const known = survey.knowledge.reports.members.find(
    ({ address }) => address === existing.witness,
  );
  return (
    !BEYOND_REPAIR.has(known?.problem?.code ?? '') &&
    (isUnused(existing, after.members) ||
      before.members.some(({ address }) => address.text === existing.witness))
  );
}
