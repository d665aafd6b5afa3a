/**
 * The types of booth's messages. Only the decoders and encoders handle their bytes.
 */
import type { MemberId } from '../../base/address.ts';
import type { AttributeFields, ExtendedRequest } from './extended-requests.ts';
import type { Handover } from './handover.ts';
import type { LeaseUnit } from './valid-for.ts';

/** Messages between members, over UDP. */
export type RingCommand =
  | 'status'
  | 'my-index'
  | 'req-vote'
  | 'vote-for'
  | 'heartbeat'
  | 'ack'
  | 'update'
  | 'revoke'
  | 'rejected';

/** Requests of clients, over TCP. */
export type ClientCommand =
  | 'list'
  | 'peers'
  | 'grant'
  | 'revoke-request'
  | 'attr-set'
  | 'attr-get'
  | 'attr-delete'
  | 'attr-list'
  | 'report';

/** Why an election, revoke or step-down happens. When a booth daemon repeats a message, the reason is `none`. */
export type Reason =
  'none' | 'admin' | 'ticket-lost' | 'reacquire' | 'step-down' | 'local-fail' | 'split';

/** Result codes in answers to clients and in `rejected`. */
export type ResultCode =
  | 'success'
  | 'async'
  | 'sync-success'
  | 'sync-fail'
  | 'busy'
  | 'more'
  | 'pending'
  | 'overgrant'
  | 'ticket-idle'
  | 'redirect'
  | 'invalid-argument'
  | 'failed'
  | 'auth-failed'
  | 'handler-failed'
  | 'prerequisite-failed'
  | 'no-attribute'
  | 'term-outdated'
  | 'term-still-valid'
  | 'you-are-outdated';

/** A message from one member to another about one ticket. */
export interface RingMessage {
  readonly from: MemberId;
  readonly command: RingCommand;
  /** In replies: the command that is answered. */
  readonly request: RingCommand | null;
  /**
   * 0 in messages of booth. A geobooth member sends a number here, which a marked receiver repeats in its reply. So a
   * late reply to an earlier message is recognised.
   */
  readonly options: number;
  readonly reason: Reason;
  readonly result: ResultCode;
  /** 1 to 63 bytes. */
  readonly ticket: string;
  /** The leader field; null for 0xFFFFFFFF. Its meaning depends on the command (docs/protocol.md#messages-between-members). */
  readonly leader: MemberId | null;
  /** 32-bit unsigned. */
  readonly term: number;
  /** The remaining lease, as on the wire. Its unit follows from the configuration (docs/protocol.md#ticket-payload). */
  readonly validFor: number;
  /** The sender follows rules R1 and R2: bit 8 of `opts`, which booth daemons ignore. */
  readonly isMarked: boolean;
  /**
   * The unit of `validFor`, which may differ from ours while configurations differ: bit 9 of `opts`. null: unknown,
   * because the message is not marked.
   */
  readonly leaseUnit: LeaseUnit | null;
  /** null: the sender does not run this release, or the ticket's name leaves no room for it. */
  readonly senderInfo: SenderInfo | null;
  /** Absent: the ticket is manual, or the sender or the receiver runs booth, or the sender runs a release before 0.1.0-third. */
  readonly handover?: Handover | undefined;
}

/** What a member shows of itself in each message, behind the ticket's name, where booth reads nothing. */
export interface SenderInfo {
  /** Digest of the member list on which every lease rests that it supports; anything else while it is bound (`showLists`). */
  readonly list: number;
  /** The other list that it counts on, or counted on before; 0: none (`ring/member/member-list.ts`). */
  readonly otherList: number;
  /** How often it has started with its journal; grows with each start. */
  readonly start: number;
  /** Drawn at each start, so two runs with one journal differ. */
  readonly run: number;
}

/** When a message was sent, by its sender's wall clock (docs/protocol.md#replay-protection); both 0 without authentication. */
export interface SentAt {
  readonly secs: number;
  readonly usecs: number;
}

/** Bits of `options` in client requests (docs/protocol.md#client-requests). */
export interface ClientOptions {
  /** `-F`. */
  readonly isImmediate: boolean;
  /** `-w`. */
  readonly isWaiting: boolean;
  /** `-C`. */
  readonly isWaitingForCommit: boolean;
  /** Of a grant: the last holder has stopped everything, as far as a move can find out. */
  readonly isHandedOver?: boolean;
  /** Of the grant of a move: it fails if an operator has revoked the ticket since the hand-over (R25). */
  readonly isUnlessRevoked?: boolean;
  /** Of a revoke: it is a hand-over to this site (R25). */
  readonly successor?: MemberId;
  /** Of a forced grant: if no quorum answers, the site runs the service without one (R22). */
  readonly isWithoutQuorum?: boolean;
}

/** A client's request, over TCP. */
export type ClientRequest =
  | { readonly command: 'list' | 'peers'; readonly from: MemberId }
  | {
      readonly command: 'report';
      readonly from: MemberId;
      /** Asks for history records that name an operator, from this number on (1 to 2^32 - 1); absent: none. */
      readonly historyFrom?: number;
    }
  | {
      readonly command: 'grant' | 'revoke-request';
      readonly from: MemberId;
      readonly ticket: string;
      readonly options: ClientOptions;
    }
  | {
      readonly command: 'keeper';
      readonly from: MemberId;
      /** The JSON of a `KeeperRequest`. */
      readonly text: string;
      /** Releases before 0.9.0 cannot read it then. */
      readonly isEncrypted?: boolean;
    }
  /** The sender's own report has changed. */
  | { readonly command: 'report-changed'; readonly from: MemberId }
  | (AttributeFields & { readonly from: MemberId; readonly ticket: string })
  | ExtendedRequest;

/**
 * More about why a request failed or waits. `local-fail`: the member cannot write its journal; `step-down`: another site
 * has not stopped its resources, or cannot stop them; `ticket-lost`: a silent site may still run them, and the members that
 * knew for how long have lost their journals; `admin`: the site can hold no more tickets; `split`: its copy of the data is
 * behind, or may be;
 * `reacquire`: too few members answer for a quorum. Only geobooth sends this, in a field that booth's clients ignore.
 */
export type AnswerReason = Extract<
  Reason,
  'local-fail' | 'reacquire' | 'step-down' | 'ticket-lost' | 'admin' | 'split'
>;

/** An answer to a client. docs/protocol.md#client-requests says which form answers which request. */
export type ClientAnswer =
  | {
      readonly form: 'header';
      readonly result: ResultCode;
      readonly reason?: AnswerReason;
      /** The time of a received `auth-failed`, which shows whose clock is wrong. */
      readonly sentAt?: SentAt;
    }
  | {
      readonly form: 'ticket';
      readonly result: ResultCode;
      readonly reason?: AnswerReason;
      readonly ticket: string;
      /** null: 0xFFFFFFFF on the wire. For an unknown ticket, the whole payload is zero. */
      readonly leader: MemberId | null;
      readonly term: number;
      readonly validFor: number;
    }
  | {
      readonly form: 'text';
      readonly command: 'result-list' | 'attr-get' | 'attr-list' | 'report';
      readonly text: string;
      /** Only a report can be, and only with a key. */
      readonly isEncrypted?: boolean;
    };

/** Why a message was refused. These names appear in logs, and each member counts them for each sender. */
export type RefusalReason =
  | 'too-short'
  | 'too-long'
  | 'bad-magic'
  | 'bad-version'
  | 'bad-length'
  | 'unknown-command'
  | 'unknown-code'
  | 'bad-ticket-name'
  | 'attribute-over-udp'
  | 'bad-attribute'
  | 'unknown-sender'
  | 'own-id'
  | 'not-authenticated'
  | 'bad-hash-id'
  | 'bad-mac'
  | 'needs-site-key'
  | 'too-old'
  | 'from-the-future'
  | 'replayed'
  | 'unknown-ticket'
  | 'unknown-leader'
  | 'not-a-site'
  | 'leader-is-not-sender'
  | 'lease-too-long'
  | 'term-jump'
  | 'runs-twice';
