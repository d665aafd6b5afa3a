/** Runs `geo booth invite MEMBER...`, which prints the line that is typed on the host of a new member. */
import { createSocket } from 'node:dgram';
import { printInvitation } from '../../../api/invitation.ts';
import { TokenMade } from '../../../api/token-documents.ts';
import { readToken } from '../../../api/token.ts';
import { isSameAddress } from '../../../base/address.ts';
import { type Problem, err, ok, type Result, problem } from '../../../base/problem.ts';
import { askApi } from '../../../client/ask-api.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import type { Here } from '../../../client/here/here.ts';
import { allLocalAddresses } from '../../../host/local-address.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { findMember } from '../../../ring/config/own-member.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { printJson, ringWords, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { onlyVotes } from './member-rights.ts';
import { isRunByCluster, startHere } from './start-here.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { resolveHostName } from '../../../client/here/host-names.ts';
import { peerOrHostService } from '../../../client/own-peer.ts';
import { apiPortOf } from '../../../client/here/api-port.ts';

const LIFETIME_MS = 3_600_000;

export async function inviteMembers(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { here, words, flags } = call;
  if (words.length === 0) return misusedBecause(call, terminal, 'name the members to invite');
  const ring = await here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { config, likely: self } = ring.value;
  if (!self.ok) return tellErrors(terminal, [self.error]);
  const isVoteOnly = flags.has('--vote-only');
  const found = await Promise.all(words.map((word) => memberOf(word, config.members, self.value)));
  const members = found.flatMap((one) => (one.ok ? [one.value] : []));
  const faults = [
    ...found.flatMap((one) => (one.ok ? [] : [one.error])),
    ...members.filter(({ role }) => isVoteOnly && role === 'site').map(siteCannotOnlyVote),
  ];
  if (faults.length > 0) return tellErrors(terminal, faults);
  const isServed = (await here.activeNode())?.ok === true;
  const started = isServed ? ok(null) : await startHere(here, self.value, terminal);
  if (!started.ok) return tellErrors(terminal, started.error);
  const invitations = [];
  for (const member of members) {
    const made = await inviteOne(member, self.value, call);
    if (!made.ok) return tellErrors(terminal, made.error);
    const { text, expiresEpochMs } = made.value;
    const command = `sudo geo booth join${ringWords(flags)} ${text}`;
    invitations.push({ member: member.address.text, command, expiresEpochMs });
  }
  if (call.format === 'json') printJson(terminal, { invitations });
  else
    for (const { member, command } of invitations) {
      tell(terminal, 'info', `run this on ${member}, within 1 h; it works once:`);
      terminal.out(`${command}\n`);
    }
  for (const { address } of members.filter(({ role }) => role === 'arbitrator' && !isVoteOnly))
    tell(
      terminal,
      'info',
      `${address.text} will be able to run programs on all members; to prevent that, invite it with --vote-only`,
    );
  if (isRunByCluster(here, self.value) && !isServed && (await here.daemonPid()) === null)
    tell(terminal, 'info', clusterLine(self.value));
  return exitCode.success;
}

export const siteCannotOnlyVote = ({ address }: RingMember): Problem =>
  problem('usage', `${address.text} is a site, and only an arbitrator can be limited to voting`);

/** What starts the daemon of a site where Pacemaker runs it. */
export const clusterLine = ({ address }: RingMember): string =>
  `when every node of this site's cluster has the files, let the cluster run the daemon: sudo geo booth create ip ${address.text}`;

/** By address, or by the name of its host. */
async function memberOf(
  word: string,
  members: readonly RingMember[],
  self: RingMember,
): Promise<Result<RingMember, Problem>> {
  const named = findMember(members, word, self);
  const address = named.ok ? null : await resolveHostName(word);
  const found = address === null ? named : findMember(members, address.text, self);
  if (!found.ok) {
    const { code, message } = found.error;
    return err(problem(code, `${message}; add one with: geo booth member add`));
  }
  if (found.value.id !== self.id) return found;
  return err(problem('usage', `${word} is this host, which is a member already`));
}

/** `change`: see `Invitation`. */
export async function inviteOne(
  member: Pick<RingMember, 'address' | 'port'>,
  self: RingMember,
  { here, flags }: Pick<Call, 'here' | 'flags'>,
  change?: string,
): Promise<Result<{ readonly text: string; readonly expiresEpochMs: number }, readonly Problem[]>> {
  // A new member takes its configuration from the inviting host, and gives it all rights.
  if (self.role === 'arbitrator' && (await onlyVotes({ here, flags })))
    return err([
      problem(
        'api-denied',
        `this arbitrator may only vote, so it cannot invite ${member.address.text}; run the command at a site`,
      ),
    ]);
  const body = {
    ...(flags.has('--vote-only') ? { isVoteOnly: true } : {}),
    user: member.address.text,
    rights: ['read', 'key'],
    lifetimeMs: LIFETIME_MS,
    purpose: 'invitation',
  };
  const asked = { method: 'POST', path: '/tokens', body, timeoutMs: REQUEST_MS } as const;
  const peer = await peerOrHostService(here);
  if (!peer.ok) return err([peer.error]);
  const made = await askApi(peer.value, { ...asked, answer: TokenMade });
  if (!made.ok) return err(made.error.problems);
  const token = readToken(made.value.token);
  if (token === null) return err([problem('token-form', 'the daemon returned no token')]);
  const from = self.address.text;
  const isOwn = peer.value.kind === 'local';
  const place = {
    member: member.address.text,
    from,
    address: here.local.apiListen?.address ?? (isOwn ? await placeFor(member, self, here) : from),
    port:
      peer.value.kind === 'remote'
        ? peer.value.port
        : apiPortOf(here.local.apiListen, here.stateDir),
    ...(change === undefined ? {} : { change }),
  };
  const expiresEpochMs = made.value.expiresEpochMs ?? 0;
  return ok({ text: printInvitation({ token, ...place }), expiresEpochMs });
}

/** The address in booth.conf or, while a cluster has not brought that up, the one that this host sends from. */
async function placeFor(
  member: Pick<RingMember, 'address' | 'port'>,
  self: RingMember,
  here: Here,
): Promise<string> {
  const isUp = allLocalAddresses().some(({ address }) => isSameAddress(address, self.address));
  if (isUp || !isRunByCluster(here, self)) return self.address.text;
  const socket = createSocket(member.address.family === 6 ? 'udp6' : 'udp4');
  return new Promise((resolve) => {
    const settle = (address: string): void => {
      resolve(address);
      socket.close();
    };
    socket.once('error', () => {
      settle(self.address.text);
    });
    // Sends nothing: the system only chooses the address.
    socket.connect(member.port, member.address.text, () => {
      settle(socket.address().address);
    });
  });
}
