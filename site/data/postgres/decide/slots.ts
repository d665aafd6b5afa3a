/** Lets the declared physical slots follow a failover, and logical slots from PostgreSQL 17 on. Names the slots that do not. */
import { sizeText } from '../../../../core/base/byte-size.ts';
import type { KeeperNote, SlotRecord } from '../documents/notes.ts';
import type { Data, Inspection, KeeperFacts, Slot } from './facts.ts';
import { isOwnSlot } from './names.ts';
import { optionsIn, SLOTS } from './options.ts';
import type { Site } from './ring-record.ts';
import { begin, type KeeperRound, type PrimaryRound } from './round.ts';
import { latestTimeline, lsnText } from './wal.ts';

/** An unused slot also keeps dead rows from being removed. A standby creates its slot again before it connects. */
const IDLE_MS = 60_000;
const AGAIN_MS = 1000;
const NAMES_MAX = 50;

const NO_RECORD: SlotRecord = { declared: [], expected: [], version: 0 };

const declaredIn = ({ data }: KeeperFacts): readonly string[] =>
  'fault' in data ? [] : optionsIn(data.settings?.known).slots;

const isDeclared = (facts: KeeperFacts, { name, kind }: Slot): boolean =>
  kind === 'physical' && declaredIn(facts).includes(name);

/** The slots that geobooth does not tend. */
const otherSlotsOf = (facts: KeeperFacts): readonly Slot[] =>
  (facts.inspection?.slots ?? []).filter(
    (one) => one.isUsable && !isOwnSlot(one.name) && !isDeclared(facts, one),
  );

export const failoverSlotsOf = ({ inspection, server }: KeeperFacts): string[] =>
  (inspection?.slots ?? [])
    .filter(
      ({ isFailover, isUsable, isSynced }) =>
        isFailover && isUsable && (isSynced || server?.role === 'primary'),
    )
    .map(({ name }) => name);

export const unsyncedSlots = (round: KeeperRound, { note }: Site): readonly string[] =>
  failoverSlotsOf(round).filter((name) => note?.failoverSlots.includes(name) !== true);

export function keepSlotsOfPrimary(round: PrimaryRound): void {
  const { inspection, state, setup, ring, warnings } = round;
  if (inspection === null || !round.server?.session) return;
  const { slots } = inspection;
  const needed = (state.waiting?.slots ?? '').split(',').filter(Boolean);
  const missing = needed.find((name) => !slots.some((one) => one.name === name));
  const surplus = slots.find(
    ({ name, keptBytes, idleMs }) =>
      isOwnSlot(name) &&
      !needed.includes(name) &&
      (keptBytes > setup.keepWalBytes || idleMs > IDLE_MS),
  );
  if (missing !== undefined) begin(round, { kind: 'create-slot', name: missing }, AGAIN_MS);
  if (surplus !== undefined) begin(round, { kind: 'drop-slot', name: surplus.name }, AGAIN_MS);
  const ofUser = otherSlotsOf(round);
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
    otherSlotsOf(round).filter((one) => !one.isSynced && !isReplaced(one)),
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

type Segments = NonNullable<Inspection['segments']>;

const segmentOf = (lsn: number, { bytes }: Segments): number => lsn - (lsn % bytes);

/** Positions change only with the segment, because each new note is sent to all sites. */
export function slotsIn(round: KeeperRound): Pick<KeeperNote, 'slotLsns' | 'otherSlots'> {
  const { inspection, server, data } = round;
  if (server?.role !== 'primary' || inspection?.segments === undefined || 'fault' in data)
    return {};
  const { slots, segments } = inspection;
  const declared = slots.filter((one) => isDeclared(round, one) && one.lsn > 0);
  const others = otherSlotsOf(round).map(({ name }) => name);
  return {
    slotLsns: Object.fromEntries(declared.map(({ name, lsn }) => [name, segmentOf(lsn, segments)])),
    otherSlots: [...lostSlots(round, data), ...others].slice(0, NAMES_MAX),
  };
}

const versionIn = ({ settings }: Data): number => settings?.known[SLOTS]?.version ?? 0;

/** The keeper creates a declared slot again, but the gap remains, so that slot counts as lost until it has a client. */
function lostSlots(round: KeeperRound, data: Data): string[] {
  const { expected, version } = data.slotRecord ?? NO_RECORD;
  const isBack = (one: Slot): boolean => one.isUsable && (one.isActive || !isDeclared(round, one));
  const isPresent = (name: string): boolean =>
    round.inspection?.slots.some((one) => one.name === name && isBack(one)) === true;
  return version === versionIn(data) ? expected.filter((name) => !isPresent(name)) : [];
}

const limitOf = ({ setup }: KeeperFacts, { bytes }: Segments): number =>
  Math.max(setup.keepWalBytes, 2 * bytes);

/** The server has invalidated it, or it would keep dead rows forever for a replica that is gone, because no advance releases those. */
const isGivenUp = (
  { isActive, isUsable, holdsRows, keptBytes }: Slot,
  limitBytes: number,
): boolean => !isActive && (!isUsable || (holdsRows && keptBytes >= limitBytes));

/** It runs in every role, and also while a standby replays from the archive, where a slot would otherwise keep all that WAL. */
export function keepDeclaredSlots(round: KeeperRound): void {
  const { inspection, server, data, warnings } = round;
  if (inspection?.segments === undefined || !server?.session || 'fault' in data) return;
  const isPrimary = server.role === 'primary';
  const limitBytes = limitOf(round, inspection.segments);
  const givenUp = inspection.slots
    .filter((one) => isPrimary && isDeclared(round, one) && isGivenUp(one, limitBytes))
    .map(({ name }) => name);
  keepRecord(round, data, givenUp);
  for (const name of declaredIn(round)) {
    const slot = inspection.slots.find((one) => one.name === name);
    if (slot === undefined) begin(round, { kind: 'create-slot', name }, AGAIN_MS);
    else if (slot.kind === 'logical')
      warnings.push({
        code: 'slot-not-synced',
        message: `the declared slot ${name} is a logical one here, and only physical slots can be declared; remove it from slots`,
      });
    // The drop removes the only sign of the gap, so the record must have it first.
    else if (givenUp.includes(name) && lostSlots(round, data).includes(name))
      begin(round, { kind: 'drop-slot', name }, AGAIN_MS);
    else if (canAdvance(slot, isPrimary)) advanceSlot(round, slot, data, inspection.segments);
    else if (!slot.isActive && !givenUp.includes(name))
      begin(round, { kind: 'drop-slot', name }, AGAIN_MS);
  }
}

/** No advance releases the rows that a replica has held at a former primary, and its feedback would hold them at the new one. */
const canAdvance = ({ isUsable, lsn, holdsRows }: Slot, isPrimary: boolean): boolean =>
  isUsable && lsn > 0 && (isPrimary || !holdsRows);

function keepRecord(round: KeeperRound, data: Data, givenUp: readonly string[]): void {
  const { inspection, ring, server } = round;
  const isPrimary = server?.role === 'primary';
  const [declared, record] = [declaredIn(round), data.slotRecord ?? NO_RECORD];
  const retired = (inspection?.slots ?? []).filter(
    ({ name, kind }) =>
      record.declared.includes(name) && !declared.includes(name) && kind === 'physical',
  );
  for (const { name, isActive } of retired)
    if (!isActive) begin(round, { kind: 'drop-slot', name }, AGAIN_MS);
  const expected = isPrimary
    ? [...new Set([...lostSlots(round, data), ...givenUp])]
    : ring?.holder?.note?.otherSlots;
  const next = {
    ...record,
    declared: [...declared, ...retired.map(({ name }) => name)],
    ...(expected && { expected, version: expected.length === 0 ? 0 : versionIn(data) }),
  };
  if (JSON.stringify(next) !== JSON.stringify(record))
    begin(round, { kind: 'note-slots', record: next });
  if (isPrimary) warnOfLost(round, next.expected);
}

function warnOfLost(round: KeeperRound, names: readonly string[]): void {
  const { setup, warnings } = round;
  const declared = declaredIn(round);
  const dismiss = `to dismiss this, run there: geo postgres config ${setup.ticket} slots=${declared.join()}`;
  const replaced = names.filter((name) => declared.includes(name)).join(', ');
  const missing = names.filter((name) => !declared.includes(name)).join(', ');
  if (missing !== '')
    warnings.push({
      code: 'slot-not-synced',
      message: `a promotion has lost these replication slots, so their clients have stopped: ${missing}; create them again, or ${dismiss}`,
    });
  if (replaced !== '')
    warnings.push({
      code: 'slot-keeps-wal',
      message: `the clients of these slots were too far behind, so the WAL that they had not read is given up: ${replaced}; if one cannot continue, start it with an empty folder, and take a new base backup, or ${dismiss}`,
    });
}

/**
 * Every site keeps `keep_wal` anyway, so a slot that is limited to that needs no further room, and one that was created after the
 * position of its client still serves it. A client that is connected gets twice as much.
 */
function advanceSlot(round: KeeperRound, slot: Slot, data: Data, segments: Segments): void {
  const { server, ring, warnings } = round;
  const { name, lsn, keptBytes, isActive } = slot;
  const [endLsn, limitBytes] = [lsn + keptBytes, limitOf(round, segments)];
  // A site sees no note of its own, so the primary finds none.
  const clientLsn = new Map(Object.entries(ring?.holder?.note?.slotLsns ?? {})).get(name);
  const wanted = segmentOf(
    Math.max(Math.min(clientLsn ?? 0, endLsn), endLsn - limitBytes),
    segments,
  );
  if (wanted > lsn && (!isActive || keptBytes > 2 * limitBytes))
    begin(round, { kind: 'advance-slot', name, lsn: wanted });
  if (server?.role === 'primary')
    warnOfClient(round, { ...slot, lsn: Math.max(lsn, wanted) }, data, limitBytes);
  else if (clientLsn !== undefined && clientLsn < segments.oldestLsn)
    warnings.push({
      code: 'slot-not-synced',
      message: `the client of the slot ${name} still needs the WAL from ${lsnText(clientLsn)} to ${lsnText(segments.oldestLsn)}, which this site lacks; until it has read that, a failover would leave it a gap`,
    });
}

function warnOfClient(
  { warnings }: KeeperRound,
  slot: Slot,
  { wal }: Data,
  limitBytes: number,
): void {
  const { name, lsn, keptBytes, isActive, idleMs } = slot;
  const { timeline, begin: forkLsn } = latestTimeline(wal);
  const limit = `keep_wal (${sizeText(limitBytes)})`;
  const fork = `; if it reports that its position is not in the server's history, remove its files with WAL after ${lsnText(forkLsn)}, where timeline ${String(timeline)} begins`;
  const message =
    keptBytes < limitBytes
      ? idleMs > IDLE_MS &&
        `the declared slot ${name} has no client, and keeps WAL up to ${limit}; start its client${forkLsn > 0 ? fork : ''}`
      : isActive
        ? `the client of the slot ${name} lags by more than ${limit}, so a failover would leave it a gap, as would twice that lag; raise keep_wal, or speed the client up`
        : `the client of the slot ${name} is more than ${limit} behind, so the WAL that it has not read before ${lsnText(lsn)} is given up; if it cannot continue, start it with an empty folder, and take a new base backup`;
  if (message !== false) warnings.push({ code: 'slot-keeps-wal', message });
}
