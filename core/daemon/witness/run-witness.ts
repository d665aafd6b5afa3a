/**
 * Runs a witness for one site: reads the object, decides, writes on condition that the object is unchanged, and only then
 * delivers the answers (R3). One request is under way at a time, and nothing else in the daemon waits for it. The daemon and
 * the simulator use this same loop with different stores.
 */
import { type Instant, after, later, msBetween } from '../../base/instant.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { Member } from '../../ring/member/model.ts';
import type { MemberPorts } from '../../ring/member/ports.ts';
import type { RingMessage } from '../../ring/wire/message.ts';
import { decide, type Decision } from '../../ring/witness/decide.ts';
import { addToInbox, emptyInbox, type Inbox } from '../../ring/witness/inbox.ts';
import { memoryText, readMemory, type WitnessMemory } from '../../ring/witness/memory.ts';
import { paceOf, type Pace } from '../../ring/witness/pace.ts';
import type { StoredObject, WitnessStore, WitnessTrouble } from '../../ring/witness/store.ts';

/** What the sites know about the store, and keep across restarts. Changed in place, also by the caller. */
export interface WitnessTrust {
  /** The highest serial number that any site is known to have seen. */
  serial: number;
  /** The store has broken a rule, so this witness is never used again; null: it has not. */
  verdict: WitnessTrouble | null;
}

export interface WitnessPort {
  readonly store: WitnessStore;
  readonly trust: WitnessTrust;
  /** These show the messages, which no network carries, to the checkers of the simulator. */
  readonly onAsked?: (message: RingMessage) => void;
  readonly onAnswered?: (message: RingMessage) => void;
}

export interface WitnessOptions extends WitnessPort, Pick<MemberPorts, 'clock' | 'random'> {
  readonly self: RingMember;
  readonly site: Member;
  readonly defer: (afterMs: number, call: () => void) => void;
  /** False: the member has stopped, or no longer counts this witness. The loop then ends. */
  readonly isWanted: () => boolean;
  /** Called after each decision that has taken effect, also without answers. */
  readonly deliver: (answers: readonly RingMessage[]) => void;
  /** Called when the store begins to refuse the time of this host. */
  readonly onWrongTime: () => void;
}

export interface WitnessState {
  /** null: the last request has succeeded, or none has ended yet. */
  readonly trouble: WitnessTrouble | null;
  /** The witness as this site has last seen it; null: never. */
  readonly seen: Member | null;
  readonly readEpochMs: number | null;
  readonly writtenEpochMs: number | null;
}

export interface RunningWitness {
  readonly ask: (message: RingMessage) => void;
  /** Takes what another site reports of the store. */
  readonly hear: (reported: { readonly trouble: object | null }) => void;
  readonly state: () => WitnessState;
}

/** Each refusal means that another site has just written, and that site pauses after its write. */
const WRITE_TRIES = 4;

interface Known {
  readonly memory: WitnessMemory;
  readonly version: string;
}

interface Loop extends WitnessOptions {
  readonly inbox: Inbox;
  known: Known | null;
  /** The last decision that has taken effect, and what it was based on. */
  last: (Decision & Pick<Member, 'lists' | 'setup'> & { readonly serial: number }) | null;
  state: WitnessState;
  /** A write has failed, here or at another site. Only another write can show that the trouble is over. */
  isWriteInDoubt: boolean;
  isBusy: boolean;
  /** The earliest start of the next turn, and its start if no message waits. */
  freeAt: Instant;
  readAt: Instant;
  /** Identifies the timer that counts. */
  timer: object | null;
}

/** One read, with the decision and the write that follow from it. */
interface Attempt {
  readonly messages: readonly RingMessage[];
  readonly pace: Pace;
  readonly triesLeft: number;
}

export function runWitness(options: WitnessOptions): RunningWitness {
  const now = options.clock.now();
  const loop: Loop = {
    ...options,
    inbox: new Map(),
    known: null,
    last: null,
    state: { trouble: null, seen: null, readEpochMs: null, writtenEpochMs: null },
    isWriteInDoubt: false,
    isBusy: false,
    freeAt: now,
    readAt: now,
    timer: null,
  };
  planTurn(loop);
  return {
    ask: (message) => {
      loop.onAsked?.(message);
      const isFirst = loop.inbox.size === 0;
      addToInbox(loop.inbox, message);
      if (isFirst && !loop.isBusy) planTurn(loop);
    },
    hear: ({ trouble }) => {
      // A standby only reads, so it would first notice in a failover that the store is full or read-only.
      if (trouble !== null) loop.isWriteInDoubt = true;
    },
    state: () => ({ ...loop.state, trouble: loop.trust.verdict ?? loop.state.trouble }),
  };
}

function planTurn(loop: Loop): void {
  const { clock, inbox, freeAt, readAt } = loop;
  const timer = {};
  loop.timer = timer;
  const at = inbox.size > 0 ? freeAt : later(freeAt, readAt);
  loop.defer(Math.max(0, msBetween(clock.now(), at)), () => {
    if (loop.timer !== timer || !loop.isWanted()) return;
    loop.isBusy = true;
    read(loop, { messages: [], pace: paceOf(loop.site.setup.config), triesLeft: WRITE_TRIES });
  });
}

function endTurn(loop: Loop, pauseMs: number): void {
  loop.freeAt = later(loop.freeAt, after(loop.clock.now(), pauseMs));
  loop.isBusy = false;
  planTurn(loop);
}

/** The messages of the turn are lost, like datagrams. The site repeats those that still matter. */
function fail(loop: Loop, { pace }: Attempt, trouble: WitnessTrouble): void {
  const isNew = trouble.code !== loop.state.trouble?.code;
  loop.state = { ...loop.state, trouble };
  // A single failure, such as a connection that the store has just closed, should not be shown for long.
  if (isNew) loop.readAt = loop.clock.now();
  if (isNew && trouble.code === 'witness-clock') loop.onWrongTime();
  endTurn(loop, pace.afterWriteMs);
}

function read(loop: Loop, earlier: Attempt): void {
  const { clock, trust } = loop;
  // Only a read that starts after a message has arrived shows the state that the answer must be based on.
  const attempt = { ...earlier, messages: [...earlier.messages, ...emptyInbox(loop.inbox)] };
  const { pace } = attempt;
  loop.readAt = after(clock.now(), pace.readMs);
  if (trust.verdict !== null) return fail(loop, attempt, trust.verdict);
  const leastSerial = trust.serial;
  const request = { known: loop.known?.version ?? null, limitMs: pace.limitMs };
  loop.store.read(request, (found) => {
    if (!loop.isWanted()) return;
    const known = found.ok ? takeIn(loop, found.value, clock.now()) : found;
    if (!known.ok) return fail(loop, attempt, known.error);
    const { serial, location } = known.value.memory;
    if (serial < leastSerial) trust.verdict ??= restored(location, serial, leastSerial);
    if (trust.verdict !== null) return fail(loop, attempt, trust.verdict);
    keep(loop, known.value);
    loop.state = { ...loop.state, readEpochMs: clock.epochMs() };
    answer(loop, attempt, known.value);
  });
}

function takeIn(
  { known, self }: Loop,
  object: StoredObject | null,
  answeredAt: Instant,
): Result<Known, WitnessTrouble> {
  if (object === null) return known === null ? err(unasked) : ok(known);
  const context = { witness: self.address.text, answeredAt, known: known?.memory ?? null };
  const memory = readMemory(object, context);
  return memory.ok ? ok({ memory: memory.value, version: object.version }) : memory;
}

const unasked: WitnessTrouble = {
  code: 'witness-unreachable',
  message: 'the store answered "not modified" to a request without a condition',
};

const restored = (location: string, serial: number, seen: number): WitnessTrouble => ({
  code: 'witness-restored',
  message: `the object ${location} went back from version ${String(seen)} to ${String(serial)}, so it may have lost votes`,
});

function keep(loop: Loop, known: Known): void {
  loop.known = known;
  loop.trust.serial = Math.max(loop.trust.serial, known.memory.serial);
}

function answer(loop: Loop, attempt: Attempt, { memory, version }: Known): void {
  const { self, site, random, clock, last } = loop;
  const { messages, pace } = attempt;
  const moment = { now: clock.now(), epochMs: clock.epochMs() };
  const decision =
    last !== null && messages.length === 0 && isStillValid(loop, memory, moment.now)
      ? { ...last, next: null, answers: [] }
      : decide({ self, site, memory, last: last?.witness ?? null, messages, moment, random });
  if (decision.next === null && !loop.isWriteInDoubt) {
    takeEffect(loop, decision, memory);
    return endTurn(loop, messages.length === 0 ? 0 : pace.afterAnswerMs);
  }
  const next = decision.next ?? { ...memory, serial: memory.serial + 1 };
  write(loop, attempt, { ...decision, next }, version);
}

/** Most regular reads find nothing new, and a decision takes a look at every ticket. */
const isStillValid = ({ last, site }: Loop, { serial }: WitnessMemory, now: Instant): boolean =>
  last?.serial === serial &&
  last.lists === site.lists &&
  last.setup === site.setup &&
  (last.wakeAt === null || last.wakeAt > now);

function write(
  loop: Loop,
  attempt: Attempt,
  decision: Decision & { readonly next: WitnessMemory },
  version: string,
): void {
  const { pace, triesLeft } = attempt;
  const { next: memory } = decision;
  loop.freeAt = after(loop.clock.now(), pace.afterWriteMs);
  loop.store.write({ text: memoryText(memory), version, limitMs: pace.limitMs }, (written) => {
    if (!loop.isWanted()) return;
    const stored = written.ok ? written.value : null;
    if (written.ok && stored === null && triesLeft > 1)
      return read(loop, { ...attempt, triesLeft: triesLeft - 1 });
    loop.isWriteInDoubt = stored === null;
    if (stored === null) return fail(loop, attempt, written.ok ? alwaysRefused : written.error);
    if (loop.trust.verdict !== null) return fail(loop, attempt, loop.trust.verdict);
    keep(loop, { memory, version: stored });
    loop.state = { ...loop.state, writtenEpochMs: loop.clock.epochMs() };
    takeEffect(loop, decision, memory);
    endTurn(loop, 0);
  });
}

const alwaysRefused: WitnessTrouble = {
  code: 'witness-unreachable',
  message: `the store refused ${String(WRITE_TRIES)} writes in a row as conflicts`,
};

function takeEffect(loop: Loop, decision: Decision, { serial }: WitnessMemory): void {
  const { lists, setup } = loop.site;
  loop.last = { ...decision, lists, setup, serial };
  loop.state = { ...loop.state, trouble: decision.trouble, seen: decision.witness };
  loop.deliver(decision.answers);
}
