/** Sends requests that need only one answer: list, peers and the geostore operations. */
import type { RingMember } from '../ring/config/model.ts';
import type { ClientAnswer, ClientRequest } from '../ring/wire/message.ts';
import { describeFailure } from './change-reaction.ts';
import { type Dial, REQUEST_MS } from './dial.ts';
import { exitCode, type ExitCode } from './exit-code.ts';
import type { Problem } from '../base/problem.ts';

export type TextReport =
  | { readonly isDone: true; readonly text: string; readonly comment: string | null }
  | {
      readonly isDone: false;
      readonly exit: ExitCode;
      readonly comment: string;
      /** Why no answer arrived; absent: the member answered with a failure. */
      readonly problem?: Problem;
    };

type SettledRequest = Exclude<ClientRequest, { command: 'grant' | 'revoke-request' }>;

const MAX_INTERIM_ANSWERS = 3;

/** Sends the request once; like booth, waits through at most two interim answers. */
export async function requestText(
  request: SettledRequest,
  server: RingMember,
  ways: { readonly dial: Dial; readonly requestTimeoutMs: number | null },
): Promise<TextReport> {
  const conversation = ways.dial(server, request);
  try {
    for (let interimAnswers = 0; interimAnswers < MAX_INTERIM_ANSWERS; interimAnswers += 1) {
      const answer = await conversation.next(ways.requestTimeoutMs ?? REQUEST_MS);
      if (!answer.ok) return { ...failed(answer.error.message), problem: answer.error };
      const report = judge(request, server, answer.value);
      if (report !== null) return report;
    }
  } finally {
    conversation.close();
  }
  const comment = `${server.address.text} gave no definite answer to ${nameOf(request)}`;
  return { isDone: false, exit: exitCode.unknownSite, comment };
}

/** null: an interim answer. */
function judge(
  request: SettledRequest,
  server: RingMember,
  answer: ClientAnswer,
): TextReport | null {
  if (answer.form === 'text') return { isDone: true, text: answer.text, comment: null };
  if (answer.result === 'more') return null;
  if (answer.result === 'async') {
    return { isDone: true, text: '', comment: 'request accepted; the outcome follows later' };
  }
  if (answer.result === 'success' || answer.result === 'sync-success') {
    return { isDone: true, text: '', comment: null };
  }
  const asked = {
    what: nameOf(request),
    ticket: 'ticket' in request ? request.ticket : '',
    attribute: 'attribute' in request ? request.attribute : '',
  };
  return failed(`${server.address.text}: ${describeFailure(answer.result, asked)}`);
}

/** The operation as the operator types it. */
const nameOf = (request: SettledRequest): string => request.command.replace(/^attr-/, '');

const failed = (comment: string): TextReport & { isDone: false } => ({
  isDone: false,
  exit: exitCode.failure,
  comment,
});
