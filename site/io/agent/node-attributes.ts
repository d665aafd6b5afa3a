/**
 * Collects the node attributes that agents set with `crm_attribute` and similar tools, mostly promotion scores. An
 * embedded site has no Pacemaker, so agents find geobooth's own programs under these names (site/agent-tools). These
 * keep the values in a folder, and record the changes for the operation that made them.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  OCF,
  type AgentOperation,
  type NodeAttribute,
  type OperationOutcome,
} from '../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';
import { statePath } from '../../../core/host/state-files.ts';
import { RUNTIME_MODE, runtimeFolderOf } from './runtime-folder.ts';

export interface AttributeStore {
  /** Prepares one operation: run it with the returned operation and folders. */
  listen(operation: AgentOperation): {
    readonly operation: AgentOperation;
    readonly folders: AgentFolders;
    /** The changes, in order; call it once, after the operation has ended. */
    readonly take: (outcome: Ending) => readonly NodeAttribute[];
  };
  /** Removes the folder, except for the promotion scores. */
  close(): void;
}

type Ending = Pick<OperationOutcome, 'status' | 'returnCode'>;

const SCORE = 'master-';
const RUNNING: readonly number[] = [OCF.success, OCF.promoted, OCF.degraded, OCF.degradedPromoted];

/** Limit of changes by one operation; more would be a fault of the agent. */
const CHANGES_MAX = 200;
const VALUE_CHARACTERS_MAX = 1024;

/**
 * The folder is not in the state directory, so that agents do not hang if that disk does. It is created when the
 * first agent runs. If that fails, attributes are ignored. Probes set the attributes again, but many agents set their
 * promotion score only at a start or a change of role. So a resource that is found running keeps its score.
 */
export function openAttributeStore(stateDir: string, folders: AgentFolders): AttributeStore {
  const folder = runtimeFolderOf(stateDir, folders.runtime);
  const values = join(folder, 'attributes');
  const notes = join(folder, 'notes');
  const kept = statePath(stateDir, 'attributes/');
  const tools = join(folders.shipped, '..', 'agent-tools');
  const front = { ...folders, path: `${tools}:${folders.path}` };
  let isHearing: boolean | null = null;
  /** Removes all but the scores, and the whole folder if there are none. */
  const clear = (): boolean => {
    const names = namesIn(values);
    const others = names.filter((name) => !name.startsWith(SCORE));
    if (others.length === names.length) return isFresh(folder);
    return isFresh(notes) && others.every((name) => isFresh(join(values, name)));
  };
  const open = (): boolean =>
    isMade(folders.runtime, RUNTIME_MODE) && clear() && isMade(values) && isMade(notes);
  let lastNumber = 0;
  return {
    listen: (operation) => {
      if (operation.agent.class !== 'ocf') return { operation, folders, take: () => [] };
      isHearing ??= open();
      if (!isHearing) return { operation, folders, take: () => [] };
      lastNumber += 1;
      const file = join(notes, String(lastNumber));
      const environment = {
        ...operation.environment,
        HA_SBIN_DIR: tools,
        GEOBOOTH_ATTRIBUTES: values,
        GEOBOOTH_ATTRIBUTE_CHANGES: file,
        GEOBOOTH_KEPT_ATTRIBUTES: kept,
        GEOBOOTH_STATE_DIR: stateDir,
      };
      // The cluster has forgotten all attributes at its start, and no probe sets a permanent one again.
      const permanent = lastNumber === 1 ? attributesIn(join(kept, 'nodes')) : [];
      const changes = (outcome: Ending): readonly NodeAttribute[] => {
        const said = take(file);
        return [...permanent, ...earlierScore(values, operation, outcome, said), ...said];
      };
      return { operation: { ...operation, environment }, folders: front, take: changes };
    },
    close: () => {
      if (isHearing === true) clear();
    },
  };
}

/** The score from before a probe that has set none. It is deleted if the resource does not run. */
function earlierScore(
  values: string,
  { resource, action, intervalMs }: AgentOperation,
  { status, returnCode }: Ending,
  said: readonly NodeAttribute[],
): readonly NodeAttribute[] {
  const name = SCORE + resource;
  if (action !== 'monitor' || intervalMs > 0 || status !== 'done') return [];
  if (said.some((one) => one.name === name)) return [];
  const score = attributesIn(values, name);
  if (score.length === 0 || RUNNING.includes(returnCode)) return score;
  isFresh(join(values, name));
  return [{ name, value: null }];
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function isMade(folder: string, mode = 0o700): boolean {
  try {
    mkdirSync(folder, { recursive: true, mode });
    return true;
  } catch {
    return false;
  }
}

function isFresh(folder: string): boolean {
  try {
    rmSync(folder, { recursive: true, force: true });
    return true;
  } catch {
    return false;
  }
}

function attributesIn(folder: string, only?: string): readonly NodeAttribute[] {
  try {
    const names =
      only === undefined ? readdirSync(folder).filter((name) => !name.startsWith('.')) : [only];
    return names
      .slice(0, CHANGES_MAX)
      .map((name) => changeOf(`${name}=${readFileSync(join(folder, name), 'utf8')}`));
  } catch {
    // No agent has set such an attribute.
    return [];
  }
}

function take(file: string): readonly NodeAttribute[] {
  try {
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, CHANGES_MAX);
    rmSync(file, { force: true });
    return lines.filter((line) => line !== '').map(changeOf);
  } catch {
    // The agent has set no attribute.
    return [];
  }
}

/** `NAME=VALUE`, or the name alone where it was removed. */
function changeOf(line: string): NodeAttribute {
  const at = line.indexOf('=');
  if (at < 0) return { name: line, value: null };
  return { name: line.slice(0, at), value: line.slice(at + 1, at + 1 + VALUE_CHARACTERS_MAX) };
}
