/** One member without a loop: bytes in, effects out, both clocks set by the test. */
import { assert } from '../../../../core/base/assert.ts';
import { instantOf, type Instant } from '../../../../core/base/instant.ts';
import type { MemberId } from '../../../../core/base/address.ts';
import { seededRandom } from '../../../../core/base/random.ts';
import type { RingConfig, RingMember } from '../../../../core/ring/config/model.ts';
import { onClientRequest } from '../../../../core/ring/member/client-requests.ts';
import type { MemberEffect } from '../../../../core/ring/member/effect.ts';
import {
  type Member,
  type Moment,
  type Recollection,
  createMember,
} from '../../../../core/ring/member/model.ts';
import type { ClusterTicket } from '../../../../core/ring/member/ports.ts';
import { onDatagram } from '../../../../core/ring/member/receive.ts';
import { onAlarm, startMember, stepTicket } from '../../../../core/ring/member/run-ticket.ts';
import { type TicketState, durableOf, initialState } from '../../../../core/ring/ticket/state.ts';
import type { AuthKey } from '../../../../core/ring/wire/authentication.ts';
import { encodeRequest, encodeRingMessage } from '../../../../core/ring/wire/encode.ts';
import type {
  ClientAnswer,
  ClientRequest,
  RingMessage,
  SenderInfo,
} from '../../../../core/ring/wire/message.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { blankMessage } from '../../../support/blank-message.ts';
import { keyOf } from '../wire/keys.ts';

export const key = keyOf('a secret of the desk');

export interface Desk {
  readonly member: Member;
  readonly config: RingConfig;
  readonly id: (host: string) => MemberId;
  /** Moves both clocks on and wakes the member. */
  readonly wait: (spanMs: number) => readonly MemberEffect[];
  readonly hear: (bytes: Uint8Array) => readonly MemberEffect[];
  /** A datagram of that peer, as it would send it now. */
  readonly bytes: (from: string, part: Partial<RingMessage>, agoMs?: number) => Uint8Array;
  readonly ask: (bytes: Uint8Array) => readonly MemberEffect[];
  readonly requestBytes: (request: ClientRequest, agoMs?: number) => Uint8Array;
  readonly moment: () => Moment;
}

export interface DeskOptions {
  readonly self?: string;
  readonly key?: AuthKey | null;
  readonly config?: RingConfig;
  readonly recollection?: Partial<Recollection>;
}

/** Started with a complete memory of nothing. */
export function openDesk(options: DeskOptions = {}): Desk {
  const config = options.config ?? ringConfig(2, 1, ['expire = 10', 'timeout = 1', 'retries = 3']);
  const desKey = options.key === undefined ? key : options.key;
  const hostOf = (host: string): RingMember => {
    const found = config.members[host.charCodeAt(0) - 65];
    assert(found !== undefined, `there is a host ${host}`);
    return found;
  };
  const setup = {
    config,
    self: hostOf(options.self ?? 'A'),
    key: desKey,
    random: seededRandom(3),
    formatTime: (epochMs: number) => new Date(epochMs).toISOString().slice(0, 19).replace('T', ' '),
  };
  const member = createMember(setup, options.recollection?.lists);
  let nowMs = 5_000_000;
  const epochMs = Date.UTC(2026, 10, 20, 12) - nowMs;
  const moment = (): Moment => ({ now: instantOf(nowMs), epochMs: epochMs + nowMs });
  const sentAt = (agoMs: number) => {
    const atMs = epochMs + nowMs - agoMs;
    return { secs: Math.floor(atMs / 1000), usecs: (atMs % 1000) * 1000 };
  };
  let connections = 0;
  startMember(member, moment(), {
    tickets: new Map(config.tickets.map(({ name }) => [name, durableOf(initialState)])),
    isSameBoot: true,
    isMemoryComplete: true,
    lastStart: 0,
    lists: null,
    cluster: new Map(config.tickets.map(({ name }) => [name, idle])),
    ...options.recollection,
  });
  const blank: RingMessage = {
    from: hostOf('B').id,
    command: 'status',
    ...blankMessage(config.tickets[0]?.name ?? ''),
  };
  return {
    member,
    config,
    id: (host) => hostOf(host).id,
    wait: (spanMs) => {
      nowMs += spanMs;
      return onAlarm(member, moment());
    },
    hear: (bytes) => onDatagram(member, moment(), bytes),
    bytes: (from, part, agoMs = 0) =>
      encodeRingMessage({ ...blank, from: hostOf(from).id, ...part }, sentAt(agoMs), desKey),
    ask: (bytes) => {
      connections += 1;
      return onClientRequest(member, moment(), { connection: connections }, bytes);
    },
    requestBytes: (request, agoMs = 0) => encodeRequest(request, sentAt(agoMs), desKey),
    moment,
  };
}

const idle: ClusterTicket = {
  granted: false,
  standby: false,
  owner: null,
  expiresEpochSecs: null,
  term: null,
  attributes: new Map(),
};

export const answersOf = (effects: readonly MemberEffect[]): readonly (ClientAnswer | null)[] =>
  effects.flatMap((effect) => (effect.kind === 'answer' ? [effect.answer] : []));

/** Results of the answers, texts as they are. */
export const resultsOf = (effects: readonly MemberEffect[]): readonly string[] =>
  answersOf(effects).map((answer) => {
    if (answer === null) return 'closed';
    return answer.form === 'text' ? answer.text : answer.result;
  });

export const sentOf = (effects: readonly MemberEffect[]): readonly RingMessage[] =>
  effects.flatMap((effect) => (effect.kind === 'send' ? [effect.message] : []));

/** Everything about a ticket that must not change by a refused message. */
export const ticketOf = (desk: Desk): unknown => desk.member.tickets.get('db')?.state;

/** Makes the state of the first ticket one that cannot be, as a fault of the program would; it freezes. */
export function breakTicket({ member, moment }: Desk): void {
  const [slot] = member.tickets.values();
  assert(slot !== undefined, 'the ring has a ticket');
  slot.state = { ...slot.state, role: 'leader', lease: null, promise: null };
  stepTicket(member, moment(), slot.config.name, { kind: 'wake' });
  assert(slot.state.frozen !== null, 'a leader without a promise is noticed');
}

/** Of a member that has won the ticket in term 3, with a lease until then. */
export const leading = (id: MemberId, until: Instant) =>
  ({
    role: 'leader',
    term: 3,
    vote: { term: 3, candidate: id },
    holder: { kind: 'member', id, term: 3, isReleased: false },
    promise: { to: id, term: 3, until, spanMs: 100_000 },
    lease: { term: 3, since: 3, stopMs: 0, until },
  }) as const satisfies Partial<TicketState>;

/** What a member shows in the given start and run. */
export const shownIn = ({ member }: Desk, start: number, run: number): SenderInfo => ({
  ...member.senderInfo,
  start,
  run,
});

/** Has that member acknowledge a heartbeat of now, from the given start and run. */
export function ackFrom(desk: Desk, from: string, start: number, run: number) {
  const [slot] = desk.member.tickets.values();
  assert(slot !== undefined, 'the ring has a ticket');
  const { now } = desk.moment();
  const options = now % 2 ** 32;
  const sent = { command: 'heartbeat', term: 0, nonce: options, sentAt: now } as const;
  const rest = { resendAt: now, resendsLeft: 0, stopMs: 0, acked: [], isCounted: true };
  slot.state = { ...slot.state, round: { ...sent, ...rest } };
  const ack = { command: 'ack', request: 'heartbeat', options } as const;
  return desk.hear(desk.bytes(from, { ...ack, senderInfo: shownIn(desk, start, run) }));
}

/** Two hosts run as member C. */
export function hearTwins(desk: Desk): void {
  ackFrom(desk, 'C', 4, 1);
  desk.wait(1);
  desk.hear(desk.bytes('C', { command: 'status', senderInfo: shownIn(desk, 5, 2) }));
  desk.wait(1);
  ackFrom(desk, 'C', 4, 1);
}
