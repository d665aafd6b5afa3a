/** Prints the model's state as `drbdsetup events2 --now --statistics` does. */
import type { Kernels } from './kernel.ts';
import type { Node } from './node.ts';

const roleOf = (isPrimary: boolean): string => (isPrimary ? 'Primary' : 'Secondary');

export function eventsOf({ peerOf, nowMs, isNine }: Kernels, node: Node): string {
  const isInDoubt = node.disk === 'UpToDate' && !node.isPrimary && nowMs() < node.doubtsUntilMs;
  const suspended = node.isStarved ? 'no-data' : node.isSuspended ? 'fencing' : 'no';
  const peerRole = node.link === 'Connected' ? roleOf(peerOf(node).isPrimary) : 'Unknown';
  // The model knows of no other blocks that are out of sync than those of the activity log after a crash.
  const counts = `out-of-sync:${isNine && node.isCrashed ? '4' : '0'}`;
  const peerFields = `peer-disk:${node.peerDisk ?? 'DUnknown'} ${counts}`;
  return [
    node.isUp && `resource role:${roleOf(node.isPrimary)} suspended:${suspended}`,
    node.isUp &&
      `device volume:0 minor:0 disk:${isInDoubt ? 'Consistent' : node.disk} size:1000 written:${String(node.written)} upper-pending:${node.pending === null ? '0' : '1'}`,
    node.link !== 'StandAlone' && `connection connection:${node.link} role:${peerRole}`,
    (isNine || node.link !== 'StandAlone') && `peer-device volume:0 ${peerFields}`,
    '-',
  ]
    .flatMap((line) => (line === false ? [] : `exists ${line}`))
    .join('\n');
}
