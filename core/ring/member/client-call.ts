/** What all handlers of client requests share: the open request, and the forms of its answer. */
import type { LogEvent } from '../../base/log-event.ts';
import type { ClientAnswer, ResultCode } from '../wire/message.ts';
import type { AnswerEffect, MemberEffect } from './effect.ts';
import type { Member, Moment } from './model.ts';
import type { Client } from './client.ts';

export interface ClientCall {
  readonly member: Member;
  readonly moment: Moment;
  readonly connection: number;
  readonly client: Client;
}

/** At most so many grants and revokes wait for their outcome; more are refused. */
const PENDING_REQUESTS_MAX = 1024;

/** Returns the number of a request that waits for its outcome; null: too many wait already. */
export function openRequest({ member, connection }: ClientCall, ticket: string): number | null {
  if (member.requests.size >= PENDING_REQUESTS_MAX) return null;
  const id = member.nextRequest;
  member.nextRequest += 1;
  member.requests.set(id, { connection, ticket });
  return id;
}

export const headerAnswer = (result: ResultCode): ClientAnswer => ({ form: 'header', result });

export const invalidArgument: ClientAnswer = headerAnswer('invalid-argument');

export const finalAnswer = (
  { connection }: Pick<ClientCall, 'connection'>,
  answer: ClientAnswer | null,
): AnswerEffect => ({
  kind: 'answer',
  ticket: null,
  connection,
  answer,
  isFinal: true,
});

export const textAnswer = (
  call: ClientCall,
  command: 'result-list' | 'attr-get' | 'attr-list',
  text: string,
): AnswerEffect => finalAnswer(call, { form: 'text', command, text });

export const eventEffect = (
  ticket: string | null,
  level: LogEvent['level'],
  name: string,
  message: string,
): MemberEffect => ({
  kind: 'event',
  ticket,
  event: { level, event: name, message, fields: ticket === null ? {} : { ticket } },
});
