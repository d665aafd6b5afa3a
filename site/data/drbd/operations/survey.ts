/** Reads a DRBD resource of this host, and finds what its file lacks. */
import { readFileSync, statSync } from 'node:fs';
import { writeFileAtomic } from '../../../../core/host/atomic-file.ts';
import { reasonOf } from '../../any-kind/reason.ts';
import { faultText, lineText, NAME_FORM, unsupported, withLine } from '../decide/settings.ts';
import type { DrbdState } from '../decide/state.ts';
import {
  configurationOf,
  fileOf,
  helperFault,
  runningFaults,
  stateOf,
  versionOfDrbd,
  type Configuration,
} from '../host/tools.ts';
import { UnsafeSettings } from './host-operation.ts';

export interface FileEdit {
  readonly path: string;
  readonly before: string;
  readonly after: string;
}

export interface FoundDrbd {
  /** null: it is down. */
  readonly state: DrbdState | null;
  readonly minors: readonly string[];
  /** null: its file has all that it needs. */
  readonly edit: (FileEdit & { readonly lines: readonly string[] }) | null;
  /** The kernel has other settings than the file is going to have. */
  readonly needsAdjust: boolean;
}

/** Latin-1 keeps every byte, whatever the encoding is. */
export const readConfiguration = (path: string): string => readFileSync(path, 'latin1');

export async function writeConfiguration(path: string, text: string): Promise<void> {
  const { mode, uid, gid } = statSync(path);
  await writeFileAtomic(path, Buffer.from(text, 'latin1'), mode & 0o777, { uid, gid });
}

function readResource(resource: string): Configuration {
  if (!NAME_FORM.test(resource))
    throw new Error(`"${resource}" is not the name of a DRBD resource`);
  try {
    return configurationOf(resource);
  } catch (thrown) {
    throw new Error(
      `${reasonOf(thrown)}; this host needs drbd-utils, and a resource ${resource} in /etc/drbd.d that is not stacked`,
      { cause: thrown },
    );
  }
}

/** Throws if the resource cannot be protected as it is. */
export function surveyDrbd(resource: string): FoundDrbd {
  const { commands, faults } = readResource(resource);
  const why = unsupported(versionOfDrbd(), commands) ?? helperFault();
  if (why !== null) throw new UnsafeSettings(`geobooth cannot keep ${resource} safe: ${why}`);
  const path = fileOf(resource);
  const before = readConfiguration(path);
  let after = before;
  const left = faults.filter((fault) => {
    const edited = fault.isOwn ? withLine(after, resource, fault) : null;
    after = edited ?? after;
    return edited === null;
  });
  if (left.length > 0)
    throw new UnsafeSettings(
      `${resource} could lose acknowledged writes: ${left.map(faultText).join('; ')}; set that for the resource in ${path} at both sites, and run the command again`,
    );
  const state = stateOf(resource);
  return {
    state,
    minors: [...commands.matchAll(/^\S+ attach (\d+) /gm)].map(([, minor = '']) => minor),
    edit: faults.length === 0 ? null : { path, before, after, lines: faults.map(lineText) },
    needsAdjust: state !== null && runningFaults(resource).length > 0,
  };
}
