/**
 * Runs `geo booth witness add`: probes the store, creates the object, gives every site the settings, and adds the witness
 * as a member. A command that has failed or was killed can be repeated, and continues where it was.
 */
import {
  hasErrors,
  problem,
  warning,
  type Problem,
  err,
  ok,
  type Result,
} from '../../../base/problem.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import { FEW_RACES, PROBE_SUFFIX } from '../../../client/witness/probe.ts';
import { objectUrl } from '../../../client/witness/settings.ts';
import type { MemberEdit } from '../../../ring/config/edit/member.ts';
import type { RingConfig } from '../../../ring/config/model.ts';
import { isWitness } from '../../../ring/config/witness-address.ts';
import type { WitnessMemory } from '../../../ring/witness/memory.ts';
import { USUAL_TIMEOUT_MS, shortestTimeoutMs } from '../../../ring/witness/pace.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { changeMembersBy, showPlan } from '../booth/booth-member.ts';
import { planMembers, type MemberPlan } from '../../../operations/members/plan-members.ts';
import { surveyMembers } from '../../../operations/members/survey-members.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { sendSettings } from '../booth/witness-settings.ts';
import { withAddresses } from '../fetch/named-call.ts';
import { ownKnowledge } from '../../../client/ring-knowledge.ts';
import {
  checkStore,
  createObject,
  existingWitness,
  isUnused,
  keyInUse,
  newWitnessAddress,
} from './create-object.ts';
import { givenSettings, type GivenSettings } from './given-settings.ts';
import { tellOfOtherClusters } from './witness-change.ts';

type Plan = MemberPlan & { readonly edit: MemberEdit };

interface Addition extends GivenSettings {
  readonly address: string;
  readonly plan: Plan;
  readonly isCreated: boolean;
}

/** With these, the same URL is not a repeated command but an attempt to replace the witness by itself. */
const BEYOND_REPAIR: ReadonlySet<string> = new Set([
  'witness-restored',
  'witness-unsafe',
  'witness-outdated',
]);

export async function addWitness(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [typed, surplus] = call.words;
  if (typed === undefined || surplus !== undefined || !call.flags.has('--credentials'))
    return misusedBecause(call, terminal, 'name the URL of the object, and --credentials FILE');
  const url = objectUrl(typed);
  if (!url.ok) return misusedBecause(call, terminal, url.error);
  const given = givenSettings(call, { url: url.value });
  if (!given.ok) return tellErrors(terminal, [given.error]);
  const planned = await planAddition(given.value, call, terminal);
  if (!planned.ok) return tellErrors(terminal, planned.error);
  const { plan, settings } = planned.value;
  const reports = plan.survey.knowledge.reports;
  const known = reports.members.find(({ address }) => address === planned.value.address);
  if (BEYOND_REPAIR.has(known?.problem?.code ?? ''))
    return tellErrors(terminal, [keyInUse(settings)]);
  tellErrors(terminal, cautions(settings.url, plan.after));
  if (call.flags.has('--dry-run')) return tryAddition(planned.value, terminal);
  const found = await prepare(planned.value, call, terminal);
  tellErrors(terminal, found);
  if (hasErrors(found)) {
    tell(
      terminal,
      'info',
      'the members of the ring are unchanged; correct that, and repeat the command',
    );
    return exitCode.failure;
  }
  tellOfOtherClusters(reports, terminal);
  return changeMembersBy(plan.edit, call, terminal);
}

/** Only a write shows a missing bucket or keys that can only read, so a dry run probes the store too. */
async function tryAddition({ settings, plan }: Addition, terminal: Terminal): Promise<ExitCode> {
  const checked = await checkStore(settings, FEW_RACES);
  if (!checked.ok) return tellErrors(terminal, [checked.error]);
  tell(
    terminal,
    'info',
    `the store has passed a short probe, which has written only ${settings.url}${PROBE_SUFFIX}`,
  );
  return showPlan(plan, terminal);
}

/** Checks everything that can be checked before anything is written. */
async function planAddition(
  given: GivenSettings,
  call: Call,
  terminal: Terminal,
): Promise<Result<Addition, readonly Problem[]>> {
  const ring = await call.here.ring();
  if (!ring.ok) return ring;
  const { config, likely } = ring.value;
  if (!likely.ok) return err([likely.error]);
  if (likely.value.role !== 'site') return err([problem('usage', 'run this command at a site')]);
  const existing = await existingWitness(given.settings);
  if (!existing.ok) return err([existing.error]);
  const address = existing.value?.witness ?? newWitnessAddress();
  const undo = existing.value === null ? null : await unfinishedRemoval(address, call);
  if (undo !== null) return err([undo]);
  const edit = await editFor(address, config, call);
  if (!edit.ok) return err([edit.error]);
  const choices = { isForced: call.flags.has('--force'), isVoteOnly: false };
  const survey = await surveyMembers(contextOf(call, terminal), edit.value, choices.isForced);
  if (!survey.ok) return survey;
  const plan = { ...planMembers(survey.value, choices), edit: edit.value };
  if (hasErrors(plan.problems)) return err(plan.problems);
  if (!mayUse(existing.value, plan)) return err([keyInUse(given.settings)]);
  const silent = await silentSites(plan, call);
  if (silent.length > 0) return err(silent);
  return ok({ ...given, address, plan: plan, isCreated: existing.value !== null });
}

/** A new witness could not help: until that change has ended, the ring counts the vote of the old one. */
async function unfinishedRemoval(address: string, { here }: Call): Promise<Problem | null> {
  const change = (await ownKnowledge(here))?.ring.membersChange;
  if (change === undefined || !change.from.includes(address) || change.to.includes(address))
    return null;
  return problem(
    'witness-exists',
    `this object is the witness ${address}, whose removal has not ended; to undo the removal, add the line "arbitrator = ${address}" to ${here.configPath} and run "geo booth reload" at each running site; then, for each site that is down: geo booth member confirm SITE REASON`,
  );
}

const mayUse = (existing: WitnessMemory | null, { after, survey }: Plan): boolean =>
  existing === null ||
  isUnused(existing, after.members) ||
  survey.knowledge.config.members.some(({ address }) => address.text === existing.witness);

/** A witness hears only sites, so it could not follow a change of the members that needs the word of an arbitrator. */
async function editFor(
  address: string,
  { members }: RingConfig,
  call: Call,
): Promise<Result<MemberEdit, Problem>> {
  const arbitrators = members.filter(({ role }) => role === 'arbitrator');
  const named = call.flags.get('--replace');
  const replaced = named === undefined ? null : await addressOf(named, call);
  if (arbitrators.some((one) => one.address.text === address))
    return ok({ kind: 'add', role: 'arbitrator', address });
  const old = arbitrators.find(
    (one) => one.address.text === replaced || (named === 'witness' && isWitness(one)),
  );
  const [other] = arbitrators.filter((one) => one !== old);
  if (named !== undefined && old === undefined)
    return err(
      problem(
        'member-unknown',
        `--replace: ${named} is not the address of an arbitrator or a witness of this ring`,
      ),
    );
  if (other === undefined)
    return ok(
      old === undefined
        ? { kind: 'add', role: 'arbitrator', address }
        : { kind: 'replace', address: old.address.text, by: address },
    );
  const name = isWitness(other) ? 'witness' : other.address.text;
  const remedy =
    old === undefined ? `add --replace ${name}` : `first run: geo booth member remove ${name}`;
  const message = `a witness must be the only member that is not a site, but the ring has ${other.address.text}; ${remedy}`;
  return err(problem('witness-beside-arbitrator', message));
}

async function addressOf(name: string, call: Call): Promise<string> {
  const command = { ...call.command, memberAt: 0 };
  const { words } = await withAddresses({ ...call, command, words: [name] });
  return words[0] ?? name;
}

/** Each site runs the witness itself, so each must be able to take the settings. */
async function silentSites({ after, survey }: Plan, { flags }: Call): Promise<readonly Problem[]> {
  const others = after.members.filter(
    ({ address, role }) => role === 'site' && address.text !== survey.self,
  );
  const found = await Promise.all(
    others.map(async ({ address }) => {
      const peer = await remotePeer(address.text, flags.get('--known-hosts'));
      const seen = peer.ok ? await askRing(peer.value) : err([peer.error]);
      return seen.ok ? [] : seen.error;
    }),
  );
  return found.flat();
}

function cautions(url: string, config: RingConfig): readonly Problem[] {
  const plain =
    'http:// is not encrypted: anyone on the way to the store can forge its answers, and so let two sites hold a ticket; use it only on a private network';
  const short = `timeout is below ${String(USUAL_TIMEOUT_MS / 1000)} s: each site reads the object once in each timeout, and the store must answer within a quarter of it`;
  return [
    ...(url.startsWith('http:') ? [warning('witness-not-encrypted', plain)] : []),
    ...(shortestTimeoutMs(config) < USUAL_TIMEOUT_MS
      ? [warning('witness-short-timeout', short)]
      : []),
  ];
}

/** Everything before the change of the members. */
async function prepare(
  addition: Addition,
  call: Call,
  terminal: Terminal,
): Promise<readonly Problem[]> {
  const { address, plan, isCreated } = addition;
  const waiting = { what: 'the probe of the store', leftMs: null };
  const checked = await whileWaiting(terminal, waiting, () => checkStore(addition.settings));
  if (!checked.ok) return [checked.error];
  tell(terminal, 'info', 'the store has passed the probe of conditional writes');
  const settings = { ...addition.settings, quotesVersions: checked.value };
  const failure = isCreated ? null : await createObject(settings, address, plan.after.members);
  if (failure !== null) return [failure];
  tell(terminal, 'info', `${settings.url} is the witness ${address}`);
  const profile = { ...addition.profile, ...(checked.value ? {} : { etag_quotes: 'off' }) };
  return sendSettings({ address, settings: profile }, plan.after.members, call);
}
