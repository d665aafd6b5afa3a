/** Lets logical slots follow a failover from PostgreSQL 17 on, and names the slots that do not. */
import { sizeText } from '../../../../core/base/byte-size.ts';
import type { KeeperFacts, Slot } from './facts.ts';
import { isOwnSlot } from './names.ts';
import type { Site } from './ring-record.ts';
import { begin, type KeeperRound } from './round.ts';

/** An unused slot also keeps dead rows from being removed. A standby creates its slot again before it connects. */
const IDLE_MS = 60_000;
const AGAIN_MS = 1000;

export const failoverSlotsOf = ({ inspection, server }: KeeperFacts): string[] =>
  (inspection?.slots ?? [])
    .filter(
      ({ isFailover, isUsable, isSynced }) =>
        isFailover && isUsable && (isSynced || server?.role === 'primary'),
    )
    .map(({ name }) => name);

export const unsyncedSlots = (round: KeeperRound, { note }: Site): readonly string[] =>
  failoverSlotsOf(round).filter((name) => note?.failoverSlots.includes(name) !== true);

export function keepSlotsOfPrimary(round: KeeperRound): void {
  const { inspection, memory, setup, ring, warnings } = round;
  if (inspection === null || !round.server?.session) return;
  const { slots } = inspection;
  const needed = (memory.waiting?.slots ?? '').split(',').filter(Boolean);
  const missing = needed.find((name) => !slots.some((one) => one.name === name));
  const surplus = slots.find(
    ({ name, keptBytes, idleMs }) =>
      isOwnSlot(name) &&
      !needed.includes(name) &&
      (keptBytes > setup.keepWalBytes || idleMs > IDLE_MS),
  );
  if (missing !== undefined) begin(round, { kind: 'create-slot', name: missing }, AGAIN_MS);
  if (surplus !== undefined) begin(round, { kind: 'drop-slot', name: surplus.name }, AGAIN_MS);
  const ofUser = slots.filter(({ name, isUsable }) => isUsable && !isOwnSlot(name));
  const staying = ofUser.filter(({ isFailover }) => !isFailover).map(({ name }) => name);
  if (staying.length > 0)
    warnings.push({
      code: 'lost-in-move',
      message: `these replication slots do not follow a move or a failover: ${staying.join(', ')}`,
    });
  for (const site of ring?.others.filter(
    ({ isBehind, note, isTooOld }) => !isBehind && (note !== null || isTooOld),
  ) ?? []) {
    const names = unsyncedSlots(round, site).join(', ');
    if (names !== '')
      warnings.push({
        code: 'slot-not-synced',
        message: `${site.address} does not have these logical slots yet: ${names}; a slot is copied only while its client reads it`,
      });
  }
  warnOfUnused(
    round,
    ofUser.filter(({ keptBytes }) => keptBytes > setup.keepWalBytes),
  );
}

/** A former primary's slot would prevent the synchronisation of its successor, which has the same name. */
export function keepSlotsOfStandby(round: KeeperRound, { note }: Site): void {
  const { inspection, server } = round;
  if (inspection === null || !server?.session || note?.role !== 'primary') return;
  const isReplaced = ({ name, isFailover, isSynced }: Slot): boolean =>
    isOwnSlot(name) || (isFailover && !isSynced && note.failoverSlots.includes(name));
  const replaced = inspection.slots.find(isReplaced);
  // A copy of a slot is dropped by the synchronisation too.
  const isOn =
    server.usesSlot &&
    (note.failoverSlots.length > 0 || inspection.slots.some(({ isSynced }) => isSynced));
  if (replaced !== undefined) begin(round, { kind: 'drop-slot', name: replaced.name });
  else if (server.usesSlot && isOn !== inspection.syncsSlots)
    begin(round, { kind: 'sync-slots', isOn }, AGAIN_MS);
  warnOfUnused(
    round,
    inspection.slots.filter((one) => one.isUsable && !one.isSynced && !isReplaced(one)),
  );
}

function warnOfUnused({ warnings }: KeeperRound, slots: readonly Slot[]): void {
  for (const { name, keptBytes } of slots
    .filter((one) => !one.isActive && one.keptBytes > 0)
    .slice(0, 5))
    warnings.push({
      code: 'slot-keeps-wal',
      message: `the unused slot ${name} keeps ${sizeText(keptBytes)} of WAL, and all that follows; unless its client returns to this site, drop it: SELECT pg_drop_replication_slot('${name}')`,
    });
}
