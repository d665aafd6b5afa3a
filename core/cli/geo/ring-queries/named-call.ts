/** Lets commands take members by their names, and show them by their names. */
import { parseAddress } from '../../../base/address.ts';
import { locationNamed, locationsOf } from '../../../ring/config/locations.ts';
import { addressNamed, withNames, type MemberNames } from '../../../ring/view/member-names.ts';
import type { Call } from '../../terminal/command.ts';
import type { FlagName } from '../../terminal/options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { nameHint } from '../../../base/spelling.ts';
import { problem, type Problem } from '../../../base/problem.ts';

const memberFlags: readonly FlagName[] = ['--to', '-s', '--site'];

/** The names that the daemon of this site has learned; none without one, or for a user who may not read them. */
export async function knownNames({ here }: Pick<Call, 'here'>): Promise<MemberNames> {
  if ((await here.activeNode())?.ok === true) return remoteNames({ here, flags: new Map() });
  const { readRemembered } = await import('../../../client/here/remembered-file.ts');
  const { namesIn } = await import('../../../ring/view/remembered-members.ts');
  return namesIn(readRemembered(here.stateDir));
}

const mayBeName = (word: string | undefined): word is string =>
  word !== undefined && word !== 'other' && parseAddress(word) === null;

/** Replaces names by addresses. Any other word stays, because it may be a host name in DNS. */
export async function withAddresses(typed: Call): Promise<Call> {
  const { memberAt = -1, hostAt = -1 } = typed.command;
  const call = await withHost(typed, hostAt);
  const { words, flags } = call;
  if (![words[memberAt], ...memberFlags.map((flag) => flags.get(flag))].some(mayBeName))
    return call;
  const names = flags.has('--node') ? await remoteNames(call) : await knownNames(call);
  const written = await hostsInFile(call);
  const addressOf = (word: string): string =>
    written.includes(word.toLowerCase()) ? word : (addressNamed(names, word) ?? word);
  return {
    ...call,
    words: words.map((word, index) => (index === memberAt ? addressOf(word) : word)),
    flags: new Map(
      [...flags].map(([flag, word]) => [flag, memberFlags.includes(flag) ? addressOf(word) : word]),
    ),
  };
}

/**
 * The error for a word of the call that is almost the name of a member, and that DNS does not know either, or for a
 * name in the wrong place; null: it has none. The call has been through `withAddresses`.
 */
export async function mistypedMember(call: Call): Promise<Problem | null> {
  const { words, flags, command } = call;
  const typed = [
    words[command.memberAt ?? -1],
    ...memberFlags.map((flag) => flags.get(flag)),
  ].filter(mayBeName);
  const members = typed.length === 0 ? [] : await locatedMembers(call);
  const locations = typed.filter((one) => locationNamed(members, one) !== undefined);
  const wrong = locations.find(
    (one) => command.takesLocation !== true && one !== flags.get('--to'),
  );
  if (wrong !== undefined)
    return problem(
      'member-unknown',
      `"${wrong}" is a location, but this command needs one of its members; "geo status" lists them`,
    );
  const { misplacedName } = await import('./misplaced-name.ts');
  const mistake = (await mistypedHost(call)) ?? (await misplacedName(call, () => knownNames(call)));
  if (mistake !== null) return mistake;
  const unresolved = typed.filter((one) => !locations.includes(one));
  if (unresolved.length === 0) return null;
  const names = Object.values(
    flags.has('--node') ? await remoteNames(call) : await knownNames(call),
  ).concat(locationsOf(members));
  const written = await hostsInFile(call);
  const word = unresolved.find(
    (one) => !written.includes(one.toLowerCase()) && nameHint(one, names) !== '',
  );
  if (word === undefined) return null;
  const { resolveHostName } = await import('../../../client/here/host-names.ts');
  return (await resolveHostName(word)) === null
    ? problem('member-unknown', `"${word}" is not a member${nameHint(word, names)}`)
    : null;
}

export async function locatedMembers(
  call: Call,
): Promise<readonly { readonly location?: string }[]> {
  if (!call.flags.has('--node')) return (await call.here.file()).config?.members ?? [];
  const ready = await (await import('./ring-from-http.ts')).ringReadiness(call);
  return (ready.ok ? ready.value.map?.members : null) ?? [];
}

async function mistypedHost(call: Call): Promise<Problem | null> {
  const { words, flags, command } = call;
  const word = flags.get('--node') ?? words[command.hostAt ?? -1];
  if (!mayBeName(word)) return null;
  const hint = nameHint(word, Object.values(await knownNames(call)));
  if (hint === '') return null;
  const { remotePeer } = await import('../../../client/find-peer.ts');
  const peer = await remotePeer(word, flags.get('--known-hosts'));
  return peer.ok ? null : { ...peer.error, message: `${peer.error.message}${hint}` };
}

/** A host name in booth.conf means the member that DNS says, whichever member reports that name. */
async function hostsInFile({ here }: Call): Promise<readonly string[]> {
  const { bytes } = await here.file();
  const { readLines } = await import('../../../ring/config/edit/text.ts');
  const lines = readLines(bytes ?? new Uint8Array(), here.configPath);
  return (lines.ok ? lines.value : []).flatMap(({ statement }) =>
    statement?.key === 'site' || statement?.key === 'arbitrator'
      ? statement.value.toLowerCase()
      : [],
  );
}

/** A host that was trusted under a name keeps that name. */
async function withHost(call: Call, hostAt: number): Promise<Call> {
  const { words, flags } = call;
  const node = flags.get('--node');
  const word = node ?? words[hostAt];
  const address = mayBeName(word) ? addressNamed(await knownNames(call), word) : null;
  if (word === undefined || address === null) return call;
  const { remotePeer } = await import('../../../client/find-peer.ts');
  if ((await remotePeer(word, flags.get('--known-hosts'))).ok) return call;
  return node === undefined
    ? { ...call, words: words.with(hostAt, address) }
    : { ...call, flags: new Map(flags).set('--node', address) };
}

async function remoteNames(call: Pick<Call, 'here' | 'flags'>): Promise<MemberNames> {
  const ready = await (await import('./ring-from-http.ts')).ringReadiness(call);
  return (ready.ok ? ready.value.memberNames : null) ?? {};
}

/** A terminal that shows names in place of addresses; JSON keeps the addresses. */
export async function namingTerminal(call: Call, terminal: Terminal): Promise<Terminal> {
  if (call.format !== 'text') return terminal;
  const names = await knownNames(call);
  const { draw } = terminal;
  return {
    ...terminal,
    out: (text) => terminal.out(withNames(names, text)),
    err: (text) => terminal.err(withNames(names, text)),
    ...(draw === undefined ? {} : { draw: (text, to) => draw(withNames(names, text), to) }),
  };
}
