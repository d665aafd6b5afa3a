/** Finds the key of corosync, which is the one secret that all nodes of a cluster have and no other member does. */
import { readBounded } from '../../host/owned-files.ts';

const CONFIG = '/etc/corosync/corosync.conf';
const USUAL_KEY = '/etc/corosync/authkey';
const BYTES_MAX = 1 << 20;

function bytesOf(path: string): Buffer | null {
  const file = readBounded(path, { bytesMax: BYTES_MAX });
  return file.ok && file.value.length > 0 ? Buffer.from(file.value) : null;
}

/** null: corosync uses none. A key file that it does not use may differ from node to node. */
export function corosyncKey(configPath = CONFIG): Buffer | null {
  const text = bytesOf(configPath)?.toString() ?? '';
  const valueOf = (name: string): string | undefined =>
    new RegExp(`^[ \\t]*${name}[ \\t]*:[ \\t]*(\\S.*?)\\s*$`, 'm').exec(text)?.[1];
  const byDefault = valueOf('secauth') === 'on' ? 'sha256' : 'none';
  if ((valueOf('crypto_hash') ?? byDefault) === 'none') return null;
  const [file, written] = [valueOf('keyfile'), valueOf('key')];
  return file === undefined && written !== undefined
    ? Buffer.from(written)
    : bytesOf(file ?? USUAL_KEY);
}
