/**
 * What the daemon has to do for a member, in this order. Effects of one ticket wait for each `persist` in
 * front of them; effects of different tickets never wait for each other (R3, R13).
 */
import type { Client } from './client.ts';
import type { LogEvent } from '../../base/log-event.ts';
import type { MemberId } from '../../base/address.ts';
import type { PersistEffect } from '../ticket/effect.ts';
import type { ClientAnswer, RingMessage } from '../wire/message.ts';
import type { HandlerRun, TicketCommit } from './ports.ts';

export type MemberEffect =
  | (PersistEffect & { readonly ticket: string })
  | {
      readonly kind: 'send';
      readonly ticket: string;
      readonly to: readonly MemberId[];
      readonly message: RingMessage;
      readonly isResend: boolean;
    }
  | {
      readonly kind: 'commit';
      readonly ticket: string;
      readonly sequence: number;
      readonly change: TicketCommit;
    }
  | { readonly kind: 'renew'; readonly ticket: string; readonly change: TicketCommit }
  | { readonly kind: 'run-handler'; readonly ticket: string; readonly run: HandlerRun }
  | { readonly kind: 'stop-handler'; readonly ticket: string }
  | AnswerEffect
  | {
      readonly kind: 'store-attribute';
      readonly ticket: string;
      readonly connection: number;
      readonly name: string;
      /** null: remove it. */
      readonly value: string | null;
    }
  /** Answer with a report of this member, which the daemon makes. */
  | {
      readonly kind: 'report';
      readonly ticket: null;
      readonly connection: number;
      /** null: without its history. */
      readonly historyFrom: number | null;
      readonly client: Client;
    }
  /** Answer a request of a keeper, or for one. */
  | {
      readonly kind: 'keeper';
      readonly ticket: null;
      readonly connection: number;
      readonly text: string;
      readonly client: Client;
    }
  /** Another member announces that its report has changed. */
  | { readonly kind: 'peer-changed'; readonly ticket: null; readonly peer: MemberId }
  /** Write to the journal whom this member counts on (R18). */
  | { readonly kind: 'remember-lists'; readonly ticket: null }
  | { readonly kind: 'event'; readonly ticket: string | null; readonly event: LogEvent };

export interface AnswerEffect {
  readonly kind: 'answer';
  /** The answer waits for the journal entries of this ticket; null: it waits for nothing. */
  readonly ticket: string | null;
  readonly connection: number;
  /** null: close the connection without an answer. */
  readonly answer: ClientAnswer | null;
  readonly isFinal: boolean;
}
