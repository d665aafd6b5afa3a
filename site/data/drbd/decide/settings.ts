/** Checks the settings of a DRBD resource, and edits the file that defines it. */
import type { KeeperFacts } from './facts.ts';

/** What DRBD would use, or uses. An option occurs once for each volume. */
export type Settings = readonly (readonly [option: string, value: string])[];

export const HANDLER_NAME = 'drbd-fence-peer';

/** For drbdadm, `all` is every resource. */
export const NAME_FORM = /^(?!all$)[\w.+][\w.+-]*$/;

export const TWO_SITES = 'DRBD needs a ring with exactly two sites';

const NO_DATA = 'on-no-data-accessible';

/** From `drbdadm --dry-run up`, which has merged the section `common`. It prints no defaults. */
export function configuredSettings(commands: string): Settings {
  const found = [...commands.matchAll(/ --([\w-]+)(?:=(\S+))?/g)].map(
    ([, option = '', value = 'yes']) => [option, value] as const,
  );
  const defaults: Settings = [
    ['fencing', 'dont-care'],
    [NO_DATA, 'io-error'],
    ...(isNine(commands) ? [['auto-promote', 'yes'] as const] : []),
  ];
  return [...found, ...defaults.filter(([option]) => !found.some(([one]) => one === option))];
}

/** From `drbdsetup show --show-defaults`. */
export const runningSettings = (shown: string): Settings =>
  [...shown.matchAll(/^\s*([\w-]+)\s+([^\s;{]+);/gm)].map(([, option = '', value = '']) => [
    option,
    value,
  ]);

const peersIn = (commands: string): number => commands.match(/^\S+ new-peer /gm)?.length ?? 0;
export const isNine = (commands: string): boolean => peersIn(commands) > 0;

/** Why geobooth cannot keep this kind of DRBD safe; null: it can. */
export function unsupported(version: string, commands: string): string | null {
  const [major = 0, minor = 0, patch = 0] = version.split(/\D/).map(Number);
  if (major === 8 ? minor < 4 : major !== 9 || minor * 1000 + patch < 1007)
    return `it needs DRBD 8.4, or 9.1.7 or a later 9, and this host has ${version}`;
  if (peersIn(commands) > 1) return 'it has more than two hosts';
  return /^\S+ attach /m.test(commands) ? null : 'it has no disk at this host';
}

/** DRBD 9 before 9.2.21 and 9.3.5 can forget blocks that differ (docs/known-faults.md). */
export function skipsResyncs(version: string): boolean {
  const [major = 0, minor = 0, patch = 0] = version.split(/\D/).map(Number);
  return major === 9 && (minor < 2 || (minor === 2 && patch < 21) || (minor === 3 && patch < 5));
}

export interface Line {
  readonly section: string;
  readonly option: string;
  readonly value: string;
}

export interface Fault extends Line {
  readonly found: string;
  /** Setting it changes nothing else that a user has chosen, so `geo drbd protect` does that. */
  readonly isOwn: boolean;
}

/** The first value is the one to suggest. */
const SAFE: readonly (readonly [option: string, section: string, ...values: string[]])[] = [
  // Only C waits for the disk of the peer.
  ['protocol', 'net', 'C'],
  ['fencing', 'disk', 'resource-and-stonith'],
  ['allow-two-primaries', 'net', 'no'],
  ['on-congestion', 'net', 'block'],
  // After pass_on, DRBD keeps a failed disk, and never resynchronises it.
  ['on-io-error', 'disk', 'detach', 'call-local-io-error'],
  // If the disk fails while the link is dead, io-error acknowledges the writes that only this disk has.
  [NO_DATA, 'options', 'suspend-io'],
  // The other policies choose the victim of a split brain without knowing which side has acknowledged its writes.
  ['after-sb-0pri', 'net', 'disconnect', 'discard-zero-changes'],
  ['after-sb-1pri', 'net', 'disconnect', 'consensus'],
  ['after-sb-2pri', 'net', 'disconnect'],
  // With violently, a resync changes the data below a running service.
  ['rr-conflict', 'net', 'disconnect', 'retry-connect', 'call-pri-lost', 'auto-discard'],
  // The others are new in DRBD 9. Opening the device must not promote it, and two hosts lose their quorum with each other.
  ['auto-promote', 'options', 'no'],
  ['quorum', 'options', 'off'],
  // A forced demotion tells the service that its suspended writes have succeeded.
  ['on-suspended-primary-outdated', 'options', 'disconnect'],
];

export const faultsIn = (settings: Settings, hasNetFencing: boolean): readonly Fault[] =>
  SAFE.flatMap(([option, section, ...values]) => {
    const [, found] = settings.find(([one, is]) => one === option && !values.includes(is)) ?? [];
    if (found === undefined) return [];
    return {
      section: option === 'fencing' && hasNetFencing ? 'net' : section,
      option,
      value: values[0] ?? '',
      found,
      isOwn: ['fencing', 'auto-promote', NO_DATA].includes(option),
    };
  });

/** `fence` and `unfence`: the commands of the two handlers, which are empty if there is none. */
export function handlerFaults(
  { fence, unfence }: { readonly fence: string; readonly unfence: string },
  handler: string,
): readonly Fault[] {
  const fault = (option: string, value: string, found: string, isOwn: boolean): Fault => ({
    section: 'handlers',
    option,
    value,
    found: found || 'not set',
    isOwn,
  });
  return [
    ...(fence === handler ? [] : [fault('fence-peer', `"${handler}"`, fence, true)]),
    // The handler that the manual of 0.10.0 suggests could clear a mark just after the keeper has set it.
    ...(/ticket copy /.test(unfence) ? [fault('unfence-peer', '"true"', unfence, false)] : []),
  ];
}

export const lineText = ({ section, option, value }: Line): string =>
  `${section} { ${option} ${value}; }`;

export const faultText = (fault: Fault): string =>
  `${fault.option} is ${fault.found}, and must be: ${lineText(fault)}`;

/** Releases before 0.14.0 did not add `NO_DATA`, and an upgrade must not end their failover. */
export function faultTexts(
  faults: readonly Fault[],
): Pick<KeeperFacts, 'misconfiguration' | 'weakSetting'> {
  const first = (isWeak: boolean): string | null =>
    faults.filter(({ option }) => (option === NO_DATA) === isWeak).map(faultText)[0] ?? null;
  return { misconfiguration: first(false), weakSetting: first(true) };
}

const MARK = ' # added by geobooth';

interface Block {
  readonly begin: number;
  readonly end: number;
  /** Where the body of each of its own sections begins. */
  readonly sections: ReadonlyMap<string, number>;
  readonly words: ReadonlySet<string>;
}

/** null: the text does not define the resource. */
function blockOf(text: string, resource: string): Block | null {
  const [sections, words] = [new Map<string, number>(), new Set<string>()];
  let [depth, begin, head] = [0, -1, ''];
  for (const { 0: token, index } of text.matchAll(/#.*|"(?:\\.|[^"\\])*"|[{};]|[^\s{};#"]+/g)) {
    if (token.startsWith('#')) continue;
    if (token === '{' && depth === 0 && head === ` resource ${resource}`) begin = index + 1;
    if (token === '{' && depth === 1 && begin >= 0) sections.set(head.trim(), index + 1);
    depth += Number(token === '{') - Number(token === '}');
    if (begin >= 0 && depth === 0) return { begin, end: index, sections, words };
    if (begin >= 0) words.add(token);
    head = '{};'.includes(token) ? '' : `${head} ${token.replaceAll('"', '')}`;
  }
  return null;
}

/** null: the resource has that option already, so only its owner can change it. */
export function withLine(text: string, resource: string, line: Line): string | null {
  const block = blockOf(text, resource);
  if (block === null || block.words.has(line.option)) return null;
  // DRBD accepts each section only once.
  const inside = block.sections.get(line.section);
  const added = inside === undefined ? lineText(line) : `  ${line.option} ${line.value};`;
  const [before, after] = [text.slice(0, inside ?? block.begin), text.slice(inside ?? block.begin)];
  // A section that geobooth has added stays on one line, because a release removes whole lines.
  if (inside !== undefined && /^.*/.exec(after)?.[0].endsWith(MARK) === true)
    return `${before} ${line.option} ${line.value};${after}`;
  const end = text.includes('\r\n') ? '\r\n' : '\n';
  return `${before}${end}  ${added}${MARK}${after.startsWith(end) ? '' : end}${after}`;
}

export function withoutOwnLines(text: string, resource: string): string {
  const { begin = 0, end = 0 } = blockOf(text, resource) ?? {};
  const own = new RegExp(`\\r?\\n.*${MARK}`, 'g');
  return text.slice(0, begin) + text.slice(begin, end).replace(own, '') + text.slice(end);
}

export const namesHandler = (text: string, resource: string): boolean =>
  [...(blockOf(text, resource)?.words ?? [])].some((word) => word.includes(HANDLER_NAME));
