/** Compares new settings of a running daemon with those in force: what prevents a reload, what it changes. */
import type { ConfigReloaded } from '../../api/documents.ts';
import { hasErrors, problem, warning, type Problem } from '../../base/problem.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import {
  localDifference,
  localRestartReasons,
  restartReasons,
  ticketDifference,
} from '../../ring/config/difference.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import type { MemberAccess } from '../member-access.ts';
import type { DaemonSettings } from '../settings.ts';

/** Reasons why the running daemon cannot take over the new settings; empty: it can. */
export function reloadObstacles(
  before: DaemonSettings,
  next: DaemonSettings,
  running: MemberAccess,
): readonly Problem[] {
  const found = [
    ...localRestartReasons(before.local, next.local),
    ...running.obstaclesTo({ config: next.config, key: next.key }),
  ];
  if (before.self.id === next.self.id || restartReasons(before.config, next.config).length > 0)
    return found;
  const message = `this host was member ${before.self.address.text} and is ${next.self.address.text} in the new configuration: restart the daemon (geo booth restart)`;
  return [...found, problem('reload-needs-restart', message)];
}

/** True when both settings have a key, and the keys differ. */
export const isKeyChanged = ({ key: before }: DaemonSettings, { key }: DaemonSettings): boolean =>
  before !== null && key !== null && !isSameKey(before, key);

export const isSameKey = (one: AuthKey | null, other: AuthKey | null): boolean =>
  one === null || other === null ? one === other : one.secret.equals(other.secret);

/** What a reload changes, or has changed, with warnings. */
export function describeReload(
  before: DaemonSettings,
  next: DaemonSettings,
  { running, isActive }: { readonly running: MemberAccess; readonly isActive: boolean },
): ConfigReloaded {
  const { added, removed, changed } = ticketDifference(before.config, next.config);
  const isKeyNew = isKeyChanged(before, next);
  const isOther = isKeyNew || Buffer.compare(before.configBytes, next.configBytes) !== 0;
  const findings = [
    ...next.warnings,
    ...(isKeyNew ? warnOfBoothMembers(running) : []),
    ...(isOther && next.local.cluster === 'pacemaker' ? [otherNodes] : []),
  ];
  return {
    fingerprint: configFingerprint(next.configBytes),
    isActive,
    added: [...added],
    removed: [...removed],
    changed: [...changed, ...localDifference(before.local, next.local, next.config)].map(
      ({ ticket, settings }) => ({ ticket, settings: [...settings] }),
    ),
    isKeyNew,
    findings: findings.filter(() => !hasErrors(findings)),
  };
}

/** Pacemaker may run the daemon on any node, but does not copy its files. */
const otherNodes = warning(
  'config-of-other-nodes',
  'the other nodes of this site have their own booth.conf and key: copy both to them with "geo booth sync", or this site is missing in the ring when the daemon runs on one of them',
);

/** booth reads its key only at the start and accepts no other one. */
const warnOfBoothMembers = ({ member }: MemberAccess): Problem[] =>
  [...member.peers.values()]
    .filter(({ isMarked, lastReceivedEpochMs }) => !isMarked && lastReceivedEpochMs > 0)
    .map((peer) => {
      const message = `${peer.member.address.text} runs booth, which accepts only one key: install the new key there last, and restart booth at once`;
      return warning('key-of-booth-member', message);
    });
