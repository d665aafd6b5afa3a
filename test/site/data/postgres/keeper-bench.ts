// A keeper at site A with one other site, B. Its actions succeed at once, but only a test changes what it observes.
import type { KeeperNote, Wal } from '../../../../site/data/postgres/documents/notes.ts';
import { floorOf, type DataFloor } from '../../../../site/data/postgres/decide/data-floor.ts';
import type {
  ArchiveFacts,
  Data,
  Inspection,
  KeeperFacts,
  RunningServer,
  SessionFacts,
  Slot,
  WalSender,
} from '../../../../site/data/postgres/decide/facts.ts';
import { type Upstream } from '../../../../site/data/postgres/decide/actions.ts';
import { newKeeperMemory } from '../../../../site/data/postgres/decide/memory.ts';
import {
  NO_STANDBY,
  slotName,
  waitingForAll,
} from '../../../../site/data/postgres/decide/names.ts';
import type { RingRecord, Site } from '../../../../site/data/postgres/decide/ring-record.ts';
import type {
  ActionResult,
  KeeperAction,
  Outcome,
} from '../../../../site/data/postgres/decide/actions.ts';
import { stepKeeper, type KeeperStep } from '../../../../site/data/postgres/decide/step.ts';
import { quietInspection } from '../../../simulation/database/server.ts';

export const END = 0x500_0128;
const BRANCHES = [
  { timeline: 1, begin: 0 },
  { timeline: 2, begin: 0x100 },
];

/** `later`: further timelines, each with its beginning. */
export const walUntil = (end: number, ...later: [number, number][]): Wal => ({
  system: '7',
  end,
  branches: [...BRANCHES, ...later.map(([timeline, begin]) => ({ timeline, begin }))],
});

export const [NAME_A, NAME_B] = [`${slotName('A')}_2`, `${slotName('B')}_2`];
export const FOR_B = waitingForAll([NAME_B]);
export const senderOfB: WalSender = {
  pid: 2,
  name: NAME_B,
  isStreaming: true,
  isAwaited: true,
  hasSlot: true,
  flushLsn: END,
  replayLsn: END,
};
export const calmArchive: ArchiveFacts = {
  isReadable: true,
  waitingFiles: 0,
  keptFiles: 0,
  nextLsn: 0x500_0000,
  presentLsn: 0x500_0000,
  oldestLsn: 0x300_0000,
  backupLsn: 0,
  refused: null,
};
export const logicalSlot: Slot = {
  name: 'cdc',
  kind: 'logical',
  isActive: false,
  lsn: END - 1,
  keptBytes: 1,
  holdsRows: false,
  isFailover: false,
  isSynced: false,
  isUsable: true,
  idleMs: 0,
};

export interface KeeperScene {
  facts?: Partial<KeeperFacts>;
  ring?: Partial<RingRecord>;
  floor?: Partial<DataFloor>;
  self?: Partial<Site>;
  other?: Partial<Site>;
  note?: Partial<KeeperNote>;
  data?: Partial<Data>;
  server?: Partial<RunningServer>;
  session?: Partial<SessionFacts>;
  inspection?: Partial<Inspection>;
  results?: Partial<Record<KeeperAction['kind'], ActionResult>>;
}

export function factsOf(
  intent: KeeperFacts['intent'],
  scene: KeeperScene,
  behind: boolean,
  question?: string,
): Omit<KeeperFacts, 'nowMs' | 'outcomes'> {
  const siteAt = (address: string): Site => ({
    address,
    slot: slotName(address),
    isBehind: false,
    isPresent: true,
    isNoteExpected: true,
    isRemoved: false,
    isTooOld: false,
    note: null,
  });
  const [isPrimary, isHolder] = [intent === 'primary', intent !== 'standby'];
  const note: KeeperNote = {
    run: 'b',
    role: isHolder ? 'standby' : 'primary',
    isStreaming: true,
    isLeaving: false,
    awaits: [],
    failoverSlots: [],
    pendingRestart: [],
    ...(question && { answers: question }),
    ...scene.note,
  };
  const [self, other] = [
    { ...siteAt('A'), ...scene.self },
    { ...siteAt('B'), isBehind: behind, note, ...scene.other },
  ];
  const names = scene.session?.names ?? (isPrimary ? FOR_B : NO_STANDBY);
  const floor = {
    system: '7',
    timeline: 2,
    begin: 0x100,
    lsn: END,
    archivedLsn: 0,
    resumedLsn: 0,
    doubtedLsn: 0,
    ...scene.floor,
  };
  const session = {
    names,
    isCommitSafe: true,
    isEnforced: true,
    waitsForDisk: false,
    waitingTransaction: null,
    recordLsn: END,
    isReplayHeld: false,
    senders: isPrimary ? [senderOfB] : [],
    ...scene.session,
  };
  return {
    setup: {
      run: 'a',
      resource: 'postgres-db',
      ticket: 'db',
      maxLagBytes: null,
      keepWalBytes: 1000,
    },
    intent,
    order: null,
    needsHigherLimits: false,
    diskSilentMs: 0,
    isDiskFull: false,
    ring: {
      self,
      others: [other],
      holder: isHolder ? self : other,
      token: isHolder ? 5 : null,
      generation: 2,
      isProvisional: false,
      floor,
      isWaived: false,
      takesFloor: true,
      move: null,
      ...scene.ring,
    },
    data: {
      wal: walUntil(END),
      targetTimelines: [],
      newestTimeline: 2,
      ownTimeline: 0,
      isCleanPrimary: false,
      written: { names, slots: '' },
      ...scene.data,
    },
    server: {
      role: isPrimary ? 'primary' : 'standby',
      isOpen: true,
      isInCrashRecovery: false,
      usesSlot: false,
      following: isHolder ? null : { host: 'B', name: NAME_A },
      isStreaming: !isHolder,
      login: null,
      session,
      ...scene.server,
    },
    inspection: { ...quietInspection, checkpointTimeline: 2, ...scene.inspection },
    ...scene.facts,
  };
}

export const primaryAtB = (wal: Wal, part: Partial<Upstream> = {}) => ({
  'ask-primary': { upstream: { host: 'B', wal, oldestLsn: 0, isCheckpointed: true, ...part } },
});

/** Returns a function that lets the keeper see a scene for some seconds. */
export function keeperWith(intent: KeeperFacts['intent']) {
  let [nowMs, isBehind, outcomes]: [number, boolean, Outcome[]] = [0, false, []];
  let last: KeeperStep | undefined;
  return (scene: KeeperScene, seconds = 4) => {
    const actions: KeeperAction[] = [];
    const results: NonNullable<KeeperScene['results']> = {
      ...primaryAtB(walUntil(END)),
      ...scene.results,
    };
    const endMs = nowMs + seconds * 1000;
    do {
      nowMs += 200;
      last = stepKeeper(last?.memory ?? newKeeperMemory, {
        nowMs,
        outcomes,
        ...factsOf(intent, scene, isBehind, last?.note.question),
      });
      outcomes = last.actions.map((action) => ({ action, ...results[action.kind] }));
      for (const { action, failure } of outcomes)
        if ('wanted' in action && 'site' in action.wanted && failure === undefined)
          isBehind = action.wanted.kind === 'behind';
      actions.push(...last.actions);
    } while (
      nowMs < endMs &&
      !actions.some(({ kind }) => ['start', 'stop', 'promote', 'rewind', 'copy'].includes(kind))
    );
    const wanted = actions.flatMap((one) => ('wanted' in one ? one.wanted : []));
    return {
      ...last,
      actions,
      /** The kinds of actions and of changes to the record, each once. */
      done: [
        ...new Set(actions.map((one) => ('wanted' in one ? one.wanted.kind : one.kind))),
      ].filter((kind) => kind !== 'ask-primary' && kind !== 'next-floor'),
      floor: wanted
        .flatMap((one) =>
          'value' in one && typeof one.value === 'string' ? floorOf(one.value) : [],
        )
        .at(-1),
      obstacles: last.report.obstacles.map(({ code }) => code),
      warnings: last.report.warnings.map(({ code }) => code),
    };
  };
}
