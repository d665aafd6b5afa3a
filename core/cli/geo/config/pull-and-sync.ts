/**
 * Runs `geo booth config NODE`, `geo booth pull NODE` and `geo booth sync`, which copy booth.conf and the key
 * between hosts over HTTPS. Only a token with the right `key` can fetch the key.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ConfigDocument, ConfigPushed } from '../../../api/documents.ts';
import { fileBytes, fileText } from '../../../base/file-text.ts';
import {
  hasErrors,
  problem,
  warning,
  type Problem,
  err,
  ok,
  type Result,
  receivedCode,
} from '../../../base/problem.ts';
import { configNameOf } from '../../../ring/config/config-name.ts';
import type { RingConfig, RingMember } from '../../../ring/config/model.ts';
import { hostsAmong } from '../../../ring/config/witness-address.ts';
import { readAuthFile, readConfigFile, type ConfigFile } from '../../../client/here/config-file.ts';
import {
  fileFingerprint,
  KEY_ELSEWHERE,
  readRingKey,
  replaceRing,
  type KeyFile,
} from '../../../client/here/ring-files.ts';
import { configFingerprint } from '../../../client/here/replace-config.ts';
import { whoAmI, onlyMemberNear } from '../../../client/here/member-and-key.ts';
import {
  printAnswerText,
  printJson,
  type Terminal,
  tellErrors,
  tellReload,
} from '../../terminal/terminal.ts';
import { predictReload } from '../fetch/predict-ring.ts';
import { otherNodes } from '../../../client/cluster/cluster-nodes.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import type { ApiFailure, RemotePeer } from '../../../client/ask-api.ts';
import { fetchKey, fetchRing, sendRing, type SentRing } from '../../../client/fetch-ring.ts';
import { newerThere, olderThere } from './newer-config.ts';
import { isSyncedByPcs } from './sync-by-pcs.ts';
import { activateEverywhere, type SentToNodes } from './activate-config.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { localPeer, remotePeer } from '../../../client/find-peer.ts';
import { boothPlace } from '../../terminal/booth-place.ts';
import { whileWaiting } from '../../terminal/progress.ts';

/** The same as in pcs. */
export const ASK_MS = 60_000;

/** Prints booth.conf of another host, even if it is invalid. */
export async function remoteConfig(
  node: string,
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const fetched = await fetchConfig(node, call);
  if (!fetched.ok) return tellErrors(terminal, fetched.error);
  const { name, fingerprint, text } = fetched.value;
  if (call.format === 'json') printJson(terminal, { name, fingerprint, text });
  else printAnswerText(terminal, `${text.trimEnd()}\n`);
  return exitCode.success;
}

/** Replaces booth.conf and key of this host with those of another host, if valid; does not reload the daemon. */
export async function pullConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [node, surplus] = call.words;
  if (node === undefined || surplus !== undefined) {
    return misusedBecause(call, terminal, 'name one host');
  }
  const path = call.here.configPath;
  const fetched = await fetchConfig(node, call, true);
  if (!fetched.ok) return tellErrors(terminal, fetched.error);
  const { text, key, keyFingerprint = null } = fetched.value;
  const older = olderThere(node, fetched.value, call);
  if (older !== null) return tellErrors(terminal, [older]);
  const replaced = await replaceRing(path, { config: fileBytes(text), key });
  if (!replaced.ok) return tellErrors(terminal, replaced.error);
  const { isChanged, findings } = replaced.value;
  const { config } = await readConfigFile(path, { text: fileBytes(text) });
  const isKeyOpen = key === null && config !== null;
  const found = [
    ...findings,
    ...(isKeyOpen ? await keyTroubles(config, node, keyFingerprint) : []),
  ];
  if (call.format === 'json') {
    const files = { config: path, key: key === null ? null : join(dirname(path), key.name) };
    printJson(terminal, { node, ...files, isChanged, findings: found });
  } else {
    const what = key === null ? path : `${path} and ${key.name}`;
    terminal.err(
      `${what}: ${isChanged ? `copied from ${node}` : `already the same as on ${node}`}\n`,
    );
  }
  tellErrors(terminal, found);
  if (isChanged) tellReload(call, terminal);
  return exitCode.success;
}

/**
 * Sends booth.conf of this host, and the key beside it, to all other members and to the other nodes of this
 * host's Pacemaker cluster. With `--activate` the nodes get the files once all members use them.
 *
 * Differs from pcs: `--skip-offline` also skips hosts that are not trusted; a host that refuses the files
 * is still an error.
 */
export async function syncConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { here, flags, format } = call;
  const place = boothPlace(call);
  if (!place.ok) return misused(call, terminal, [place.error]);
  const { isDetached, configPath: path, keyPath } = place.value;
  const file = await (isDetached ? readConfigFile(path) : here.usableFile());
  const { config, bytes, problems } = file;
  if (config === null || bytes === null || hasErrors(problems))
    return tellErrors(terminal, problems);
  const self = await senderIn(config, isDetached, call);
  if (!self.ok) return tellErrors(terminal, [self.error]);
  const own = self.value;
  const text = fileText(bytes);
  const timeoutMs = call.requestTimeoutMs ?? ASK_MS;
  const key = await keyToSend(file, isDetached ? keyPath : undefined, terminal);
  if (!key.ok) return tellErrors(terminal, [key.error]);
  const sent = { ring: configNameOf(here.configPath), text, key: key.value, timeoutMs };
  const nodes = await nodesOfSite(own, call, terminal);
  if (nodes === null) return exitCode.failure;
  const others = hostsAmong(config.members).filter(({ id }) => id !== own?.id);
  const addresses = others.map(({ address }) => address.text);
  const newer = isDetached ? [] : await newerThere(addresses, bytes, call);
  if (newer.length > 0) return tellErrors(terminal, newer);
  if (own !== null && flags.has('--activate')) {
    const members = await peersIn(config, own, call);
    const wanted = {
      ...sent,
      members,
      skipOffline: flags.has('--skip-offline'),
      isJson: format === 'json',
      sendToNodes: nodeSender(nodes, sent, call, terminal),
    };
    tellErrors(terminal, await predictReload(call.here));
    return activateEverywhere(wanted, terminal);
  }
  return pushToAll({ members: addresses, nodes }, sent, call, terminal);
}

export const nodeSender =
  (...[nodes, sent, call, terminal]: Parameters<typeof pushToNodes>) =>
  async (): Promise<SentToNodes> => {
    const outcomes = await pushToNodes(nodes, sent, call, terminal);
    return { nodes: outcomes.map(shownOutcome), tell: () => reportSync(outcomes, call, terminal) };
  };

/** null: this host is no member. Before `geo booth create ip`, no node of a cluster has the address of its site. */
async function senderIn(
  config: RingConfig,
  isDetached: boolean,
  { here, flags }: Call,
): Promise<Result<RingMember | null, Problem>> {
  const ring = isDetached ? null : await here.ring();
  const exact = whoAmI(config, here.self);
  const known = exact.ok || here.self !== null ? exact : onlyMemberNear(config);
  const self = ring?.ok === true ? ring.value.likely : known;
  return self.ok || here.self !== null || flags.has('--activate') ? self : ok(null);
}

/** The other nodes of this site's cluster; null: unknown, which is an error without `--skip-offline`. */
export async function nodesOfSite(
  own: RingMember | null,
  { here, flags }: Call,
  terminal: Terminal,
): Promise<readonly string[] | null> {
  const nodes = own?.role === 'arbitrator' ? ok([]) : await otherNodes(here);
  if (nodes.ok) return nodes.value;
  const isSkipped = flags.has('--skip-offline');
  tellErrors(terminal, nodes.error.map(isSkipped ? asWarning : skippable));
  return isSkipped ? [] : null;
}

/** The key to send; null: there is none, or it is in another folder than booth.conf, which is a warning. */
async function keyToSend(
  { path, bytes }: ConfigFile,
  keyPath: string | undefined,
  terminal: Terminal,
): Promise<Result<KeyFile | null, Problem>> {
  const key = await readRingKey(path, bytes ?? new Uint8Array(), keyPath);
  if (key.ok || key.error.code !== KEY_ELSEWHERE) return key;
  tellErrors(terminal, [warning(key.error.code, key.error.message)]);
  return ok(null);
}

/** The connection to each member: for the daemon of this host its unix socket, for others HTTPS. */
export const peersIn = (config: RingConfig, self: RingMember, { here, flags }: Call) =>
  Promise.all(
    hostsAmong(config.members).map(async (member) => ({
      member,
      isHere: member.id === self.id,
      peer:
        member.id === self.id
          ? ((await here.activeNode()) ?? ok(localPeer(here.stateDir)))
          : await remotePeer(member.address.text, flags.get('--known-hosts')),
    })),
  );

interface Targets {
  readonly members: readonly string[];
  /** Other nodes of this host's cluster. */
  readonly nodes: readonly string[];
}

async function pushToAll(
  targets: Targets,
  sent: SentRing & { readonly timeoutMs: number },
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const members = await push(targets.members, sent, call, terminal);
  const nodes = await pushToNodes(targets.nodes, sent, call, terminal);
  const outcomes = [...members, ...nodes];
  if (call.format === 'json') printJson(terminal, { members: outcomes.map(shownOutcome) });
  const isNoneTrusted = members.every(({ outcome }) => !outcome.ok && isUntrusted(outcome.error));
  if (!isNoneTrusted || members.length === 0) return reportSync(outcomes, call, terminal);
  const message = `nothing was sent to ${targets.members.join(', ')}: this host does not trust them yet. For new members, run "geo booth invite ${targets.members.join(' ')}" here. For running members, run "geo host auth NODE" here and sync again, or run "geo booth pull NODE" on each of them`;
  // As with pcs, a new ring is first synchronised within its own cluster.
  const exit = reportSync(nodes, call, terminal);
  tellErrors(terminal, [warning('host-unknown', message)]);
  return exit;
}

interface Pushed {
  /** Address of a member, or name of a cluster node. */
  readonly member: string;
  readonly outcome: Result<ConfigPushed, ApiFailure>;
}

async function pushToNodes(
  nodes: readonly string[],
  sent: SentRing & { readonly timeoutMs: number },
  call: Call,
  terminal: Terminal,
): Promise<Pushed[]> {
  if (!(await isSyncedByPcs(nodes, call, terminal))) return push(nodes, sent, call, terminal);
  const fingerprint = configFingerprint(fileBytes(sent.text));
  return nodes.map((member) => ({
    member,
    outcome: ok({ fingerprint, isChanged: true, isActive: false, backup: null, findings: [] }),
  }));
}

/** Sends the files to all of them at the same time. */
function push(
  names: readonly string[],
  sent: SentRing & { readonly timeoutMs: number },
  call: Call,
  terminal: Terminal,
): Promise<Pushed[]> {
  const endMs = performance.now() + sent.timeoutMs;
  const silent = new Set(names);
  const expected = () => ({ what: [...silent].join(', '), leftMs: endMs - performance.now() });
  return whileWaiting(terminal, expected(), ({ expect }) =>
    Promise.all(
      names.map(async (name) => {
        const pushed = await pushTo(name, sent, call);
        silent.delete(name);
        expect(expected());
        return pushed;
      }),
    ),
  );
}

async function pushTo(
  member: string,
  { timeoutMs, ...files }: SentRing & { readonly timeoutMs: number },
  call: Call,
): Promise<Pushed> {
  // On the active node, the daemon answers in place of `geo host serve`, and only at the address of the site.
  const active = await call.here.activeNode();
  const isActive = active?.ok === true && active.value.node === member;
  const peer = isActive ? active : await remotePeer(member, call.flags.get('--known-hosts'));
  if (!peer.ok) return { member, outcome: err({ kind: 'offline', problems: [peer.error] }) };
  return { member, outcome: await sendRing(peer.value, files, timeoutMs) };
}

/** If no member is trusted yet, as in a new ring, one message says so for all of them. */
const isUntrusted = ({ problems }: ApiFailure): boolean =>
  problems.every(({ code }) => code === 'host-unknown');

const isUnreachable = ({ problems }: ApiFailure): boolean =>
  problems.every(({ code }) => code === 'host-offline');

function reportSync(outcomes: readonly Pushed[], call: Call, terminal: Terminal): ExitCode {
  const isSkipped = ({ kind }: ApiFailure): boolean =>
    call.flags.has('--skip-offline') && kind === 'offline';
  const isAlone = outcomes.every(({ outcome }) => !outcome.ok && isUnreachable(outcome.error));
  if (isAlone && outcomes.some(({ outcome }) => !outcome.ok && !isSkipped(outcome.error))) {
    tellErrors(terminal, [problem('host-offline', aloneText(outcomes))]);
  }
  let [done, failed] = [0, 0];
  for (const { member, outcome } of outcomes) {
    if (outcome.ok) {
      done += 1;
      const { isChanged, findings } = outcome.value;
      if (call.format !== 'json')
        terminal.err(`${member}: ${isChanged ? 'Succeeded' : 'Succeeded, nothing to change'}\n`);
      tellErrors(
        terminal,
        findings.map((found) => warning(receivedCode(found.code), `${member}: ${found.message}`)),
      );
    } else if (isSkipped(outcome.error)) {
      tellErrors(terminal, outcome.error.problems.map(asWarning));
    } else {
      failed += 1;
      const { kind, problems } = outcome.error;
      tellErrors(terminal, kind === 'offline' && !isAlone ? problems.map(skippable) : problems);
    }
  }
  if (failed === 0) return exitCode.success;
  return done === 0 ? exitCode.failure : exitCode.partly;
}

/** A host that refuses connections can be reached, so the network is not to blame. */
function aloneText(outcomes: readonly Pushed[]): string {
  const isRefused = outcomes.some(
    ({ outcome }) =>
      !outcome.ok && outcome.error.problems.some(({ cause }) => cause === 'ECONNREFUSED'),
  );
  const why = isRefused
    ? 'no daemon answers on another member; start it there'
    : 'this host is cut off from all other members; check its network';
  return `nothing was sent: ${why}, then run the command again`;
}

const asWarning = ({ code, message }: Problem): Problem => warning(code, message);

const skippable = (found: Problem): Problem => ({ ...found, override: '--skip-offline' });

const shownOutcome = ({ member, outcome }: Pushed) =>
  outcome.ok
    ? { member, isDone: true, ...outcome.value }
    : { member, isDone: false, problems: outcome.error.problems };

type Fetched = ConfigDocument & { readonly key: KeyFile | null };

async function fetchConfig(
  node: string,
  call: Call,
  isWithKey = false,
): Promise<Result<Fetched, readonly Problem[]>> {
  const peer = await remotePeer(node, call.flags.get('--known-hosts'));
  if (!peer.ok) return err([peer.error]);
  const timeoutMs = call.requestTimeoutMs ?? ASK_MS;
  const ring = configNameOf(call.here.configPath);
  const fetched = await fetchRing(peer.value, ring, timeoutMs);
  if (!fetched.ok) return err(fetched.error.problems);
  const { document } = fetched.value;
  const key = isWithKey ? await keyWith(peer.value, fetched.value.key, timeoutMs) : ok(null);
  return key.ok ? ok({ ...document, key: key.value }) : err(key.error.problems);
}

/** A pcsd sends the key together with booth.conf; a geobooth daemon is asked for it separately. */
const keyWith = (peer: RemotePeer, sent: KeyFile | null, timeoutMs: number) =>
  peer.isPcsd ? Promise.resolve(ok(sent)) : fetchKey(peer, timeoutMs);

/** Warns if the key of this host is missing or differs. `theirs`: fingerprint of the key on the other host. */
async function keyTroubles(
  { authFile }: RingConfig,
  node: string,
  theirs: string | null,
): Promise<readonly Problem[]> {
  if (authFile === null) return [];
  const remedy = `copy the file from ${node}, or pull again with a token that has the right "key"`;
  if (!existsSync(authFile)) {
    const message = `the key ${authFile} is missing, and ${node} did not send it: ${remedy}`;
    return [warning('authfile-missing', message)];
  }
  const file = await readAuthFile(authFile);
  const ours = file.ok ? fileFingerprint(file.value) : null;
  if (theirs === null || ours === null || ours === theirs) return [];
  const message = `the key ${authFile} differs from the key on ${node}, and members with different keys ignore each other: ${remedy}`;
  return [warning('authfile-differs', message)];
}
