/** Folders in memory, and their way from and to a disk. */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The content of each file by its relative path. It is read as Latin-1, which keeps every byte of a key. */
export type Files = ReadonlyMap<string, string>;

export const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (name) => statSync(join(folder, name), { throwIfNoEntry: false })?.isFile() === true,
  );

export const readFiles = (folder: string): Files =>
  new Map(
    filesIn(folder)
      .toSorted()
      .map((name) => [name, readFileSync(join(folder, name), 'latin1')]),
  );

export function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(path, text, { mode: 0o600, encoding: 'latin1' });
}

export function writeFiles(folder: string, files: Files): void {
  for (const [name, text] of files) write(join(folder, name), text);
}

export const subfolder = (files: Files, folder: string): Files =>
  new Map(
    [...files]
      .filter(([name]) => name.startsWith(`${folder}/`))
      .map(([name, text]) => [name.slice(folder.length + 1), text]),
  );

/** The content of a file as UTF-8. */
export function textOf(files: Files, name: string): string {
  const bytes = files.get(name);
  if (bytes === undefined) throw new Error(`there is no recorded file ${name}`);
  return Buffer.from(bytes, 'latin1').toString('utf8');
}
