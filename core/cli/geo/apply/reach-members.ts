/** Finds out how this host reaches each member, and which members have yet to join. */
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import { type ListedMember, memberConflicts } from '../../../apply/ring/plan-members.ts';
import type { SurveyedMember } from '../../../apply/ring/plan.ts';
import type { AddressedTask } from '../../../apply/tasks.ts';
import { type TaskOutcome } from '../../../apply/tasks.ts';
import { problem, type Problem, err, warning, type Result, ok } from '../../../base/problem.ts';
import type { ApiPeer } from '../../../client/ask-api.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import type { OwnRing } from '../../../client/here/own-ring.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import type { Call } from '../../terminal/command.ts';
import { hereOf } from '../../terminal/run-program.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { isAnswering } from '../../../client/member-handle.ts';
import { ownNodeName } from '../../../client/cluster/own-node.ts';
import { knownNames } from '../fetch/named-call.ts';
import { clusterLine } from '../../../operations/trust/invite.ts';
import { askCaller } from '../../../operations/trust/member-rights.ts';
import { isRunByCluster } from '../../../operations/trust/start-here.ts';
import { performTask } from './host/perform-task.ts';
import { sendTask } from '../../../operations/apply/send-task.ts';

export interface ReachedMember extends ListedMember, Pick<SurveyedMember, 'access' | 'isNew'> {
  /** null: it is not `trusted`. */
  readonly peer: ApiPeer | null;
}

export interface Reach {
  /** With the files as they are now. */
  readonly call: Call;
  readonly ring: OwnRing;
  readonly self: RingMember;
  readonly members: readonly ReachedMember[];
  readonly unjoined: readonly ReachedMember[];
  readonly problems: readonly Problem[];
}

export const atArbitrator = problem(
  'usage',
  'this host is an arbitrator; run the command at a site',
);

export async function reachMembers(
  earlier: Call,
  file: WantedRing | null,
): Promise<Result<Reach, readonly Problem[]>> {
  const call = { ...earlier, ...hereOf(earlier.flags) };
  const ring = await call.here.ring();
  if (!ring.ok) return ring;
  const { likely } = ring.value;
  if (!likely.ok) return err([likely.error]);
  if (likely.value.role !== 'site') return err([atArbitrator]);
  const listed = await listedMembers(call, ring.value, file);
  const conflicts = file === null ? [] : memberConflicts(file, listed);
  if (conflicts.length > 0) return err([...conflicts, ...(await startOverHint(call, listed))]);
  // A ring takes one new member at a time.
  const added = (file?.members ?? [])
    .filter(({ address }) => listed.every((one) => one.address !== address))
    .slice(0, 1);
  const scene = { call, ring: ring.value, self: likely.value };
  const found = await Promise.all(
    [...listed.filter(({ address }) => !isWitnessAddress(address)), ...added].map((one) =>
      reachOne(one, scene),
    ),
  );
  const problems = found.flatMap((one) => one.problems);
  const isWait = ({ code }: Problem): boolean => code === 'apply-waits';
  return ok({
    ...scene,
    members: found.map(({ member }) => member),
    unjoined: found.flatMap(({ member, mustJoin }) => (mustJoin ? member : [])),
    // In a new ring of Pacemaker sites, the other sites have no daemon yet either.
    problems: problems.some(isWait) ? problems.filter(isWait) : problems,
  });
}

/** A member cannot be replaced without a quorum, which a ring lacks until another host has joined. */
async function startOverHint(
  { flags }: Call,
  listed: readonly ListedMember[],
): Promise<readonly Problem[]> {
  const peers = await Promise.all(
    listed.map(({ address }) => remotePeer(address, flags.get('--known-hosts'))),
  );
  return peers.some((peer) => peer.ok)
    ? []
    : [
        problem(
          'apply-conflict',
          'that command needs a quorum, but no other host has joined by invitation; to correct a new ring, follow "Start over" on the page "Getting started" of the manual',
        ),
      ];
}

async function listedMembers(
  call: Call,
  { config }: OwnRing,
  file: WantedRing | null,
): Promise<readonly ListedMember[]> {
  const [names, { addresses }] = [await knownNames(call), await call.here.usableFile()];
  return config.members.map(({ role, address: { text: address } }) => {
    const written = Object.keys(addresses).find((name) => addresses[name] === address) ?? address;
    return {
      address,
      role,
      written,
      label:
        file?.members.find((one) => one.address === address)?.label ?? names[address] ?? written,
    };
  });
}

interface Found {
  readonly member: ReachedMember;
  readonly mustJoin: boolean;
  readonly problems: readonly Problem[];
}

async function reachOne(
  listed: ListedMember,
  { call, ring, self }: Pick<Reach, 'call' | 'ring' | 'self'>,
): Promise<Found> {
  const known = ring.config.members.find(({ address }) => address.text === listed.address);
  const peer = await usablePeer(
    known === self
      ? await peerOfSite(call.here)
      : await remotePeer(listed.address, call.flags.get('--known-hosts')),
  );
  const member = { ...listed, isNew: known === undefined, peer: null, access: 'silent' } as const;
  if (peer.ok)
    return {
      member: { ...member, peer: peer.value, access: 'trusted' },
      mustJoin: false,
      problems: [],
    };
  const { code, message } = peer.error;
  const unchecked = [
    warning(
      'apply-unchecked',
      `the files of ${listed.label} were not compared: ${code === 'host-unknown' ? `it does not trust this host, which "geo booth invite --vote-only ${listed.address}" would change` : message}`,
    ),
  ];
  if (known?.role === 'arbitrator' && (await isAnswering(known, ring)))
    return { member: { ...member, access: 'untrusted' }, mustJoin: false, problems: unchecked };
  if (known === self)
    return { member, mustJoin: false, problems: [ownDaemonDown(peer.error, call, self)] };
  if (known === undefined || code === 'host-unknown')
    return { member, mustJoin: true, problems: [] };
  if (listed.role === 'arbitrator') return { member, mustJoin: false, problems: unchecked };
  return {
    member,
    mustJoin: false,
    problems: [siteDown(peer.error, listed)],
  };
}

async function usablePeer(peer: Result<ApiPeer, Problem>): Promise<Result<ApiPeer, Problem>> {
  if (!peer.ok) return peer;
  const [ring, caller] = await Promise.all([askRing(peer.value), askCaller(peer.value)]);
  if (caller.ok && peer.value.kind === 'remote' && !caller.value.rights.includes('administer'))
    return err(
      problem('host-unknown', `this host lacks the right administer at ${peer.value.name}`),
    );
  return ring.ok ? peer : err(ring.error[0] ?? problem('host-answer', 'it does not answer'));
}

const ownDaemonDown = (found: Problem, { here }: Call, self: RingMember): Problem =>
  found.code === 'ring-not-running' && isRunByCluster(here, self)
    ? problem('apply-waits', `the daemon of this site does not run yet; ${clusterLine(self)}`)
    : found;

const siteDown = ({ code, message }: Problem, { label, address }: ListedMember): Problem =>
  problem(
    code,
    `all sites must answer, but ${label} does not (${message}); start its daemon. At a new Pacemaker site, run there "geo booth create ip ${address}". If the site was rebuilt, run here: geo booth invite ${address}`,
  );

export const notJoined = ({ label, address, role }: ListedMember): Problem =>
  (role === 'site' ? problem : warning)(
    'host-unknown',
    `this host has no token with the right administer for ${label}; run here: geo booth invite ${role === 'site' ? '' : '--vote-only '}${address}`,
  );

/** A passive node needs no `geo host serve` for its own tasks. */
export async function taskAt(
  { call, self, members }: Reach,
  address: string,
  addressed: AddressedTask,
): Promise<TaskOutcome> {
  if (address === self.address.text && addressed.node !== null && addressed.node === ownNodeName())
    return performTask({ ...call, ...hereOf(call.flags) }, addressed);
  const peer = members.find((one) => one.address === address)?.peer ?? null;
  return peer === null ? { problems: [] } : sendTask(peer, addressed);
}

/** So that any site can apply the file after this one is lost. This site comes first, because the others ask its daemon's node. */
export async function completeTrustAtSites(reach: Reach): Promise<void> {
  const others = reach.members.flatMap(({ role, address }) => (role === 'site' ? address : []));
  for (const address of new Set([reach.self.address.text, ...others]))
    await taskAt(reach, address, { node: null, task: { kind: 'complete-trust' } });
}
