/** Finds out whether a copy of booth.conf between hosts would replace a newer one with an older one. */
import type { ConfigDocument } from '../../../api/documents.ts';
import { problem, type Problem } from '../../../base/problem.ts';
import { fetchRing } from '../../../client/fetch-ring.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import { readRevisions } from '../../../client/here/config-revision.ts';
import { configFingerprint } from '../../../client/here/replace-config.ts';
import { revisionOfFile, type ConfigRevision } from '../../../ring/config/revision.ts';
import { changeText } from '../../../ring/view/config-differs.ts';
import type { Call } from '../../terminal/command.ts';

/** Short: a member that does not answer is told by the sync itself. */
const LOOK_MS = 3000;

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('utf8');

/** A pull that would replace the newer booth.conf here with an older one; null: it would not, or that is unknown. */
export function olderThere(
  node: string,
  { revision, fingerprint, text }: ConfigDocument,
  { flags, here: { bytes, stateDir } }: Call,
): Problem | null {
  if (!bytes.ok || revision === undefined || flags.has('--force')) return null;
  const own = ownRevision(bytes.value, stateDir);
  if (own === null || revision >= own.revision || fingerprint === own.fingerprint) return null;
  const lines = changeText(text, textOf(bytes.value));
  const message = `booth.conf of ${node} is older (revision ${String(revision)}) than that of this host (revision ${String(own.revision)}), and would undo: ${lines}. To send the newer one to all members, run here: geo booth sync --activate`;
  return { ...problem('config-older', message), override: '--force' };
}

function ownRevision(bytes: Uint8Array, stateDir: string): ConfigRevision | null {
  const fingerprint = configFingerprint(bytes);
  const [last = null] = readRevisions(stateDir);
  const revision = revisionOfFile(fingerprint, last);
  return revision === null ? null : { revision, fingerprint };
}

/** Members whose newer booth.conf a sync would replace with the older one of this host. */
export async function newerThere(
  members: readonly string[],
  bytes: Uint8Array,
  { flags, here }: Call,
): Promise<readonly Problem[]> {
  const own = ownRevision(bytes, here.stateDir);
  if (own === null || flags.has('--force')) return [];
  const found = members.map(async (member): Promise<readonly Problem[]> => {
    const peer = await remotePeer(member, flags.get('--known-hosts'));
    if (!peer.ok || peer.value.isPcsd) return [];
    const there = await fetchRing(peer.value, '', LOOK_MS);
    if (!there.ok) return [];
    const { revision = 0, fingerprint, text: theirs } = there.value.document;
    if (revision <= own.revision || fingerprint === own.fingerprint) return [];
    const lines = changeText(textOf(bytes), theirs);
    const message = `${member} has a newer booth.conf (revision ${String(revision)}) than this host (revision ${String(own.revision)}), and would lose: ${lines}. To use the newer one everywhere, run on ${member}: geo booth sync --activate`;
    return [{ ...problem('config-newer', message), override: '--force' }];
  });
  return (await Promise.all(found)).flat();
}
