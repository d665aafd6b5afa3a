/** Gives a ticket the outcome of effects that could not be performed, because its journal record was not written (R3). */
import type { MemberEffect } from '../../ring/member/effect.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { HandlerExit } from '../../ring/member/ports.ts';
import { stepTicket } from '../../ring/member/run-ticket.ts';
import type { ClientAnswer } from '../../ring/wire/message.ts';
import { answerClient, type Speaker } from '../network/send-messages.ts';

export function handlerExited(member: Member, moment: Moment, ticket: string, exit: HandlerExit) {
  const isSuccess = exit.code === 0;
  return stepTicket(member, moment, ticket, {
    kind: 'handler-exited',
    isSuccess,
    detail: exit.detail,
  });
}

const journalFailed: ClientAnswer = { form: 'header', result: 'failed', reason: 'local-fail' };

/** Reports the failure of an effect that was dropped because its journal record was not written. */
export function giveUp(loop: Speaker, effect: MemberEffect): readonly MemberEffect[] {
  const { ports } = loop.options;
  const moment: Moment = { now: ports.clock.now(), epochMs: ports.clock.epochMs() };
  const detail = 'the journal could not be written';
  switch (effect.kind) {
    case 'commit': {
      const { ticket, sequence } = effect;
      return stepTicket(loop.member, moment, ticket, {
        kind: 'committed',
        sequence,
        failure: detail,
      });
    }
    case 'run-handler':
      return handlerExited(loop.member, moment, effect.ticket, { code: null, detail });
    case 'answer':
      // Interim answers are repeated anyway, but the client must get a final one (R17).
      if (effect.isFinal) answerClient(loop, { ...effect, answer: journalFailed });
      return [];
    default:
      return [];
  }
}
