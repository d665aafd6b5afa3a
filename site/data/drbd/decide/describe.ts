/** What the keeper reports to the daemon of its site, for `geo status` and for the other keeper. */
import { sizeText } from '../../../../core/base/byte-size.ts';
import { spanText } from '../../../../core/base/span.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import type { Obstacle } from '../../../../core/ring/report/member-report.ts';
import type { KeeperFacts, KeeperMemory } from './facts.ts';
import { failedDisk, progressText } from './refusal.ts';
import { isRefused, keepsRefusing, needsOperator } from './repair.ts';
import { floorWithout, type KeeperNote } from './ring-record.ts';
import {
  countsDifference,
  isInSync,
  isPeerCurrent,
  isVersionNine,
  type DrbdState,
} from './state.ts';

/** Storing a mark takes less. */
const SUSPENDED_MS = 2000;
const STALLED_MS = 20_000;

export function describe(
  memory: KeeperMemory,
  facts: KeeperFacts,
  refusal: Obstacle | null,
): KeeperReport {
  const { drbd, ticket, resource, version } = facts;
  const isUnusable = needsOperator(memory.repair, facts);
  const outage = outageOf(memory, facts);
  const role = drbd === null ? 'stopped' : drbd.isPrimary ? 'primary' : 'standby';
  const move = facts.ring?.move ?? null;
  const unsafe = unsafeSettings(facts);
  const hindrance = isUnusable
    ? splitBrain(facts)
    : (rejection(memory, facts) ??
      refusal ??
      stall(outage, facts) ??
      disconnection(facts) ??
      difference(facts));
  return {
    resource: facts.id,
    summary: {
      database: { kind: 'drbd', role, version, details: detailsOf(resource, drbd) },
      declines: refusal !== null,
      takeoverMs: 0,
      // DRBD needs no preparation, but a move waits until both keepers have said so.
      ...(move === null ? {} : { preparation: { move, state: 'done', text: 'is prepared' } }),
      setUp: `geo drbd protect ${ticket} ${resource}`,
      note: JSON.stringify(noteOf(memory, facts, refusal)),
    },
    ...(outage === null ? {} : { outage, faultEpochMs: outageStart(memory, facts) }),
    servesWithoutKeeper: true,
    obstacles: [
      ...(hindrance === null ? [] : [hindrance]),
      ...unchecked(facts),
      ...(role === 'primary' ? [] : unsafe),
    ],
    warnings: [...warningsOf(facts), ...(role === 'primary' ? unsafe : [])],
    replicas: replicasOf(facts, isUnusable),
  };
}

const noteOf = (
  { repair }: KeeperMemory,
  { drbd, ring, isProven }: KeeperFacts,
  refusal: Obstacle | null,
): KeeperNote => ({
  serves: drbd?.isPrimary === true && drbd.disk === 'UpToDate',
  isSource:
    refusal === null &&
    (drbd?.disk === 'UpToDate' || drbd?.disk === 'Consistent') &&
    ring !== null &&
    ring.token !== null &&
    ring.floor !== floorWithout(ring.self.address),
  isCurrent: drbd?.link === 'connected' && drbd.disk === 'UpToDate',
  differs: drbd !== null && countsDifference(drbd),
  isRefused: isRefused(repair),
  isProven,
});

const outageStart = ({ waiting }: KeeperMemory, { epochMs }: KeeperFacts): number =>
  waiting?.afterEpochMs ?? epochMs;

function outageOf({ waiting }: KeeperMemory, { drbd, nowMs, ring }: KeeperFacts): string | null {
  if (drbd?.isPrimary !== true) return null;
  if (!drbd.hasData) return 'has no disk that is up to date';
  const waitedMs = nowMs - (waiting?.sinceMs ?? nowMs);
  if (drbd.suspension === null)
    return waitedMs < STALLED_MS
      ? null
      : `has finished no request for over ${spanText(STALLED_MS)}, so a disk may be stalled`;
  if (waitedMs < SUSPENDED_MS) return null;
  return drbd.suspension === 'fencing'
    ? `has suspended all writes until a quorum has stored that ${ring?.others[0]?.address ?? 'its peer'} is behind`
    : `has suspended all writes (DRBD names the reason "${drbd.suspension}")`;
}

/** The service cannot stop while its writes wait, so a move would only leave it blocked. */
function stall(outage: string | null, { drbd, resource }: KeeperFacts): Obstacle | null {
  if (outage === null || drbd === null || drbd.suspension === 'fencing') return null;
  const message =
    drbd.suspension === null
      ? `the requests to ${resource} hang; if the disk of this site does not recover, reset this host, and the other site takes over`
      : `the writes to ${resource} are suspended; if you have suspended them, and DRBD is connected, run "drbdadm resume-io ${resource}"`;
  return { code: 'writes-stalled', message };
}

const differs = (drbd: DrbdState, { ring }: KeeperFacts): boolean =>
  countsDifference(drbd) ||
  (isInSync(drbd) && ring?.others.some(({ note }) => note?.differs) === true);

/** DRBD 9 can forget the difference in a reconnect. DRBD 8.4 copies those blocks then, but only from a primary. */
function copyCommand({ isPeerPrimary }: DrbdState, version: string): string {
  if (isVersionNine(version)) return 'drbdadm invalidate --reset-bitmap=no';
  return isPeerPrimary ? 'drbdadm disconnect' : 'drbdadm invalidate';
}

/** Usually `drbdadm verify` has found it. Either disk may be the bad one. */
function difference(facts: KeeperFacts): Obstacle | null {
  const { drbd, resource, version } = facts;
  if (drbd === null || drbd.isPrimary || !differs(drbd, facts)) return null;
  const site = facts.ring?.self.address ?? 'this site';
  const amount = drbd.outOfSyncBytes > 0 ? sizeText(drbd.outOfSyncBytes) : 'some blocks';
  return {
    code: 'disks-differ',
    message: `${amount} of ${resource} differ between the two disks; if the disk at ${site} is the bad one, run "${copyCommand(drbd, version)} ${resource}" there, and DRBD overwrites them`,
  };
}

const splitBrain = ({ resource, ticket }: KeeperFacts): Obstacle => ({
  code: 'copy-unusable',
  message: `DRBD refuses to connect ${resource}, usually because both disks have writes of their own ("dmesg" has the reason); this site may have writes that the holder lacks, so save them before you replace its data`,
  next: `geo drbd standby ${ticket} --replace-data`,
});

/** This site offers to discard its writes, so the cause is not a split brain. */
function rejection({ repair }: KeeperMemory, facts: KeeperFacts): Obstacle | null {
  const { drbd, resource } = facts;
  if (!keepsRefusing(repair, facts) || drbd === null || drbd.disk === 'Diskless') return null;
  return {
    code: 'copy-not-ready',
    message: `DRBD refuses to connect ${resource}, and "dmesg" has the reason; if that lasts, compare the shared-secret, the other settings and the disk sizes of both sites`,
  };
}

/** If the holder is lost or cannot serve, a standby is needed most, and is never connected. */
const disconnection = ({ drbd, ring, resource }: KeeperFacts): Obstacle | null =>
  drbd?.link !== 'connected' && ring?.otherHolder?.note?.serves === true
    ? { code: 'copy-not-ready', message: `${resource} is not connected to the holder` }
    : null;

function unchecked({ ring, ticket, resource }: KeeperFacts): readonly Obstacle[] {
  if (ring?.otherHolder?.hasNoKeeper !== true) return [];
  const { address } = ring.otherHolder;
  const message = `${address} does not record whether ${resource} is current here; run there: geo drbd protect ${ticket} ${resource}`;
  return [{ code: 'copy-unchecked', message }];
}

function unsafeSettings(facts: KeeperFacts): readonly Obstacle[] {
  const { misconfiguration, unreadable, ticket, resource } = facts;
  const code = 'database-misconfigured';
  if (misconfiguration === null)
    return unreadable === null
      ? []
      : [{ code, message: `DRBD cannot run its handler until this is corrected: ${unreadable}` }];
  const message = `${resource} can acknowledge writes that the other site lacks; ${misconfiguration}`;
  return [{ code, message, next: `geo drbd protect ${ticket} ${resource}` }];
}

function warningsOf(facts: KeeperFacts): Obstacle[] {
  const { drbd, failures, ring, ticket, resource, weakSetting } = facts;
  const warnings = failures.map((message): Obstacle => ({ code: 'keeper-failing', message }));
  if (weakSetting !== null && facts.misconfiguration === null)
    warnings.push({
      code: 'database-misconfigured',
      message: `${resource} can lose an acknowledged write if its disk and its link fail together; ${weakSetting}`,
      next: `geo drbd protect ${ticket} ${resource}`,
    });
  if (drbd?.isPrimary === true && drbd.hasData && drbd.disk === 'Diskless')
    warnings.push(failedDisk(facts, ', so the service depends on the disk of the other site'));
  for (const { address, hasNoKeeper } of ring?.token === null ? [] : (ring?.others ?? []))
    if (hasNoKeeper)
      warnings.push({
        code: 'copy-unchecked',
        message: `${address} cannot promote ${resource}; run there: geo drbd protect ${ticket} ${resource}`,
      });
  return warnings;
}

function replicasOf(facts: KeeperFacts, isUnusable: boolean): KeeperReport['replicas'] {
  const { drbd, ring } = facts;
  if (ring === null || drbd === null) return [];
  if (isUnusable) return [{ site: ring.self.address, state: 'unusable', lagBytes: null }];
  if (ring.token === null || differs(drbd, facts)) return [];
  const isResyncing = drbd.link === 'connected' && drbd.peerDisk !== 'Diskless';
  const state = isPeerCurrent(drbd) ? 'sync' : isResyncing ? 'catching-up' : 'absent';
  const lagBytes = state === 'sync' ? 0 : drbd.outOfSyncBytes || null;
  return ring.others.map(({ address }) => ({ site: address, state, lagBytes }));
}

const LINKS = { alone: 'StandAlone', waiting: 'Connecting', connected: 'Connected' } as const;

function detailsOf(resource: string, drbd: DrbdState | null): { label: string; text: string }[] {
  const isResyncing = drbd?.disk === 'Inconsistent' && drbd.hasData;
  return Object.entries({
    Resource: resource,
    Disk: isResyncing ? `Inconsistent, ${progressText(drbd)}` : (drbd?.disk ?? '-'),
    Link: drbd === null ? '-' : LINKS[drbd.link],
  }).map(([label, text]) => ({ label, text }));
}
