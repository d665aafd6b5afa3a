/** Reads and writes the state that the nodes of a Pacemaker site share: in the CIB, and this node's copy of it. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import { emptySiteState, SiteState } from '../../api/site-state.ts';
import { parseJson } from '../../base/json.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { readBounded } from '../../host/owned-files.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import { corosyncKey } from './corosync-key.ts';
import { openSiteState, sealSiteState, type OpenedState } from './sealed-state.ts';
import { readProperty, writeProperties } from './ring-properties.ts';
import { statePath } from '../../host/state-files.ts';

const idOf = (ring: string): string => `geobooth-site-${ring}`;

export type StoredState = OpenedState | 'none' | 'other-key';

export async function readStateInCib(
  ring: string,
  key: AuthKey | null,
): Promise<Result<StoredState, Problem>> {
  const text = await readProperty(idOf(ring));
  if (!text.ok) return text;
  if (text.value === null) return ok('none');
  return ok(openSiteState(text.value, { ring: key, corosync: corosyncKey() }) ?? 'other-key');
}

export const writeStateToCib = (
  ring: string,
  key: AuthKey | null,
  state: SiteState,
): Promise<Result<unknown, Problem>> =>
  writeProperties(ring, {
    [idOf(ring)]: sealSiteState(state, { ring: key, corosync: corosyncKey() }),
  });

/** For a command. The copy of this node serves while the cluster does not answer, or a key is being changed. */
export async function readSiteState(
  stateDir: string,
  ring: string,
  key: AuthKey | null,
): Promise<SiteState> {
  const stored = await readStateInCib(ring, key);
  if (stored.ok && typeof stored.value !== 'string') return stored.value.state;
  return readNodeCopy(stateDir)?.state ?? emptySiteState;
}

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
