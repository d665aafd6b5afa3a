/** Runs `geo booth setup`, which creates a booth.conf and a key. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  hasErrors,
  problem,
  unlessForced,
  type Problem,
  err,
  ok,
  type Result,
} from '../../../base/problem.ts';
import type { ConfigEdit } from '../../../ring/config/edit/check-edit.ts';
import { newRing, ringText, type NewRing } from '../../../ring/config/edit/new-ring.ts';
import type { NewTicket } from '../../../ring/config/edit/ticket.ts';
import {
  isThere,
  newKeyFile,
  writeBoothFiles,
  type BoothFile,
} from '../../../client/here/booth-files.ts';
import { readPairs, splitAt, wordsBehind } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { boothPlace, type BoothPlace } from '../../terminal/booth-place.ts';
import { CONFIG_MODE, configDiff } from './edit-config.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { newKey } from '../../booth/keygen-program.ts';
import { lockFolderOf } from '../../../host/lock-file.ts';
import { ringWords, showDiff, tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { defaultsPath } from '../../../client/here/config-file.ts';
import { lookUpNames } from '../../../client/here/host-names.ts';
import { hereOf } from '../../terminal/run-program.ts';

/**
 * Writes both files or neither.
 *
 * Differs from pcs: accepts two sites without an arbitrator, reports what booth would refuse, and keeps copies of replaced files.
 */
export async function boothSetup(call: Call, terminal: Terminal): Promise<ExitCode> {
  const keywords = ['sites', 'arbitrators', 'tickets'];
  const sections = splitAt(call.words, keywords);
  const twice = keywords.find(
    (keyword) => sections.parts.filter((part) => part.keyword === keyword).length > 1,
  );
  const sites = wordsBehind(sections, 'sites') ?? [];
  if (twice !== undefined) return misusedBecause(call, terminal, `"${twice}" is given twice`);
  if (sections.head.length > 0 || sites.length === 0) {
    return misusedBecause(call, terminal, 'missing sites: write "sites", then their addresses');
  }
  const tickets = ticketsIn(wordsBehind(sections, 'tickets') ?? []);
  if (!tickets.ok) return misused(call, terminal, tickets.error);
  const place = boothPlace(call);
  const arbitrators = wordsBehind(sections, 'arbitrators') ?? [];
  const members = { sites, arbitrators, tickets: tickets.value };
  if (!place.ok) {
    const edit = await judge(call, { ...members, authFile: 'booth.key', path: 'booth.conf' });
    return tellErrors(terminal, [place.error, ...problemsOf(edit)]);
  }
  const { configPath: path, authFile } = place.value;
  return setUp(call, terminal, { place: place.value, ring: { ...members, authFile, path } });
}

/** Options follow the name of their ticket. */
function ticketsIn(words: readonly string[]): Result<readonly NewTicket[], readonly Problem[]> {
  const [first = ''] = words;
  if (first.includes('=')) return err([problem('usage', `name a ticket before "${first}"`)]);
  const starts = words.flatMap((word, index) => (word.includes('=') ? [] : [index]));
  const read = starts.map((start, index) => readPairs(words.slice(start + 1, starts[index + 1])));
  const wrong = read.flatMap((one) => (one.ok ? [] : one.error));
  if (wrong.length > 0) return err(wrong);
  const options = read.flatMap((one) => (one.ok ? [one.value] : []));
  return ok(options.map((one, index) => ({ name: words[starts[index] ?? 0] ?? '', options: one })));
}

const judge = async ({ flags }: Call, ring: NewRing): Promise<ConfigEdit> =>
  newRing(ring, await lookUpNames(ringText(ring)), flags.has('--force'));

const DEFAULTS = `# Written by geo booth setup. To override a setting, put it in NAME.local.conf.
# A ticket moves to a ready site if its resources cannot be restarted. The other members follow this setting.
move-on-failure = on
`;

/** The setting is not in booth.conf, which booth and pcs must be able to read. */
const defaultsFile = ({ configPath }: BoothPlace): BoothFile => ({
  path: defaultsPath(configPath),
  bytes: Buffer.from(DEFAULTS),
  mode: CONFIG_MODE,
  owner: null,
});

interface Wanted {
  readonly place: BoothPlace;
  readonly ring: NewRing;
}

async function setUp(call: Call, terminal: Terminal, wanted: Wanted): Promise<ExitCode> {
  const isForced = call.flags.has('--force');
  const { place, ring } = wanted;
  const edit = await judge(call, ring);
  const missing = missingFolders(place);
  if (missing.length > 0) return tellErrors(terminal, [...problemsOf(edit), ...missing]);
  const lock = await lockFolderOf(place.configPath, {
    what: 'configuration',
    code: 'config-locked',
  });
  if (!lock.ok) return tellErrors(terminal, [...problemsOf(edit), lock.error]);
  try {
    const inTheWay = await filesInTheWay(place, isForced);
    tellErrors(terminal, [...problemsOf(edit), ...inTheWay]);
    if (!edit.ok || hasErrors(inTheWay)) return exitCode.failure;
    const { bytes } = edit.value;
    if (call.flags.has('--dry-run')) {
      tell(terminal, 'info', `a new key would be written to ${place.keyPath}`);
      showDiff(terminal, configDiff(place.configPath, new Uint8Array(), bytes));
      return exitCode.success;
    }
    const settings = place.isDetached ? [] : [defaultsFile(place)];
    const written = await writeBoothFiles([
      newKeyFile(place.keyPath, newKey()),
      configFile(place, bytes),
      ...settings,
    ]);
    if (!written.ok) return tellErrors(terminal, [written.error]);
    for (const name of [place.keyPath, place.configPath, ...settings.map(({ path }) => path)])
      terminal.account?.changes.push({ kind: 'file', name, state: 'written' });
    if (!place.isDetached) await tellNext(call, terminal);
    return exitCode.success;
  } finally {
    await lock.value.release();
  }
}

/** Prints the commands that invite all other members. */
async function tellNext({ flags }: Call, terminal: Terminal): Promise<void> {
  // Reads the new files.
  const ring = await hereOf(flags).here.ring();
  const members = ring.ok ? ring.value.config.members : [];
  const own = ring.ok && ring.value.nearest.ok ? ring.value.nearest.value : members[0];
  for (const role of ['site', 'arbitrator']) {
    const others = members
      .filter((member) => member !== own && member.role === role)
      .map(({ address }) => address.text);
    const line = `sudo geo booth invite${ringWords(flags)}${role === 'site' ? '' : ' --vote-only'} ${others.join(' ')}`;
    if (others.length > 0) tell(terminal, 'info', `next, on this host: ${line}`);
  }
}

const problemsOf = (edit: ConfigEdit): readonly Problem[] =>
  edit.ok ? edit.value.warnings : edit.error;

const configFile = ({ configPath }: BoothPlace, bytes: Uint8Array): BoothFile => ({
  path: configPath,
  bytes,
  mode: CONFIG_MODE,
  owner: null,
});

const missingFolders = ({ keyPath, configPath }: BoothPlace): readonly Problem[] =>
  [...new Set([keyPath, configPath].map((path) => dirname(path)))]
    .filter((folder) => !existsSync(folder))
    .map((folder) =>
      problem('booth-path-not-exists', `folder ${folder} does not exist: create it first`),
    );

/** Existing files that would be replaced: errors, or with `--force` warnings. */
async function filesInTheWay(place: BoothPlace, isForced: boolean): Promise<readonly Problem[]> {
  if (place.isDetached) return [];
  const found: Problem[] = [];
  for (const [path, what] of [
    [place.keyPath, 'key'],
    [place.configPath, 'configuration'],
  ] as const) {
    if (!(await isThere(path))) continue;
    const message = `${what} ${path} already exists${isForced ? `; a copy is kept as ${path}.old-N` : ''}`;
    found.push(unlessForced(problem('file-already-exists', message), isForced));
  }
  return found;
}
