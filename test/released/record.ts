/** Records a release: what it offers, as data, and what its daemons store. */
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { noHurry, runOrThrow } from '../support/run-command.ts';
import { runOnAppliedRing, storeAppliedRing } from './applied-ring.ts';
import { commandsOf, printCommands, type CommandRow } from './commands.ts';
import { composeLines } from './compose-lines.ts';
import { keysOf, readConfigurations } from './configuration.ts';
import { recordDatabaseRing } from './database-ring.ts';
import { factsOf } from './facts.ts';
import { readFiles, writeFiles } from './host-files.ts';
import { makeState } from './make-state.ts';
import { observe, questions, type Observed } from './observe.ts';
import { changeKey, placeRing, startAll } from './opened-ring.ts';
import {
  LAST_RELEASE,
  RELEASE_TABLE,
  commits,
  entriesOf,
  readOf,
  recordingOf,
  releases,
} from './releases.ts';
import { runLinesInTwo, type Line } from './run-lines.ts';
import { linesIn, makeCib, makeSandbox, removeSandbox } from './sandbox.ts';
import { printRoutes } from './schema.ts';
import { commonShape } from './shape.ts';
import { storeRelease } from './store-release.ts';
import { printTranscript, type Entry } from './transcript.ts';

const here = import.meta.dirname;

/** Writes whole files into `folder`. `before` is the release before this one. */
type RecordPart = (dist: string, folder: string, before: string) => Promise<void>;

const parts: Readonly<Record<string, RecordPart>> = {
  lines: recordLines,
  configurations: recordConfigurations,
  state: (dist, folder) => makeState(dist, join(folder, 'state')),
  ring: recordRing,
  database: (_, folder) => recordDatabaseRing(join(folder, 'database')),
  'ring-file': (_, folder) => recordRingFile(folder),
};

/** `DIST [PART...]`: the folder of the built programs, and the parts of the last release to record again. */
export async function record([dist = '', ...only]: readonly string[]): Promise<void> {
  if (dist === '' || only.some((name) => !(name in parts)))
    throw new Error(
      `usage: node test/released/record.mjs DIST [${Object.keys(parts).join('|')}]...`,
    );
  const { release, commit } = await identify(dist);
  const isNew = !commits.has(release);
  if (isNew && only.length > 0)
    throw new Error(`${release} is not recorded yet; name no part, so that all are recorded`);
  if (!isNew && (release !== LAST_RELEASE || commit !== commits.get(release)))
    throw new Error(
      `${release} is already recorded; only the last release can be recorded again, and only from its commit in releases.txt`,
    );
  const earlier = releases.filter((other) => other !== release);
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-released-'));
  try {
    if (only.length > 0) writeFiles(folder, recordingOf(release));
    for (const [name, recordPart] of Object.entries(parts))
      if (only.length === 0 || only.includes(name))
        await recordPart(resolve(dist), folder, earlier.at(-1) ?? '');
    for (const note of storeRelease(release, readFiles(folder), earlier)) console.error(note);
    if (isNew) appendFileSync(RELEASE_TABLE, `${release} ${commit}\n`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function identify(dist: string): Promise<{ release: string; commit: string }> {
  const said = (await runOrThrow(resolve(dist, 'geo'), ['--version'], noHurry)).stdout.trim();
  const [, release, commit] = /^geo (\S+) .* commit ([\da-f]+)$/.exec(said) ?? [];
  if (release === undefined || commit === undefined)
    throw new Error(`${dist} has "${said}"; build the release from a commit without changes`);
  return { release, commit };
}

/** Every key that the manual page of the release has must be in the files here. */
async function recordConfigurations(dist: string, folder: string): Promise<void> {
  const target = join(folder, 'configurations');
  cpSync(join(here, 'configurations'), target, { recursive: true });
  const keys = keysOf(readFileSync(join(dist, 'man', 'man5', 'booth.conf.5'), 'utf8'));
  if (keys.length === 0)
    throw new Error('no keys found in booth.conf.5; adapt keysOf to its layout');
  const files = ['every.conf', 'every.local.conf'].map((name) =>
    readFileSync(join(target, name), 'utf8'),
  );
  const missing = keys
    .map((line) => line.split('\t')[0] ?? '')
    .filter(
      (key) => !files.some((text) => new RegExp(`^ *(?:#geobooth: )?${key} = `, 'm').test(text)),
    );
  if (missing.length > 0) throw new Error(`configurations/every.conf lacks ${missing.join(', ')}`);
  const read = Object.fromEntries(await readConfigurations(dist, readFiles(target)));
  writeFileSync(join(target, 'read.json'), `${JSON.stringify(read, null, 1)}\n`);
  writeFileSync(join(folder, 'keys.txt'), `${keys.join('\n')}\n`);
}

/** Twice: what is another one the next time is nothing to rely on. */
async function recordRing(dist: string, folder: string): Promise<void> {
  const look = async (): Promise<Observed> => {
    const ring = await placeRing(dist, readFiles(join(folder, 'state')), 'same');
    try {
      changeKey(ring);
      await startAll(ring);
      const [lines, requests] = [questions('ring-lines.txt'), questions('requests.txt')];
      return await observe(ring, dist, { lines, requests });
    } finally {
      ring.remove();
    }
  };
  const [once, again] = [await look(), await look()];
  const entries = once.entries.map((entry, index) =>
    commonOf(entry, again.entries[index] ?? entry),
  );
  const transcript = printTranscript(entries);
  writeFileSync(join(folder, 'ring.txt'), transcript.lines);
  writeFileSync(join(folder, 'ring-documents.txt'), transcript.documents);
  writeFileSync(join(folder, 'routes.txt'), printRoutes(once.routes));
}

async function recordRingFile(folder: string): Promise<void> {
  const target = join(folder, 'applied');
  cpSync(join(here, 'ring-files'), join(target, 'files'), { recursive: true });
  await storeAppliedRing(target);
  const lines = linesIn(join(here, 'ring-file-lines.txt'));
  const transcript = printTranscript(await runOnAppliedRing(readFiles(target), lines));
  writeFileSync(join(folder, 'ring-file.txt'), transcript.lines);
  writeFileSync(join(folder, 'ring-file-documents.txt'), transcript.documents);
}

function commonOf(one: Entry, other: Entry): Entry {
  if (one.exit !== other.exit)
    throw new Error(`${one.line.join(' ')}: ${one.exit}, then ${other.exit}`);
  const told = one.told.filter((fact) => other.told.includes(fact));
  const document =
    one.document === null || other.document === null
      ? null
      : commonShape(one.document, other.document);
  return { ...one, told, document };
}

async function recordLines(dist: string, folder: string, before: string): Promise<void> {
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const cib = await makeCib(dist);
  const sandbox = makeSandbox(cib);
  // On a busy machine, `geo simulate ring` takes minutes.
  const ask = (lines: readonly Line[]) =>
    runLinesInTwo({ dist, lines, sandbox, timeoutMs: 900_000 });
  try {
    const rows = await commandsOf(ask);
    const formerRows = `\n${readOf(before, 'commands.txt')}`;
    const isChanged = (row: CommandRow): boolean =>
      !formerRows.includes(`\n${printCommands([row])}`);
    const composed = await composeLines(linesIn(join(here, 'words.txt')), rows, isChanged, ask);
    const whole = linesIn(join(here, 'lines.txt')).map((line) => line.split(' '));
    // The earlier lines keep their order, so that the differences stay short.
    const former = entriesOf(before, 'lines').map(({ line }) => line);
    const known = new Set(former.map((line) => line.join(' ')));
    const added = [...composed.lines, ...whole].filter((line) => !known.has(line.join(' ')));
    const lines = [...former, ...added];
    const answers = await ask(lines);
    const entries = answers.map((answer, index) => ({
      line: lines[index] ?? [],
      ...factsOf(answer),
    }));
    const transcript = printTranscript(entries);
    write('cib.xml', cib);
    write('commands.txt', printCommands(rows));
    write('lines.txt', transcript.lines);
    write('documents.txt', transcript.documents);
    for (const line of composed.untried) console.error(`no line shows that this is taken: ${line}`);
  } finally {
    removeSandbox(sandbox);
  }
}
