/** Reads what the daemon of this host remembers of all members. Commands use it for names, also while no daemon runs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as Type from 'typebox';
import { Check } from 'typebox/schema';
import { parseJson } from '../../base/json.ts';
import { Remembered } from '../../ring/view/heard-reports.ts';
import type { RememberedMembers } from '../../ring/view/remembered-members.ts';

export const rememberedPath = (stateDir: string): string => join(stateDir, 'known-members.json');

/** Empty if the file is missing or damaged: the next reports fill it again. */
export function readRemembered(stateDir: string): RememberedMembers {
  try {
    const value = parseJson(readFileSync(rememberedPath(stateDir), 'utf8'));
    return Check(Type.Record(Type.String(), Remembered), value) ? value : {};
  } catch {
    return {};
  }
}
