/**
 * Runs `geo host auth` and `geo host deauth`. A host is trusted by a token that was created on
 * it. The token names the host's certificate, so that its secret is only sent to the right host.
 */
import { readFile } from 'node:fs/promises';
import { CallerDocument } from '../../../api/token-documents.ts';
import { credentialText, readToken, type TokenText } from '../../../api/token.ts';
import { withPort } from '../../../base/address.ts';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { API_PORT, readApiPlace } from '../../../ring/config/local-config.ts';
import { errnoText } from '../../../host/errno.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { askApi, shownFingerprint } from '../../../client/ask-api.ts';
import { PCSD_PORT } from '../../../client/ask-pcsd.ts';
import { changeKnownHosts, readKnownHosts, type KnownHost } from '../../../client/known-hosts.ts';
import { knownHostsPath } from '../../../client/known-hosts-path.ts';
import { readSecrets } from '../../../client/read-secrets.ts';
import { PCSD_USER, trustPcsd } from './pcsd-auth.ts';
import { type Call, misused } from '../../terminal/command.ts';
import { peerOf } from '../../../client/find-peer.ts';
import type { Flags } from '../../terminal/options.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { findServer } from '../../../client/find-server.ts';
import { askAccess } from '../../../client/site-peer.ts';

interface NamedHost {
  readonly name: string;
  readonly address: string;
  readonly port: number;
}

interface Trusted {
  readonly name: string;
  readonly host: KnownHost;
  readonly rights: readonly string[];
}

const HOSTS_MAX = 64;

/** Exits with 0 if all hosts are trusted now, 4 if some are, 1 if none is. */
export async function hostAuth(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { words, flags } = call;
  if (flags.has('--password')) return tellErrors(terminal, [usage(noPassword)]);
  const hosts = readHosts(words);
  if (!hosts.ok) return misused(call, terminal, [hosts.error]);
  const placed = await Promise.all(hosts.value.map((host) => withPortOfMember(host, call)));
  const outcomes = await trustAll(placed, flags, call.requestTimeoutMs ?? REQUEST_MS);
  const trusted = outcomes.flatMap((outcome) => (outcome.ok ? [outcome.value] : []));
  const failures = outcomes.flatMap((outcome) => (outcome.ok ? [] : outcome.error));
  if (trusted.length > 0) {
    const entries = Object.fromEntries(trusted.map(({ name, host }) => [name, host]));
    const path = knownHostsPath(flags.get('--known-hosts'));
    const saved = await changeKnownHosts(path, (before) => ({ ...before, ...entries }));
    if (!saved.ok) return tellErrors(terminal, [...failures, saved.error]);
  }
  report(trusted, call.format, terminal);
  if (failures.length === 0) return exitCode.success;
  tellErrors(terminal, failures);
  return trusted.length === 0 ? exitCode.failure : exitCode.partly;
}

/** A member of this host's ring knows its HTTPS port, which is not the default if its host has several rings. */
async function withPortOfMember(host: NamedHost, { here }: Call): Promise<NamedHost> {
  const ring = host.port === API_PORT && here.bytes.ok ? await here.ring() : null;
  if (ring?.ok !== true) return host;
  const member = await findServer(ring.value.config, {
    site: host.address,
    self: ring.value.self,
    onlySites: null,
  });
  const access = member.ok ? await askAccess(ring.value, member.value, PORT_MS) : member;
  return access.ok ? { ...host, port: access.value.port } : host;
}

const PORT_MS = 3000;

const noPassword =
  '--password is refused, because other users can read the command line: omit it, and geo asks for the password';

type Outcome = Result<Trusted, readonly Problem[]>;

/** Hosts with geobooth are trusted together, because one question asks for all tokens; each pcsd has its own question. */
async function trustAll(
  hosts: readonly NamedHost[],
  flags: Flags,
  timeoutMs: number,
): Promise<readonly Outcome[]> {
  const ours = hosts.filter(({ port }) => port !== PCSD_PORT);
  const outcomes: Outcome[] = [];
  for (const host of hosts.filter((one) => !ours.includes(one)))
    outcomes.push(await trustOnePcsd(host, flags, timeoutMs));
  if (ours.length === 0) return outcomes;
  const names = ours.map(({ name }) => name).join(', ');
  const tokens = await readTokens(flags.get('--token'), `Token of ${names}: `);
  if (!tokens.ok) return [...outcomes, err([tokens.error])];
  const asked = { tokens: tokens.value, user: flags.get('--user') ?? null, timeoutMs };
  return [...outcomes, ...(await Promise.all(ours.map((host) => trust(host, asked))))];
}

async function trustOnePcsd(host: NamedHost, flags: Flags, timeoutMs: number): Promise<Outcome> {
  const known = await readKnownHosts(knownHostsPath(flags.get('--known-hosts')));
  if (!known.ok) return err([known.error]);
  const trusted = await trustPcsd({
    ...host,
    user: flags.get('--user') ?? PCSD_USER,
    tokenFile: flags.get('--token'),
    fingerprint: flags.get('--fingerprint'),
    known: known.value,
    timeoutMs,
  });
  return trusted.ok ? ok({ name: host.name, host: trusted.value, rights: ['pcsd'] }) : trusted;
}

/** Removes the named hosts from the trusted hosts; without names, all hosts. */
export async function hostDeauth(
  { words: names, flags }: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  let unknown: readonly string[] = [];
  const saved = await changeKnownHosts(knownHostsPath(flags.get('--known-hosts')), (before) => {
    unknown = names.filter((name) => !Object.hasOwn(before, name));
    const keeps = (name: string): boolean => names.length > 0 && !names.includes(name);
    return Object.fromEntries(Object.entries(before).filter(([name]) => keeps(name)));
  });
  if (!saved.ok) return tellErrors(terminal, [saved.error]);
  if (unknown.length === 0) return exitCode.success;
  return tellErrors(
    terminal,
    unknown.map((name) => problem('host-unknown', `${name} is not a trusted host`)),
  );
}

function report(trusted: readonly Trusted[], format: string, terminal: Terminal): void {
  if (format === 'json') {
    const shown = trusted.map(({ name, host: { address, port, fingerprint, user }, rights }) => ({
      name,
      address,
      port,
      fingerprint,
      user,
      rights,
    }));
    printJson(terminal, { hosts: shown });
    return;
  }
  for (const { name, host, rights } of trusted)
    terminal.err(`${name}: Authorized (${host.user}: ${rights.join(', ')})\n`);
}

/** Parses `NODE [addr=ADDR[:PORT]]…` and `NODE:PORT`; without `addr=`, the name is also the address. */
function readHosts(words: readonly string[]): Result<readonly NamedHost[], Problem> {
  const hosts: NamedHost[] = [];
  for (const word of words) {
    const [key = '', value] = word.split('=', 2);
    const last = hosts.at(-1);
    if (value === undefined) {
      const place = placeOf(key);
      if (place === null) return err(usage(`"${word}" is not a host: write a name or an address`));
      hosts.push({ name: place.address, ...place });
    } else if (key !== 'addr' || last === undefined) {
      return err(usage(`unexpected "${word}": write NODE addr=ADDRESS[:PORT]`));
    } else {
      const place = placeOf(value);
      if (place === null) return err(usage(`"${value}" is not an address`));
      hosts[hosts.length - 1] = { name: last.name, ...place };
    }
  }
  if (hosts.length === 0) return err(usage('missing host: geo host auth NODE...'));
  if (hosts.length > HOSTS_MAX) return err(usage(`at most ${String(HOSTS_MAX)} hosts at once`));
  return ok(hosts);
}

function placeOf(text: string): { readonly address: string; readonly port: number } | null {
  const place = readApiPlace(text);
  if (place !== null && place.address !== null) return { address: place.address, port: place.port };
  const [, name, port] = /^([A-Za-z0-9_.-]{1,253})(?::(\d{1,5}))?$/.exec(text) ?? [];
  if (name === undefined) return null;
  const number = port === undefined ? API_PORT : Number(port);
  return number >= 1 && number <= 65_535 ? { address: name, port: number } : null;
}

const usage = (message: string): Problem => problem('usage', message);

async function readTokens(
  file: string | undefined,
  question: string,
): Promise<Result<readonly TokenText[], Problem>> {
  let text: string;
  try {
    text = file === undefined ? await readSecrets(question) : await readFile(file, 'utf8');
  } catch (thrown) {
    return err(problem('token-file', `cannot read ${file ?? 'the token'}: ${errnoText(thrown)}`));
  }
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const tokens = lines.map(readToken);
  const wrong = tokens.indexOf(null);
  if (lines.length > 0 && wrong < 0) return ok(tokens.filter((token) => token !== null));
  // The line may be a secret, for example a password, so the message does not repeat it.
  const what =
    lines.length === 0 ? 'no token was given' : `line ${String(wrong + 1)} is not a token`;
  return err(
    problem(
      'token-form',
      `${what}: create one on the other host with "geo token create". Only pcsd takes a password; for pcsd, write NODE:${String(PCSD_PORT)}`,
    ),
  );
}

interface Asked {
  readonly tokens: readonly TokenText[];
  readonly user: string | null;
  readonly timeoutMs: number;
}

async function trust(
  { name, address, port }: NamedHost,
  { tokens, user, timeoutMs }: Asked,
): Promise<Result<Trusted, readonly Problem[]>> {
  const shown = await shownAmong(tokens, { address, port }, timeoutMs);
  if (!shown.ok) return err([shown.error]);
  const token = tokens.find(({ fingerprint }) => fingerprint === shown.value);
  if (token === undefined) {
    const message = `${name}: no token is for the certificate at ${withPort(address, port)} (${shown.value}), so nothing was sent. Create a token on ${name}: geo token create`;
    return err([problem('certificate-other', message)]);
  }
  const { fingerprint } = token;
  const host = { address, port, fingerprint, token: credentialText(token), user: '' };
  const question = { method: 'GET', path: '/caller', timeoutMs, answer: CallerDocument } as const;
  const caller = await askApi(peerOf(name, host), question);
  if (!caller.ok) return err(caller.error.problems);
  if (user !== null && caller.value.user !== user) {
    const message = `${name}: the token is for ${caller.value.user}, not for ${user}`;
    return err([problem('token-user', message)]);
  }
  return ok({ name, host: { ...host, user: caller.value.user }, rights: caller.value.rights });
}

/** The node of a Pacemaker site shows its own certificate unless it is asked for that of the site. */
async function shownAmong(
  tokens: readonly TokenText[],
  place: Pick<NamedHost, 'address' | 'port'>,
  timeoutMs: number,
): Promise<Result<string, Problem>> {
  const usual = await shownFingerprint(place, timeoutMs);
  const wanted = new Set(tokens.map(({ fingerprint }) => fingerprint));
  if (!usual.ok || wanted.has(usual.value)) return usual;
  for (const fingerprint of wanted) {
    const shown = await shownFingerprint({ ...place, fingerprint }, timeoutMs);
    if (shown.ok && shown.value === fingerprint) return shown;
  }
  return usual;
}
