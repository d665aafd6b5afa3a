/**
 * Creates a booth.conf and a key: both files or neither.
 *
 * Differs from pcs: accepts two sites without an arbitrator, reports what booth would refuse, and keeps copies of replaced files.
 */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileBytes, fileText } from '../../base/file-text.ts';
import { hasErrors, problem, unlessForced, type Problem } from '../../base/problem.ts';
import {
  isThere,
  newKeyFile,
  writeBoothFiles,
  type BoothFile,
} from '../../client/here/booth-files.ts';
import { defaultsPath } from '../../client/here/config-file.ts';
import { lookUpNames } from '../../client/here/host-names.ts';
import { lockFolderOf } from '../../host/lock-file.ts';
import { newKey } from '../../host/new-key.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import { newRing, ringText, type NewRing } from '../../ring/config/edit/new-ring.ts';
import type { OperationContext } from '../context.ts';

export interface WantedSetup extends Pick<NewRing, 'sites' | 'arbitrators'> {
  readonly tickets?: NewRing['tickets'];
  /** Lines for the end of booth.conf. They are not checked. */
  readonly moreText?: string;
  /** Files that no ring uses yet, so they may be overwritten. The default is the files of this host. */
  readonly detached?: { readonly configPath: string; readonly keyPath: string };
}

export interface SetupOutcome {
  readonly problems: readonly Problem[];
  /** The new booth.conf; null: there is an error. */
  readonly bytes: Uint8Array | null;
}

/** The same as with booth and pcs; booth.conf has no secrets. */
export const CONFIG_MODE = 0o644;

/** This setting is not in booth.conf, which booth and pcs must be able to read. */
const DEFAULTS = `# Written by geo booth setup. To override a setting, put it in NAME.local.conf.
# A ticket moves to a ready site if its resources cannot be restarted. The other members follow this setting.
move-on-failure = on
`;

const configFile = (path: string, text: string): BoothFile => ({
  path,
  bytes: fileBytes(text),
  mode: CONFIG_MODE,
  owner: null,
});

export async function setUpRing(
  context: OperationContext,
  { detached, tickets = [], moreText = '', ...members }: WantedSetup,
  { isForced, isDryRun }: { readonly isForced: boolean; readonly isDryRun: boolean },
): Promise<SetupOutcome> {
  const { configPath: path, keyPath } = detached ?? usualPaths(context.here().configPath);
  const ring = { ...members, tickets, authFile: keyPath, path };
  const edit = newRing(ring, await lookUpNames(ringText(ring)), isForced);
  const findings = edit.ok ? edit.value.warnings : edit.error;
  const refuse = (more: readonly Problem[]): SetupOutcome => ({
    problems: [...findings, ...more],
    bytes: null,
  });
  const missing = [...new Set([dirname(keyPath), dirname(path)])].filter((one) => !existsSync(one));
  if (missing.length > 0) return refuse(missing.map(missingFolder));
  const lock = await lockFolderOf(path, { what: 'configuration', code: 'config-locked' });
  if (!lock.ok) return refuse([lock.error]);
  try {
    const inTheWay = detached ? [] : await filesInTheWay(keyPath, path, isForced);
    if (!edit.ok || hasErrors(inTheWay)) return refuse(inTheWay);
    const config = configFile(path, fileText(edit.value.bytes) + moreText);
    const defaults = detached ? [] : [configFile(defaultsPath(path), DEFAULTS)];
    const files = isDryRun ? [] : [newKeyFile(keyPath, newKey()), config, ...defaults];
    const written = await writeBoothFiles(files);
    if (!written.ok) return refuse([...inTheWay, written.error]);
    for (const file of files)
      context.noteChange?.({ kind: 'file', name: file.path, state: 'written' });
    return { problems: [...findings, ...inTheWay], bytes: config.bytes };
  } finally {
    await lock.value.release();
  }
}

const usualPaths = (configPath: string): NonNullable<WantedSetup['detached']> => ({
  configPath,
  keyPath: resolve(dirname(configPath), `${configNameOf(configPath)}.key`),
});

const missingFolder = (folder: string): Problem =>
  problem('booth-path-not-exists', `folder ${folder} does not exist: create it first`);

async function filesInTheWay(
  key: string,
  configuration: string,
  isForced: boolean,
): Promise<readonly Problem[]> {
  const found: Problem[] = [];
  for (const [what, path] of Object.entries({ key, configuration })) {
    if (!(await isThere(path))) continue;
    const message = `${what} ${path} already exists${isForced ? `; a copy is kept as ${path}.old-N` : ''}`;
    found.push(unlessForced(problem('file-already-exists', message), isForced));
  }
  return found;
}
