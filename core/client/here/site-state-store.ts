/** Reads and writes the state that the nodes of a Pacemaker site share: in the CIB, and this node's copy of it. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import { SiteState } from '../../api/site-state.ts';
import { parseJson } from '../../base/json.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { readBounded } from '../../host/owned-files.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import { openSiteState, sealSiteState } from './sealed-state.ts';
import { readProperty, writeProperties } from './ring-properties.ts';
import { statePath } from '../../host/state-files.ts';

const idOf = (ring: string): string => `geobooth-site-${ring}`;

export type StoredState = SiteState | 'none' | 'other-key';

export async function readStateInCib(
  ring: string,
  key: AuthKey | null,
): Promise<Result<StoredState, Problem>> {
  const text = await readProperty(idOf(ring));
  if (!text.ok) return text;
  return ok(text.value === null ? 'none' : (openSiteState(text.value, key) ?? 'other-key'));
}

export const writeStateToCib = (
  ring: string,
  key: AuthKey | null,
  state: SiteState,
): Promise<Result<unknown, Problem>> =>
  writeProperties(ring, { [idOf(ring)]: sealSiteState(state, key) });

const NodeCopy = Type.Object({
  /** The state after the last merge. */
  state: SiteState,
  /** The tokens in this node's token file at that time: one that is missing now was deleted here. */
  tokenIds: Type.Array(Type.String()),
});
export type NodeCopy = Static<typeof NodeCopy>;

const copyIn = (stateDir: string): string => statePath(stateDir, 'site-state.json');
const COPY_BYTES_MAX = 4 << 20;

/** null: this node has never shared anything, or its copy is damaged. The CIB then replaces it. */
export function readNodeCopy(stateDir: string): NodeCopy | null {
  const read = readBounded(copyIn(stateDir), { bytesMax: COPY_BYTES_MAX });
  const copy = read.ok ? parseJson(Buffer.from(read.value).toString('utf8')) : null;
  return Check(NodeCopy, copy) ? copy : null;
}

export const writeNodeCopy = (stateDir: string, copy: NodeCopy): Promise<void> =>
  writeFileAtomic(copyIn(stateDir), `${JSON.stringify(copy)}\n`, 0o600);
