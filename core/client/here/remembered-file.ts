/** Reads what the daemon of this host remembers of all members. Commands use it for names, also while no daemon runs. */
import * as Type from 'typebox';
import { Check } from 'typebox/schema';
import { parseJson } from '../../base/json.ts';
import { Remembered } from '../../ring/report/heard-reports.ts';
import type { RememberedMembers } from '../../ring/view/remembered-members.ts';
import { statePath } from '../../host/state-files.ts';
import { readText } from '../../host/owned-files.ts';

export const rememberedPath = (stateDir: string): string =>
  statePath(stateDir, 'known-members.json');

/** Empty if the file is missing or damaged: the next reports fill it again. */
export function readRemembered(stateDir: string): RememberedMembers {
  try {
    const value = parseJson(readText(rememberedPath(stateDir)));
    return Check(Type.Record(Type.String(), Remembered), value) ? value : {};
  } catch {
    return {};
  }
}
