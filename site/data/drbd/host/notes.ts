/** The small files through which the agent, the handler, the keeper and the commands talk. `site/agents/drbd` uses the same names. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { makeFolder, syncDirectory, writeFileAtomic } from '../../../../core/host/atomic-file.ts';
import { statePath } from '../../../../core/host/state-files.ts';

/** The kernel starts a handler without any of the cluster's variables, so the place is fixed. */
export const NOTES = '/run/geobooth-drbd';

type Note =
  | 'setup'
  | 'phase'
  | 'state'
  | 'stops'
  | 'intact'
  | 'confirmed'
  | 'deleted'
  | 'adjusted'
  | 'replace'
  | 'released'
  | `fence.${string}`;

const pathOf = (resource: string, note: Note): string => join(NOTES, `${resource}@${note}`);

export const sinceBootMs = (): number => Math.round(uptime() * 1000);

export function readNote(resource: string, note: Note): string | null {
  try {
    return readFileSync(pathOf(resource, note), 'utf8').trimEnd();
  } catch {
    return null;
  }
}

/** null removes the note. */
export function writeNote(resource: string, note: Note, text: string | null): void {
  const path = pathOf(resource, note);
  if (text === null) return rmSync(path, { force: true });
  mkdirSync(NOTES, { recursive: true, mode: 0o700 });
  const temporary = join(NOTES, `.${String(process.pid)}`);
  writeFileSync(temporary, `${text}\n`);
  renameSync(temporary, path);
}

const namesOfNotes = (): readonly string[] => (existsSync(NOTES) ? readdirSync(NOTES) : []);

/** Each handler creates an empty note with its process id, and waits until it has a text. */
export const waitingHandlers = (resource: string): readonly Note[] =>
  namesOfNotes().flatMap((name) => {
    const [, owner, pid = ''] = /^(.*)@fence\.(\d+)$/.exec(name) ?? [];
    const note = `fence.${pid}` as const;
    if (owner !== resource) return [];
    if (!existsSync(`/proc/${pid}`)) writeNote(resource, note, null);
    return readNote(resource, note) === '' ? [note] : [];
  });

/** What the agent has been started with. */
export interface Setup {
  readonly resource: string;
  readonly ticket: string;
  readonly id: string;
  readonly ring: string;
  readonly stateDir: string | null;
}

/** null: the agent does not run for that resource. */
export function setupOf(resource: string): Setup | null {
  const [, ticket, id = '', ring = '', stateDir] = readNote(resource, 'setup')?.split('\n') ?? [];
  return ticket === undefined ? null : { resource, ticket, id, ring, stateDir: stateDir || null };
}

export const allSetups = (): readonly Setup[] =>
  namesOfNotes().flatMap((name) => (name.endsWith('@setup') && setupOf(name.slice(0, -6))) || []);

const provenFile = (stateDir: string, resource: string): string =>
  statePath(stateDir, 'drbd/*.proven', resource);

export const isProven = (stateDir: string, resource: string): boolean =>
  existsSync(provenFile(stateDir, resource));

export async function storeProven(stateDir: string, resource: string, is: boolean): Promise<void> {
  const path = provenFile(stateDir, resource);
  await makeFolder(dirname(path), 0o700);
  if (is) return writeFileAtomic(path, '', 0o600);
  rmSync(path, { force: true });
  await syncDirectory(dirname(path));
}
