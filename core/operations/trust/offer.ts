/** Reads what the inviting host offers, and checks it against this host; changes nothing. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Invitation } from '../../api/invitation.ts';
import { routes } from '../../api/routes.ts';
import type { CallerDocument } from '../../api/token-documents.ts';
import { credentialText } from '../../api/token.ts';
import { withPort } from '../../base/address.ts';
import { version } from '../../base/version.ts';
import { fileBytes } from '../../base/file-text.ts';
import { problem, type Problem, err, ok, type Result, unlessForced } from '../../base/problem.ts';
import type { ApiFailure, ApiPeer } from '../../client/ask-api.ts';
import type { Here } from '../../client/here/here.ts';
import { handleFor, type MemberHandle } from '../../client/member-handle.ts';
import { parseConfigBytes, readAuthFile, readConfigBytes } from '../../client/here/config-file.ts';
import { whoAmI } from '../../client/here/member-and-key.ts';
import type { RingFiles } from '../../client/here/ring-files.ts';
import { editMember, type MemberEdit } from '../../ring/config/edit/member.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import { findMember } from '../../ring/config/own-member.ts';
import { fetchConfig } from '../config/pull-config.ts';
import type { OperationContext } from '../context.ts';
import type { JoinSurvey } from './plan-join.ts';
import { isRunByCluster } from './start-here.ts';
import { isUnderWay } from './undo-join.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { secondsText } from '../../base/span.ts';
import { lookUpNames } from '../../client/here/host-names.ts';

export interface Offer extends JoinSurvey {
  readonly files: RingFiles;
  /** False: the cluster of the site brings the address up later. */
  readonly isAddressUp: boolean;
  readonly isVoteOnly: boolean;
  /** The arbitrators that only vote at the inviting host, and so get no more rights here. */
  readonly voters: readonly RingMember[];
}

/** What the steps of a join work with. */
export interface Join {
  readonly context: OperationContext;
  readonly invitation: Invitation;
  readonly offer: Offer;
  readonly inviter: MemberHandle;
}

export const fixedHandle = (peer: ApiPeer): MemberHandle =>
  handleFor(() => Promise.resolve(ok(peer)));

export function inviterOf({ token, from: name, address, port }: Invitation): MemberHandle {
  const place = { name, address, port, fingerprint: token.fingerprint };
  return fixedHandle({ kind: 'remote', ...place, token: credentialText(token), isPcsd: false });
}

export async function readOffer(
  context: OperationContext,
  invitation: Invitation,
  isForced: boolean,
): Promise<Result<Offer, readonly Problem[]>> {
  const [here, inviter] = [context.here(), inviterOf(invitation)];
  const timeoutMs = context.requestTimeoutMs ?? REQUEST_MS;
  const askedEpochMs = Date.now();
  const caller = await inviter.request(routes.caller, { timeoutMs });
  if (!caller.ok) return err(explained(caller.error, invitation));
  const answeredEpochMs = Date.now();
  const { release = 'unknown', epochMs = answeredEpochMs } = caller.value;
  const fetched = await fetchConfig({ ...context, requestTimeoutMs: timeoutMs }, inviter, true);
  if (!fetched.ok) return err(fetched.error.problems);
  const path = here.configPath;
  const bytes = await withMember(fileBytes(fetched.value.text), invitation, path);
  if (!bytes.ok) return bytes;
  const files = { config: bytes.value, key: fetched.value.key };
  const { config, problems } = await parseConfigBytes(files.config, path);
  if (config === null) return err(problems);
  const place = placeIn(config, invitation, here);
  const findings = [
    ...releaseFaults(release, invitation.from, isForced),
    ...clockFaults({ askedEpochMs, answeredEpochMs, epochMs }, config, invitation.from),
    ...(await filesInTheWay(files, path)),
  ];
  if (!place.ok) return err([...findings, place.error]);
  return ok({
    files,
    config,
    findings,
    ...place.value,
    ...rightsIn(caller.value, config),
    isNewHost: isUnderWay(here) || !here.bytes.ok,
    isRunByCluster: isRunByCluster(here, place.value.self),
  });
}

const rightsIn = (
  { isVoteOnly = false, administrators }: CallerDocument,
  { members }: RingConfig,
): Pick<Offer, 'isVoteOnly' | 'voters'> => ({
  isVoteOnly,
  voters: members.filter(
    ({ role, address }) =>
      role === 'arbitrator' && administrators?.includes(address.text) === false,
  ),
});

/** Adds this member as `geo booth member` does on the inviting host, once the daemon here answers. */
export async function withMember(
  bytes: Uint8Array,
  { member, change }: Pick<Invitation, 'member' | 'change'>,
  path: string,
): Promise<Result<Uint8Array, readonly Problem[]>> {
  const { config } = await parseConfigBytes(bytes, path);
  const isThere = config?.members.some(({ address }) => address.text === member) ?? false;
  if (change === undefined || isThere) return ok(bytes);
  const edit: MemberEdit =
    change === 'site' || change === 'arbitrator'
      ? { kind: 'add', role: change, address: member }
      : { kind: 'replace', address: change, by: member };
  const options = { resolve: await lookUpNames(bytes), isForced: true };
  const edited = editMember({ path, bytes }, edit, options);
  return edited.ok ? ok(edited.value.bytes) : edited;
}

/** Says in terms of an invitation why nothing was offered. */
function explained(
  { kind, problems }: ApiFailure,
  { from, address, port, member }: Invitation,
): readonly Problem[] {
  const [first] = problems;
  const place = withPort(address, port);
  if (first?.code === 'certificate-changed') {
    const message = `${place} shows a different certificate than the host that invited ${member}, so nothing was sent: another server may be intercepting the connection; if ${from} was reinstalled, run there: geo invite ${member}`;
    return [problem('certificate-other', message)];
  }
  if (first?.code === 'api-not-authorized') {
    const message = `${from} does not know this invitation, perhaps because a newer one has replaced it: run there: geo invite ${member}`;
    return [problem('invitation-unknown', message)];
  }
  if (kind !== 'offline') return problems;
  const message = `${first?.message ?? place}; is TCP port ${String(port)} open there? ${firewallLine(`${String(port)}/tcp`)}`;
  return [problem('port-closed', message)];
}

/** For hosts with firewalld. */
export const firewallLine = (port: string): string =>
  `firewall-cmd --permanent --add-port=${port} && firewall-cmd --reload`;

/** Members of different releases work together, but only while a ring is upgraded. */
export const releaseFaults = (
  release: string,
  from: string,
  isForced: boolean,
): readonly Problem[] => {
  if (release === version) return [];
  const message = `${from} runs release ${release} of geobooth, this host has ${version}: install the same release`;
  return [unlessForced(problem('release-differs', message), isForced)];
};

/** The clock was read at an unknown moment between question and answer. */
export function clockFaults(
  read: {
    readonly askedEpochMs: number;
    readonly answeredEpochMs: number;
    readonly epochMs: number;
  },
  { maxTimeSkewSecs }: Pick<RingConfig, 'maxTimeSkewSecs'>,
  from: string,
): readonly Problem[] {
  const aheadMs = Math.max(read.askedEpochMs - read.epochMs, read.epochMs - read.answeredEpochMs);
  // From here on `geo status` complains too.
  if (aheadMs <= maxTimeSkewSecs * 100) return [];
  const message = `the clocks of ${from} and of this host differ by ${secondsText(aheadMs, Math.round)}: correct the wrong one (chronyc makestep)`;
  return [problem('clock-differs', message)];
}

/** Files of another ring; equal ones may be from a join that was interrupted. */
async function filesInTheWay(
  { config, key }: RingFiles,
  path: string,
): Promise<readonly Problem[]> {
  const differs = (file: string, old: Uint8Array | null, wanted: Uint8Array): readonly Problem[] =>
    !existsSync(file) || (old !== null && Buffer.compare(old, wanted) === 0)
      ? []
      : [problem('file-already-exists', `${file} exists with different content: ${remedy}`)];
  const remedy =
    'if it belongs to a ring that this host has left, delete it with "geo booth destroy"; if this host is a member already, use "geo booth pull"';
  const old = readConfigBytes(path);
  const found = differs(path, old.ok ? old.value : null, config);
  if (key === null) return found;
  const keyPath = join(dirname(path), key.name);
  const oldKey = await readAuthFile(keyPath);
  return [...found, ...differs(keyPath, oldKey.ok ? oldKey.value : null, key.bytes)];
}

type Place = Pick<Offer, 'self' | 'inviter' | 'isAddressUp'>;

function placeIn(
  config: RingConfig,
  { member, from }: Invitation,
  here: Here,
): Result<Place, Problem> {
  const self = findMember(config.members, member, null);
  const inviter = findMember(config.members, from, null);
  if (!self.ok) return self;
  if (!inviter.ok) return inviter;
  const exact = whoAmI(config, here.self);
  const place = { self: self.value, inviter: inviter.value, isAddressUp: exact.ok };
  if (exact.ok && exact.value.id !== self.value.id) {
    const own = exact.value.address.text;
    const message = `this invitation is for ${member}, and this host is ${own}: run on ${from}: geo invite ${own}`;
    return err(problem('invitation-other-member', message));
  }
  return exact.ok || isRunByCluster(here, self.value) ? ok(place) : exact;
}
