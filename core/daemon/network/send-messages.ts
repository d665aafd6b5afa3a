/** Sends what a member has to say: messages to other members, and answers to clients. */
import { isWitness } from '../../ring/config/witness-address.ts';
import type { MemberEffect } from '../../ring/member/effect.ts';
import type { Member } from '../../ring/member/model.ts';
import type { MemberPorts } from '../../ring/member/ports.ts';
import { messageFor } from '../../ring/member/handover-on-wire.ts';
import { keysTo } from '../../ring/member/key-rotation.ts';
import { encodeAnswer, encodeRingMessage } from '../../ring/wire/encode.ts';
import type { ClientAnswer, SentAt } from '../../ring/wire/message.ts';
import { nextSentAt } from '../../ring/wire/sent-at.ts';
import type { Witnesses } from '../witness/in-member-loop.ts';

export interface Speaker {
  readonly options: { readonly ports: MemberPorts };
  readonly member: Member;
  readonly witnesses: Witnesses;
  /** The time in the last message; it differs in each. */
  sentAt: SentAt | null;
}

export function sendMessage(
  speaker: Speaker,
  effect: Extract<MemberEffect, { kind: 'send' }>,
): void {
  const { ports } = speaker.options;
  for (const to of effect.to) {
    const peer = speaker.member.peers.get(to);
    if (peer === undefined) continue;
    const message = messageFor(peer, effect.message);
    if (isWitness(peer.member)) speaker.witnesses.ask(to, message);
    else
      for (const key of keysTo(speaker.member, to, ports.clock.now()))
        ports.datagrams.send(peer.member, encodeRingMessage(message, stamp(speaker), key));
    peer.sent += 1;
    if (effect.isResend) peer.resends += 1;
  }
}

export function answerClient(
  speaker: Speaker,
  effect: Extract<MemberEffect, { kind: 'answer' }>,
): void {
  const { ports } = speaker.options;
  const { setup, clientKeys } = speaker.member;
  const key = clientKeys.get(effect.connection) ?? setup.key;
  if (effect.isFinal) clientKeys.delete(effect.connection);
  const sender = { from: setup.self.id, sentAt: stamp(speaker), key };
  const bytes = effect.answer === null ? new Uint8Array(0) : encodeAnswer(effect.answer, sender);
  ports.clients.answer(effect.connection, bytes, effect.isFinal);
}

export function answerWithReport(
  speaker: Speaker,
  effect: Extract<MemberEffect, { kind: 'report' | 'keeper' }>,
): void {
  const { connection, client } = effect;
  const { report } = speaker.options.ports;
  const settle = (text: string | null, needsSiteKey = false): void => {
    const answer: ClientAnswer =
      text === null
        ? { form: 'header', result: needsSiteKey ? 'auth-failed' : 'failed' }
        : { form: 'text', command: 'report', text, isEncrypted: client.wantsEncrypted };
    answerClient(speaker, { kind: 'answer', ticket: null, connection, answer, isFinal: true });
  };
  if (report === undefined) settle(null);
  else if (effect.kind === 'keeper') report.serveKeeper(effect.text, client, settle);
  else report.ask(settle, effect.historyFrom);
}

function stamp(speaker: Speaker): SentAt {
  speaker.sentAt = nextSentAt(speaker.sentAt, speaker.options.ports.clock.epochMs());
  return speaker.sentAt;
}
