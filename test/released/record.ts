/** Writes the folder of a release: what it offers, as data, and what its daemons store. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runOnAppliedRing, storeAppliedRing } from './applied-ring.ts';
import { commandsOf, printCommands } from './commands.ts';
import { composeLines } from './compose-lines.ts';
import { keysOf, readConfigurations } from './configuration.ts';
import { recordDatabaseRing } from './database-ring.ts';
import { factsOf } from './facts.ts';
import { makeState } from './make-state.ts';
import { observe, questions, type Observed } from './observe.ts';
import { changeKey, placeRing, startAll } from './opened-ring.ts';
import { runLinesInTwo, type Line } from './run-lines.ts';
import { linesIn, makeCib, makeSandbox, removeSandbox } from './sandbox.ts';
import { printRoutes } from './schema.ts';
import { commonShape } from './shape.ts';
import { printTranscript, type Entry } from './transcript.ts';

const here = import.meta.dirname;

const parts: Readonly<Record<string, (dist: string, folder: string) => Promise<void>>> = {
  lines: recordLines,
  configurations: recordConfigurations,
  state: (dist, folder) => makeState(dist, join(folder, 'state')),
  ring: recordRing,
  database: (_, folder) => recordDatabaseRing(join(folder, 'database')),
  'ring-file': (_, folder) => recordRingFile(folder),
};

/** `DIST RELEASE [PART...]`: the folder of built programs, the name that the release gets here, and by default all parts. */
export async function record([dist = '', release = '', ...only]: readonly string[]): Promise<void> {
  if (release === '' || only.some((name) => !(name in parts)))
    throw new Error(
      `usage: node test/released/record.mjs DIST RELEASE [${Object.keys(parts).join('|')}]...`,
    );
  const folder = join(here, release);
  mkdirSync(folder, { recursive: true });
  for (const [name, recordPart] of Object.entries(parts))
    if (only.length === 0 || only.includes(name)) await recordPart(resolve(dist), folder);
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
  const read = Object.fromEntries(await readConfigurations(dist, target));
  writeFileSync(join(target, 'read.json'), `${JSON.stringify(read, null, 1)}\n`);
  writeFileSync(join(folder, 'keys.txt'), `${keys.join('\n')}\n`);
}

/** Twice: what is another one the next time is nothing to rely on. */
async function recordRing(dist: string, folder: string): Promise<void> {
  const look = async (): Promise<Observed> => {
    const ring = await placeRing(dist, join(folder, 'state'), 'same');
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
  const transcript = printTranscript(await runOnAppliedRing(target, lines));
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

async function recordLines(dist: string, folder: string): Promise<void> {
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const cib = await makeCib(dist);
  const sandbox = makeSandbox(cib);
  const ask = (lines: readonly Line[]) => runLinesInTwo({ dist, lines, sandbox });
  try {
    const rows = await commandsOf(ask);
    const composed = await composeLines(linesIn(join(here, 'words.txt')), rows, ask);
    const whole = linesIn(join(here, 'lines.txt')).map((line) => line.split(' '));
    const lines = [...composed.lines, ...whole];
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
