/** Finds the booth.conf that a change of members leads to, and how far each member is with it. */
import { routes } from '../../api/routes.ts';
import { parseAddress } from '../../base/address.ts';
import { fileBytes, fileText } from '../../base/file-text.ts';
import { err, ok, warning, type Problem, type Result } from '../../base/problem.ts';
import { otherNodes } from '../../client/cluster/cluster-nodes.ts';
import { previousFiles } from '../../client/here/booth-files.ts';
import { readConfigFile } from '../../client/here/config-file.ts';
import type { Here } from '../../client/here/here.ts';
import { lookUpNames, lookUpOrRemember, withUnreachable } from '../../client/here/host-names.ts';
import { editMember, memberAddresses, type MemberEdit } from '../../ring/config/edit/member.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { hostsAmong, isWitnessAddress } from '../../ring/config/witness-address.ts';
import { fatalLocations } from '../../ring/readiness/location-outlook.ts';
import { ownBase, replacementOf } from '../config/config-operation.ts';
import type { SurveyedHost } from '../config/plan-config.ts';
import { configSender } from '../config/send-config.ts';
import { surveyConfig } from '../config/survey-config.ts';
import { answersAt, memberAt, type OperationContext } from '../context.ts';
import type { MemberSurvey } from './plan-members.ts';

export async function surveyMembers(
  context: OperationContext,
  edit: MemberEdit,
  isForced: boolean,
): Promise<Result<MemberSurvey, readonly Problem[]>> {
  const here = context.here();
  const ring = await here.ring();
  if (!ring.ok) return ring;
  const { config, likely } = ring.value;
  if (!likely.ok) return err([likely.error]);
  const self = likely.value.address.text;
  const own = memberAt(context, self);
  const [seen, reports] = await Promise.all([
    own.request(routes.ring, {}),
    own.request(routes.reports, {}),
  ]);
  if (!seen.ok) return err(seen.error.problems);
  if (!reports.ok) return err(reports.error.problems);
  const states = new Map<string, Promise<SurveyedHost>>();
  const stateOf = (host: string): Promise<SurveyedHost> => {
    const found =
      states.get(host) ?? surveyConfig(context, host).then((state) => ({ host, state }));
    states.set(host, found);
    return found;
  };
  const present = await Promise.all(addressesOf(config).map(stateOf));
  const edited = await editedFile(here, edit, isForced, [
    seen.value.membersChange?.from ?? [],
    seen.value.members.map(({ address }) => address),
    ...present.map(({ state }) =>
      memberAddresses(fileBytes((state.ok && state.value?.text) || '')),
    ),
    ...(await previousFiles(here.configPath)).map(memberAddresses),
  ]);
  if (!edited.ok) return edited;
  const { text, after, before = config.members.map(({ address }) => address.text) } = edited.value;
  const next = replacementOf({ text, key: null }, await ownBase(context, present));
  const tried = async (host: string) => withTrial(context, await stateOf(host), text);
  const nodes = likely.value.role === 'site' ? await otherNodes(here) : ok([]);
  const [members, atNodes, silent] = await Promise.all([
    // A member that removes itself refuses the trial.
    Promise.all([...new Set([self, ...addressesOf(after)])].map(tried)),
    Promise.all((nodes.ok ? nodes.value : []).map(stateOf)),
    // The daemon needs some seconds to notice that a member is gone.
    Promise.all(
      hostsAmong(after.members).map(async (member) =>
        (await answersAt(context, member, ring.value)) ? [] : [member.address.text],
      ),
    ),
  ]);
  const missed = [
    ...(nodes.ok ? [] : nodes.error),
    ...atNodes.flatMap(({ state }) => (state.ok ? [] : state.error.problems)),
  ];
  return ok({
    self,
    before,
    after,
    next,
    members,
    knowledge: { config, ring: seen.value, reports: reports.value },
    silent: silent.flat(),
    nodes: atNodes,
    findings: [
      ...edited.value.warnings,
      ...fatalLocations(after.members).map((text) => warning('location-fatal', text)),
      ...missed.map(missedNode),
    ],
  });
}

async function withTrial(
  context: OperationContext,
  found: SurveyedHost,
  text: string,
): Promise<SurveyedHost> {
  const { host, state } = found;
  if (!state.ok || !state.value?.running) return found;
  const answer = await configSender(context, { text, key: null }).trial(host);
  if (answer.ok) return found;
  const { kind, problems } = answer.error;
  const isRefusal = kind === 'refused' && problems[0]?.code !== 'api-denied';
  return { host, state: answer, ...(isRefusal ? { trial: null } : {}) };
}

const addressesOf = ({ members }: RingConfig): readonly string[] =>
  hostsAmong(members).map(({ address }) => address.text);

const missedNode = ({ message }: Problem): Problem =>
  warning(
    'config-of-other-nodes',
    `another node of this site keeps its booth.conf (${message}); afterwards, run here: geo booth sync`,
  );

interface EditedFile {
  readonly text: string;
  readonly after: RingConfig;
  /** Only if the file of this host has the edit already. */
  readonly before?: readonly string[];
  readonly warnings: readonly Problem[];
}

const addressesIn = (edit: MemberEdit): Readonly<Record<'gone' | 'come', string | null>> => ({
  gone: edit.kind === 'add' ? null : edit.address,
  come: edit.kind === 'add' ? edit.address : edit.kind === 'replace' ? edit.by : null,
});

/** `earlier`: the lists that the ring may have had before. They distinguish a repeated command from a mistyped one. */
function isRepetition(
  edit: MemberEdit,
  present: readonly string[],
  earlier: readonly (readonly string[])[],
): boolean {
  const { gone, come } = addressesIn(edit);
  const hasEdit = !present.includes(gone ?? '') && (come === null || present.includes(come));
  const lacksEdit = (list: readonly string[]): boolean =>
    list.length > 0 && (gone === null || list.includes(gone)) && !list.includes(come ?? '');
  // A witness has a new address each time, so only an earlier run can have listed it.
  return hasEdit && (earlier.some(lacksEdit) || isWitnessAddress(come ?? ''));
}

async function editedFile(
  { bytes, configPath: path, stateDir, ringName }: Here,
  edit: MemberEdit,
  isForced: boolean,
  earlier: readonly (readonly string[])[],
): Promise<Result<EditedFile, readonly Problem[]>> {
  if (!bytes.ok) return err([bytes.error]);
  const { gone, come } = addressesIn(edit);
  const remembered = lookUpOrRemember({ stateDir, ring: ringName });
  // A new member must have an address. One that leaves may have lost its name already.
  const lookUp = come === null ? withUnreachable(remembered) : remembered;
  const names = Buffer.concat([bytes.value, fileBytes(come === null ? '' : `\nsite = ${come}\n`)]);
  const resolve = await lookUpNames(names, lookUp);
  const isRepeated = isRepetition(edit, memberAddresses(bytes.value), earlier);
  const edited = isRepeated
    ? ok({ bytes: bytes.value, warnings: [] })
    : editMember({ path, bytes: bytes.value }, edit, { resolve, isForced });
  if (!edited.ok) return edited;
  const { config: after, problems } = await readConfigFile(path, {
    text: edited.value.bytes,
    lookUp,
  });
  if (after === null) return err(problems);
  const file = { text: fileText(edited.value.bytes), after, warnings: edited.value.warnings };
  if (!isRepeated) return ok(file);
  const added = come === null ? null : (parseAddress(come)?.text ?? resolve(come)?.text ?? come);
  const stayed = after.members.flatMap(({ address: { text } }) => (text === added ? [] : text));
  return ok({ ...file, before: gone === null ? stayed : [...stayed, gone] });
}
