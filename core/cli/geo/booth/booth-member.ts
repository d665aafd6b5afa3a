/**
 * Runs `geo booth member add|remove|replace`: one change of the members of a running ring, member by member.
 *
 * The new member starts first, then each daemon takes over the new booth.conf without a restart, this one first. From
 * then on the daemons carry the change to its end by themselves (R18): a command that was killed can be repeated, and
 * goes on where it was.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { ConfigReloaded } from '../../../api/documents.ts';
import { fileBytes } from '../../../base/file-text.ts';
import { err, problem, type Problem, type Result } from '../../../base/problem.ts';
import { askApi, type ApiPeer } from '../../../client/ask-api.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { ringBody, sendRing } from '../../../client/fetch-ring.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import type { MemberEdit } from '../../../ring/config/edit/member.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { hostsAmong, isWitness, isWitnessAddress } from '../../../ring/config/witness-address.ts';
import { planChange, showPlan, type Plan } from './member-plan.ts';
import { isAnswering } from '../../../client/member-handle.ts';
import { forgetFormerWitnesses, ownSettings, sendSettings } from './witness-settings.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { whileWaiting, type Waiting } from '../../terminal/progress.ts';
import { printJson, ringWords, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { inviteOne, siteCannotOnlyVote } from '../join/invite.ts';
import { RELOAD_MS } from '../../../operations/config/send-config.ts';
import { replaceConfig } from '../../../client/here/replace-config.ts';

const LOOK_MS = 1000;
/** How long an operator may need to start the new member. */
const START_MS = 600_000;

export async function changeMembers(call: Call, terminal: Terminal): Promise<ExitCode> {
  const edit = editIn(call);
  if (edit === null) return misusedBecause(call, terminal, `expected: ${call.command.takes}`);
  if (edit.kind !== 'remove' && isWitnessAddress(edit.kind === 'add' ? edit.address : edit.by))
    return misusedBecause(
      call,
      terminal,
      'that is the address of a witness: use "geo booth witness add"',
    );
  return changeMembersBy(edit, call, terminal);
}

export async function changeMembersBy(
  edit: MemberEdit,
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const planned = await planChange(edit, call);
  if (!planned.ok) return tellErrors(terminal, planned.error);
  const plan = planned.value;
  if (plan.after.members.some(isWitness) && plan.added.some(({ role }) => role === 'arbitrator')) {
    const message = `a witness must be the only member that is not a site; to exchange it for the arbitrator: geo booth member replace witness ${edit.address} --vote-only`;
    return tellErrors(terminal, [problem('witness-beside-arbitrator', message)]);
  }
  const site = plan.added.find(({ role }) => role === 'site');
  if (site !== undefined && call.flags.has('--vote-only'))
    return tellErrors(terminal, [siteCannotOnlyVote(site)]);
  tellErrors(terminal, plan.warnings);
  return call.flags.has('--dry-run')
    ? showPlan(plan, terminal)
    : finishChange(plan, call, terminal);
}

/** Carries the change out, and prints its outcome. */
export async function finishChange(plan: Plan, call: Call, terminal: Terminal): Promise<ExitCode> {
  const done = await carryOut(plan, call, terminal);
  if (call.format === 'json')
    printJson(terminal, {
      members: plan.after.members.map(({ address }) => address.text),
      isEnded: done.length === 0,
    });
  if (done.length > 0) return tellErrors(terminal, done);
  tell(terminal, 'info', `the change has ended: ${namesOf(plan.after.members)}`);
  for (const name of plan.removed.filter((one) => !isWitnessAddress(one)))
    tell(terminal, 'info', `on ${name} run now: geo booth stop && geo booth disable`);
  await forgetFormerWitnesses(plan.after.members, call, terminal);
  return exitCode.success;
}

interface Session {
  readonly call: Call;
  readonly terminal: Terminal;
}

const asWarning = (one: Problem): Problem => ({ ...one, severity: 'warning' });

/** A new site needs the settings of the witness. Without them it only lacks that vote, which `geo status` shows. */
async function introduceWitness(
  site: RingMember,
  plan: Plan,
  { call, terminal }: Session,
): Promise<void> {
  for (const { address } of plan.after.members.filter(isWitness)) {
    const settings = ownSettings(call, address.text);
    const sent = { address: address.text, settings };
    const found = settings === null ? [] : await sendSettings(sent, [site], call);
    tellErrors(terminal, found.map(asWarning));
  }
}

/** null: the words are not those of the command. */
function editIn({ verb, words }: Call): MemberEdit | null {
  const [first = '', second = '', surplus] = words;
  if (first === '' || surplus !== undefined) return null;
  switch (verb.at(-1)) {
    case 'add':
      if ((first !== 'site' && first !== 'arbitrator') || second === '') return null;
      return { kind: 'add', role: first, address: second };
    case 'replace':
      return second === '' ? null : { kind: 'replace', address: first, by: second };
    default:
      return second === '' ? { kind: 'remove', address: first } : null;
  }
}

/** Returns what keeps the change from its end; empty: it has ended. */
async function carryOut(plan: Plan, call: Call, terminal: Terminal): Promise<readonly Problem[]> {
  for (const member of hostsAmong(plan.added)) {
    const missing = await bringIn(member, plan, { call, terminal });
    if (missing !== null) return [missing];
    await introduceWitness(member, plan, { call, terminal });
  }
  const own = await takeOver(plan.local, plan);
  if (!own.ok) return own.error;
  // The daemon has replaced the file on its own node only.
  const isPassive = plan.local.kind === 'remote';
  const copied = isPassive ? await replaceConfig(call.here.configPath, fileBytes(plan.text)) : null;
  if (copied?.ok === false) tellErrors(terminal, [{ ...copied.error, severity: 'warning' }]);
  const { self } = plan.ring;
  const here = self.ok ? self.value.id : null;
  for (const member of hostsAmong(plan.after.members)) {
    if (member.id === here || plan.added.includes(member)) continue;
    const address = member.address.text;
    const peer = await remotePeer(address, call.flags.get('--known-hosts'));
    const done = peer.ok ? await takeOver(peer.value, plan) : err([peer.error]);
    if (done.ok) tell(terminal, 'info', `${address} has the new members`);
    else {
      tellErrors(terminal, done.error.map(asWarning));
      tell(terminal, 'info', `on ${address} run now: ${pullText(plan)} && geo booth reload`);
    }
  }
  return waitForEnd(plan, terminal);
}

const pullText = ({ ring: { self } }: Plan): string =>
  `geo booth pull ${self.ok ? self.value.address.text : 'NODE'}`;

/** Copies the files to a new member, if that is trusted, and waits until its daemon answers; null: it does. */
async function bringIn(
  member: RingMember,
  plan: Plan,
  { call, terminal }: Session,
): Promise<Problem | null> {
  const address = member.address.text;
  if (await isAnswering(member, plan.ring)) return null;
  const { text, key } = plan;
  const peer = await remotePeer(address, call.flags.get('--known-hosts'));
  const sent = peer.ok
    ? await sendRing(peer.value, { ring: call.here.ringName, text, key }, RELOAD_MS)
    : null;
  const start = 'geo booth enable && geo booth start';
  const line = sent?.ok === true ? start : await joinLine(member, plan, call);
  const byHand = `copy the key there, add ${address} to booth.conf, and run there: ${start}`;
  const hint = line === null ? byHand : `run there: ${line}`;
  tell(terminal, 'info', `waiting for ${address}: ${hint}`);
  const isStarted = await whileWaiting(terminal, { what: address, leftMs: START_MS }, async () => {
    const until = performance.now() + START_MS;
    while (performance.now() < until) {
      await pause(LOOK_MS);
      if (await isAnswering(member, plan.ring)) return true;
    }
    return false;
  });
  if (isStarted) return null;
  return problem('member-not-started', `${address} does not answer: nothing was changed here`);
}

/** An invitation for a host that is not trusted yet; null: only an address can be invited, and only over HTTPS. */
async function joinLine(
  member: RingMember,
  { edit, ring: { self } }: Plan,
  { here, flags }: Call,
): Promise<string | null> {
  const typed = edit.kind === 'replace' ? edit.by : edit.address;
  if (!self.ok || typed !== member.address.text) return null;
  const change = edit.kind === 'add' ? edit.role : edit.address;
  const invited = await inviteOne(member, self.value, { here, flags }, change);
  return invited.ok ? `sudo geo booth join${ringWords(flags)} ${invited.value.text}` : null;
}

async function takeOver(
  peer: ApiPeer,
  { text, key }: Plan,
): Promise<Result<ConfigReloaded, readonly Problem[]>> {
  const question = { method: 'POST', path: '/config/reload', timeoutMs: RELOAD_MS } as const;
  const body = ringBody(text, peer.kind === 'local' ? null : key);
  const done = await askApi(peer, { ...question, body, answer: ConfigReloaded });
  return done.ok ? done : err(done.error.problems);
}

const waitForEnd = (plan: Plan, terminal: Terminal): Promise<readonly Problem[]> =>
  whileWaiting(terminal, { what: 'all members', leftMs: null }, ({ expect }) =>
    followChange(plan, terminal, expect),
  );

/** Tells whom the change waits for, whenever that changes. */
async function followChange(
  { local, after }: Plan,
  terminal: Terminal,
  expect: Waiting['expect'],
): Promise<readonly Problem[]> {
  const longestMs = Math.max(0, ...after.tickets.map(({ expireMs }) => expireMs));
  const until = performance.now() + 2 * longestMs + RELOAD_MS;
  let told = '';
  for (;;) {
    const seen = await askRing(local);
    if (!seen.ok) return seen.error;
    const { membersChange } = seen.value;
    if (membersChange === undefined) return [];
    const names = membersChange.waitsFor.map(({ address }) => address).join(', ');
    if (performance.now() > until) return [unfinished(names)];
    if (names !== told && names !== '')
      for (const { address, why } of membersChange.waitsFor)
        tell(terminal, 'info', `waiting for ${address}: ${why}`);
    told = names;
    expect({ what: names, leftMs: until - performance.now() });
    await pause(LOOK_MS);
  }
}

const unfinished = (names: string): Problem =>
  problem(
    'members-change-waits',
    `the change continues, and waits for ${names}; until then, tickets also need a quorum of the former members. If a member is permanently gone, or runs booth with the new booth.conf: geo booth member confirm MEMBER REASON`,
  );

const namesOf = (members: readonly RingMember[]): string =>
  members.map(({ address }) => address.text).join(', ');
