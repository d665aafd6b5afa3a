/**
 * Runs `geo booth join`: makes this host the member that `geo booth invite` has invited on another one.
 *
 * Everything is checked before anything changes, and what fails later is taken back. Every step may be repeated, so a join
 * that was killed is finished by the same command. Only the last step uses the invitation up.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { LiveDocument } from '../../../api/documents.ts';
import { readInvitation, type Invitation } from '../../../api/invitation.ts';
import { JoinDocument, PortsDocument, TrustDocument } from '../../../api/join-documents.ts';
import { rights, voterRights } from '../../../api/caller-rights.ts';
import { CallerDocument, TokenMade } from '../../../api/token-documents.ts';
import { credentialText, readToken } from '../../../api/token.ts';
import { WitnessSettingList } from '../../../api/witness-documents.ts';
import { problem, type Problem, err, ok, type Result, warning } from '../../../base/problem.ts';
import { askApi } from '../../../client/ask-api.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { localPeer, peerOf } from '../../../client/find-peer.ts';
import type { Here } from '../../../client/here/here.ts';
import { replaceRing } from '../../../client/here/ring-files.ts';
import { changeKnownHosts, readKnownHosts } from '../../../client/known-hosts.ts';
import { knownHostsPath } from '../../../client/known-hosts-path.ts';
import { readSecrets } from '../../../client/read-secrets.ts';
import { installWitness } from '../../../client/witness/install.ts';
import { tryPort } from '../../../host/try-ports.ts';
import { hostsAmong, isWitness } from '../../../ring/config/witness-address.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { hereOf } from '../../terminal/run-program.ts';
import { tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { clusterLine } from './invite.ts';
import { firewallLine, inviterOf, readOffer, type Offer } from './offer.ts';
import { openPorts } from './own-ports.ts';
import { isAnswering, isRunByCluster, startHere } from './start-here.ts';
import {
  forgetJoin,
  isHolding,
  isUnderWay,
  noteJoin,
  undoJoin,
  withdrawTokens,
} from './undo-join.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { apiPortOf, freeApiPort } from '../../../client/here/api-port.ts';
import { anyAddress, canListenAt } from '../../../host/local-address.ts';

/** For the ports, which are tried for 3 s. */
const TRY_MS = 15_000;
const HEARD_MS = 30_000;
const LISTED_MS = 5000;
const LOOK_MS = 500;

export async function joinRing(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [word, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'give one invitation');
  const text = word ?? (await readSecrets('Invitation: '));
  if (text.trim() === '') {
    const message =
      'no invitation was given: "geo booth invite THIS_HOST" on a member of the ring prints it';
    return tellErrors(terminal, [problem('invitation-form', message)]);
  }
  // Somebody may paste the whole line.
  const invitation = readInvitation(text.trim().split(/\s+/).at(-1) ?? '');
  if (invitation === null || invitation === 'other-format')
    return tellErrors(terminal, [notReadable(invitation)]);
  const offer = await readOffer(invitation, call);
  if (!offer.ok) {
    const isUsed = offer.error.some(({ code }) => code === 'invitation-used');
    if (!isUsed || !(await hasJoined(invitation, call))) return tellErrors(terminal, offer.error);
    tell(terminal, 'info', `${invitation.member} is a member already: nothing has changed`);
    return exitCode.success;
  }
  tellErrors(terminal, offer.value.findings);
  const join = { invitation, offer: offer.value, call, terminal };
  if (!(await tryToJoin(join))) return exitCode.failure;
  const { self } = offer.value;
  tell(terminal, 'info', `this host is now the member ${self.address.text} of the ring`);
  if (isRunByCluster(call.here, self)) tell(terminal, 'info', clusterLine(self));
  return exitCode.success;
}

const notReadable = (found: 'other-format' | null): Problem =>
  found === null
    ? problem('invitation-form', 'the invitation is invalid or incomplete: copy it again')
    : problem('release-differs', 'the invitation is from a newer release: install that release');

interface Join {
  readonly invitation: Invitation;
  readonly offer: Offer;
  readonly call: Call;
  readonly terminal: Terminal;
}

/** Takes everything back after a failure, unless this host was a member before, or had the files. */
async function tryToJoin(join: Join): Promise<boolean> {
  const { invitation, offer, call, terminal } = join;
  const { here } = call;
  const isOurs = isUnderWay(here) || !here.bytes.ok;
  const tried = await tryPorts(join);
  const done = tried.ok ? await becomeMember(join, isOurs) : tried;
  if (done.ok) return true;
  tellErrors(terminal, done.error);
  if (!isUnderWay(here) || (await isHolding(here))) return false;
  const knownHosts = knownHostsPath(call.flags.get('--known-hosts'));
  await undoJoin({ ...hereOf(call.flags), peer: inviterOf(invitation), offer, knownHosts });
  terminal.account?.changes.splice(0);
  tell(terminal, 'info', 'this host is unchanged; the invitation is still valid');
  return false;
}

/** Connects to the inviting host, if its daemon runs, and has that connect to the ports of this one. */
async function tryPorts({
  invitation,
  offer: { config, self, inviter, isAddressUp },
  call: { here },
}: Join): Promise<Result<null, readonly Problem[]>> {
  const alive = {
    method: 'GET',
    path: '/livez',
    timeoutMs: REQUEST_MS,
    answer: LiveDocument,
  } as const;
  const isRunning = (await askApi(inviterOf(invitation), alive)).ok;
  const shut = isRunning ? await tryPort(inviter.address.text, inviter.port) : null;
  if (shut !== null) return err([closedThere(inviter, `${String(shut.port)}/tcp`, shut.message)]);
  const { token, from } = invitation;
  const isServed = await isAnswering(here);
  // Behind address translation the host does not have its address either.
  const hasAddress = isAddressUp && (await canListenAt(self.address.text));
  const address =
    (isAddressUp ? here.local.listen : null) ?? (hasAddress ? self.address.text : null);
  const { stateDir, local } = here;
  const ring = { name: config.name, port: self.port };
  const search = {
    setting: local.apiListen,
    stateDir,
    address: address ?? anyAddress(self.address),
    ring,
  };
  const apiPort = isServed ? apiPortOf(local.apiListen, stateDir) : await freeApiPort(search);
  const opened = await openPorts({
    address,
    isIpv6: self.address.family === 6,
    ringPort: (await here.daemonPid()) === null ? self.port : null,
    apiPort: isServed ? null : apiPort,
    word: token.id,
  });
  if (!opened.ok) return err([opened.error]);
  try {
    const body = { ringPort: self.port, apiPort, isAddressUp };
    const question = { method: 'POST', path: '/join/ports', body, timeoutMs: TRY_MS } as const;
    const peer = inviterOf(invitation);
    const tried = await askApi(peer, { ...question, answer: PortsDocument });
    if (!tried.ok) return err(tried.error.problems);
    const closed = tried.value.closed.map(({ port, message }) => ({
      port: `${String(port)}/tcp`,
      message,
    }));
    if (closed.length === 0 && !(await opened.value.isHeard()))
      closed.push({ port: `${String(self.port)}/udp`, message: 'no datagram arrives' });
    return closed.length === 0 ? ok(null) : err(closed.map((one) => closedPort(one, from)));
  } finally {
    opened.value.close();
  }
}

const closedPort = (
  { port, message }: { readonly port: string; readonly message: string },
  from: string,
): Problem =>
  problem(
    'port-closed',
    `${from} cannot reach port ${port} of this host (${message}); open it here: ${firewallLine(port)}`,
  );

const closedThere = ({ address }: RingMember, port: string, why: string): Problem =>
  problem(
    'port-closed',
    `this host cannot reach port ${port} of ${address.text} (${why}); open it there: ${firewallLine(port)}`,
  );

/** `isOurs`: no file of the ring was here before the first attempt. */
async function becomeMember(
  { invitation, offer, call, terminal }: Join,
  isOurs: boolean,
): Promise<Result<null, readonly Problem[]>> {
  const noted = isOurs ? await noteJoin(call.here, offer) : ok(null);
  if (!noted.ok) return noted;
  const replaced = await replaceRing(call.here.configPath, offer.files);
  if (!replaced.ok) return replaced;
  if (replaced.value.isChanged)
    terminal.account?.changes.push({ kind: 'file', name: call.here.configPath, state: 'written' });
  // Reads the new files.
  const { here } = hereOf(call.flags);
  const startedAtMs = (await here.daemonPid()) === null ? performance.now() : -Infinity;
  const started = await startHere(here, offer.self, terminal);
  if (!started.ok) return started;
  const heard = isRunByCluster(here, offer.self)
    ? ok(null)
    : await waitUntilHeard(invitation, offer, startedAtMs);
  if (!heard.ok) return heard;
  const trusted = await trustAll({ invitation, offer, call, terminal });
  if (!trusted.ok) return trusted;
  // From here on the host is a member, and stays one whatever happens to the invitation.
  await forgetJoin(here);
  tellErrors(terminal, await fetchWitnessSettings(invitation, offer, here));
  await useUp(invitation, terminal);
  return ok(null);
}

/** Resolves when the daemon that has invited this host has got a datagram from here. */
async function waitUntilHeard(
  invitation: Invitation,
  { config, self, inviter }: Offer,
  sinceMs: number,
): Promise<Result<null, readonly Problem[]>> {
  // Without a ticket members have nothing to say to each other.
  if (config.tickets.length === 0) return ok(null);
  const until = performance.now() + HEARD_MS;
  while (performance.now() < until) {
    const ring = await askRing(inviterOf(invitation));
    // The cluster there starts the daemon later.
    if (!ring.ok && ring.error.some(({ code }) => code === 'ring-not-running')) return ok(null);
    const seen = ring.ok
      ? ring.value.members.find(({ address }) => address === self.address.text)
      : undefined;
    // `geo booth member add` lists a new member at once, but `geo apply` does so only in its next run.
    if (ring.ok && seen === undefined && performance.now() > until - HEARD_MS + LISTED_MS)
      return ok(null);
    const agoMs = seen?.heard?.agoMs ?? null;
    if (agoMs !== null && agoMs <= performance.now() - sinceMs) return ok(null);
    await pause(LOOK_MS);
  }
  return err([closedThere(inviter, `${String(inviter.port)}/udp`, 'it gets no packets from here')]);
}

/** Members that have joined are introduced by the inviting host, so that the ring can be changed without it, too. */
async function trustAll(join: Join): Promise<Result<null, readonly Problem[]>> {
  const { config, self, inviter } = join.offer;
  const trusted = await exchangeTrust(join, inviter);
  if (!trusted.ok) return trusted;
  const isOther = ({ id }: RingMember): boolean => id !== self.id && id !== inviter.id;
  for (const other of hostsAmong(config.members).filter(isOther)) {
    const introduced = await exchangeTrust(join, other);
    if (introduced.ok) continue;
    await withdrawTokens(join.call.here, other.address.text);
    const found = introduced.error.filter(({ code }) => code !== 'host-unknown');
    tellErrors(
      join.terminal,
      found.map(({ code, message }) => warning(code, message)),
    );
  }
  return ok(null);
}

/** Each host gets a token of the other, with all rights, as after "geo host auth" on both. */
async function exchangeTrust(
  {
    invitation,
    offer: { self, inviter, voters, isVoteOnly },
    call: { here, flags },
    terminal,
  }: Join,
  other: RingMember,
): Promise<Result<null, readonly Problem[]>> {
  const name = other.address.text;
  const asked = { method: 'POST', timeoutMs: REQUEST_MS } as const;
  const isForVoter = other.id !== inviter.id && voters.includes(other);
  const wanted = { user: name, rights: isForVoter ? voterRights : rights, purpose: 'member' };
  const own = { ...asked, path: '/tokens', body: wanted, answer: TokenMade };
  await withdrawTokens(here, name);
  const made = await askApi(localPeer(here.stateDir), own);
  if (!made.ok) return err(made.error.problems);
  const body = {
    token: made.value.token,
    port: apiPortOf(here.local.apiListen, here.stateDir),
    isNode: isRunByCluster(here, self),
    ...(other.id === inviter.id ? {} : { at: name }),
    ...(isForVoter ? { isForVoter } : {}),
  };
  const theirs = { ...asked, path: '/join/trust', body, answer: TrustDocument };
  const trusted = await askApi(inviterOf(invitation), theirs);
  if (!trusted.ok) return err(trusted.error.problems);
  const token = readToken(trusted.value.token);
  if (token === null) return err([problem('token-form', `${name} sent no token`)]);
  const { fingerprint } = token;
  const port = trusted.value.port ?? invitation.port;
  const host = {
    address: name,
    port,
    fingerprint,
    token: credentialText(token),
    ...(isVoteOnly ? { onlyVotes: true } : {}),
  };
  const path = knownHostsPath(flags.get('--known-hosts'));
  const user = invitation.member;
  const saved = await changeKnownHosts(path, (hosts) => ({ ...hosts, [name]: { ...host, user } }));
  if (!saved.ok) return err([saved.error]);
  if (other.id === inviter.id)
    terminal.account?.changes.push({ kind: 'file', name: path, state: 'written' });
  return ok(null);
}

/** A site without them lacks only the vote of the witness, so a failure is a warning. */
async function fetchWitnessSettings(
  invitation: Invitation,
  { config, self }: Offer,
  { configPath }: Here,
): Promise<readonly Problem[]> {
  const address = config.members.find(isWitness)?.address.text;
  if (address === undefined || self.role !== 'site') return [];
  const sent = await askApi(inviterOf(invitation), {
    method: 'GET',
    path: '/join/witness',
    timeoutMs: REQUEST_MS,
    answer: WitnessSettingList,
  });
  const settings =
    (sent.ok ? sent.value.witnesses : []).find((one) => one.address === address)?.settings ?? null;
  const stored = settings === null ? null : await installWitness(configPath, address, settings);
  if (stored?.ok === true) return [];
  const why = stored?.error.message ?? `${invitation.from} has not sent them`;
  return [
    warning(
      'witness-unset',
      `this site did not get the settings of the witness: ${why}; at a site that has them, run: geo booth witness update`,
    ),
  ];
}

const TRIES = 3;

/** An answer may be lost: then the invitation is used up, and the next try is told so. */
async function useUp(invitation: Invitation, terminal: Terminal): Promise<void> {
  const question = { method: 'POST', path: '/join/end', timeoutMs: REQUEST_MS } as const;
  for (let tries = 1; ; tries += 1) {
    const ended = await askApi(inviterOf(invitation), { ...question, answer: JoinDocument });
    if (ended.ok || ended.error.problems.some(({ code }) => code === 'invitation-used')) return;
    if (tries === TRIES) break;
    await pause(LOOK_MS);
  }
  const message = `${invitation.from} does not know yet that this host has joined: repeat the command, or the invitation stays valid until it expires`;
  tellErrors(terminal, [warning('invitation-valid', message)]);
}

/** Whether it was this host that has used the invitation up. */
async function hasJoined(
  { token: { fingerprint }, from, member }: Invitation,
  { here, flags }: Call,
): Promise<boolean> {
  const hosts = await readKnownHosts(knownHostsPath(flags.get('--known-hosts')));
  const known = hosts.ok ? hosts.value[from] : undefined;
  if (!here.bytes.ok || known?.fingerprint !== fingerprint || known.user !== member) return false;
  const question = { method: 'GET', path: '/caller', timeoutMs: REQUEST_MS } as const;
  return (await askApi(peerOf(from, known), { ...question, answer: CallerDocument })).ok;
}
