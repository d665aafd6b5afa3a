/** The operation of `geo join`. `plan-join.ts` has its steps. */
import { setTimeout as pause } from 'node:timers/promises';
import { rights, voterRights } from '../../api/caller-rights.ts';
import type { Invitation } from '../../api/invitation.ts';
import { routes } from '../../api/routes.ts';
import { assert } from '../../base/assert.ts';
import { hasErrors, warning, type Problem } from '../../base/problem.ts';
import { localPeer, peerOf } from '../../client/find-peer.ts';
import { replaceRing } from '../../client/here/ring-files.ts';
import { knownHostsPath } from '../../client/known-hosts-path.ts';
import { readKnownHosts } from '../../client/known-hosts.ts';
import { installWitness } from '../../client/witness/install.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import { memberAt, type OperationContext } from '../context.ts';
import type { Operation } from '../runner.ts';
import { discardTokensOf, exchangeTokens } from './exchange-tokens.ts';
import { askCaller } from './member-rights.ts';
import { fixedHandle, inviterOf, readOffer, type Join, type Offer } from './offer.ts';
import { planJoin, type JoinAction } from './plan-join.ts';
import { startHere } from './start-here.ts';
import { closedThere, tryPorts } from './try-join-ports.ts';
import { forgetJoin, noteJoin, undoJoin } from './undo-join.ts';

const HEARD_MS = 30_000;
const LISTED_MS = 5000;
const POLL_MS = 500;

export interface JoinOperation extends Operation<Offer, JoinAction> {
  /** null: the survey has failed. */
  readonly offer: () => Offer | null;
}

export function joinOperation(
  context: OperationContext,
  invitation: Invitation,
  isForced: boolean,
): JoinOperation {
  let join: Join | null = null;
  let startedAtMs = -Infinity;
  return {
    name: 'join',
    // The command that has invited this host may hold the lock.
    needsNoLock: true,
    offer: () => join?.offer ?? null,
    survey: async () => {
      const offer = await readOffer(context, invitation, isForced);
      if (offer.ok)
        join = { context, invitation, offer: offer.value, inviter: inviterOf(invitation) };
      return offer;
    },
    plan: planJoin,
    perform: async (action, signal) => {
      assert(join !== null, 'the survey comes before the steps');
      if (action.kind === 'start' && (await context.here().daemonPid()) === null)
        startedAtMs = performance.now();
      return perform(action, join, startedAtMs, signal);
    },
  };
}

async function perform(
  action: JoinAction,
  join: Join,
  startedAtMs: number,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  switch (action.kind) {
    case 'try-ports':
      return tryPorts(join);
    case 'store-files':
      return storeFiles(join);
    case 'start':
      return startHere(join.context, join.offer.self);
    case 'await-packets':
      return awaitPackets(join, startedAtMs, signal);
    case 'trust':
      return trust(join, action.member);
    case 'finish':
      return forgetJoin(join.context.here()).then(() => []);
    case 'fetch-witness':
      return fetchWitnessSettings(join);
    case 'use-invitation':
      return useInvitation(join);
    case 'undo':
      return undoJoin(join.context, join.inviter, join.offer).then(() => []);
  }
}

async function storeFiles({ context, offer }: Join): Promise<readonly Problem[]> {
  const here = context.here();
  const noted = offer.isNewHost ? await noteJoin(here, offer.files) : null;
  if (noted?.ok === false) return noted.error;
  const replaced = await replaceRing(here.configPath, offer.files);
  if (!replaced.ok) return replaced.error;
  if (replaced.value.isChanged)
    context.noteChange?.({ kind: 'file', name: here.configPath, state: 'written' });
  return [];
}

/** Returns when the daemon that has invited this host has got a datagram from here. */
async function awaitPackets(
  { inviter, offer }: Join,
  sinceMs: number,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const beganMs = performance.now();
  for (; performance.now() < beganMs + HEARD_MS; await pause(POLL_MS, null, { signal })) {
    const ring = await inviter.request(routes.ring, {});
    // The cluster there starts the daemon later.
    if (!ring.ok && ring.error.problems.some(({ code }) => code === 'ring-not-running')) return [];
    if (!ring.ok) continue;
    const seen = ring.value.members.find(({ address }) => address === offer.self.address.text);
    // `geo booth member add` lists a new member at once, but `geo apply` does so only in its next run.
    if (seen === undefined && performance.now() > beganMs + LISTED_MS) return [];
    const agoMs = seen?.heard?.agoMs ?? null;
    if (agoMs !== null && agoMs <= performance.now() - sinceMs) return [];
  }
  const port = `${String(offer.inviter.port)}/udp`;
  return [closedThere(offer.inviter, port, 'it gets no packets from here')];
}

/** Only the trust of the inviting host is required. */
async function trust(
  { context, invitation, inviter, offer }: Join,
  other: RingMember,
): Promise<readonly Problem[]> {
  const member = other.address.text;
  const isInviter = other.id === offer.inviter.id;
  const isForVoter = !isInviter && offer.voters.includes(other);
  const more = { ...(isInviter ? {} : { at: member }), ...(isForVoter ? { isForVoter } : {}) };
  const own = fixedHandle(localPeer(context.here().stateDir));
  await discardTokensOf(own, member);
  const host = { address: member, port: invitation.port };
  const problems = await exchangeTokens(context, {
    own,
    self: offer.self,
    member,
    rights: isForVoter ? voterRights : rights,
    host: offer.isVoteOnly ? { ...host, onlyVotes: true } : host,
    send: (body) => inviter.request(routes.joinTrust, { body: { ...body, ...more } }),
  });
  if (!isInviter)
    return problems.flatMap(({ code, message }) =>
      code === 'host-unknown' ? [] : warning(code, message),
    );
  const name = knownHostsPath(context.knownHosts);
  if (!hasErrors(problems)) context.noteChange?.({ kind: 'file', name, state: 'written' });
  return problems;
}

/** A site without them lacks only the vote of the witness, so a failure is a warning. */
async function fetchWitnessSettings(join: Join): Promise<readonly Problem[]> {
  const address = join.offer.config.members.find(isWitness)?.address.text ?? '';
  const sent = await join.inviter.request(routes.joinWitness, {});
  const { settings = null } =
    (sent.ok ? sent.value.witnesses : []).find((one) => one.address === address) ?? {};
  const stored =
    settings && (await installWitness(join.context.here().configPath, address, settings));
  if (stored?.ok === true) return [];
  const why = stored?.error.message ?? `${join.invitation.from} has not sent them`;
  const message = `this site did not get the settings of the witness: ${why}; at a site that has them, run: geo booth witness update`;
  return [warning('witness-unset', message)];
}

const TRIES = 3;

/** An answer may be lost. Then the invitation is used up, and the next try gets that as its answer. */
async function useInvitation({ inviter, invitation }: Join): Promise<readonly Problem[]> {
  for (let tries = 0; tries < TRIES; tries += 1) {
    if (tries > 0) await pause(POLL_MS);
    const ended = await inviter.request(routes.joinEnd, {});
    if (ended.ok || ended.error.problems.some(({ code }) => code === 'invitation-used')) return [];
  }
  const message = `${invitation.from} does not know yet that this host has joined: repeat the command, or the invitation stays valid until it expires`;
  return [warning('invitation-valid', message)];
}

/** Whether it was this host that has used up the invitation. */
export async function hasJoined(
  { here, knownHosts }: OperationContext,
  { token: { fingerprint }, from, member }: Invitation,
): Promise<boolean> {
  const hosts = await readKnownHosts(knownHostsPath(knownHosts));
  const known = hosts.ok ? hosts.value[from] : undefined;
  if (!here().bytes.ok || known?.fingerprint !== fingerprint || known.user !== member) return false;
  return (await askCaller(peerOf(from, known))).ok;
}

/** A host that is new to a running ring becomes a member only when the other members list it. */
export async function isListed(
  context: OperationContext,
  { from, member, change }: Invitation,
): Promise<boolean> {
  const ring = await memberAt(context, from).request(routes.ring, {});
  // The cluster there may start the daemon only later.
  if (!ring.ok) return change === undefined;
  return ring.value.members.some(({ address }) => address === member);
}
