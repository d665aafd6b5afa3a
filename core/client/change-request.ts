/**
 * Sends a grant or revoke to a site, follows redirects, and waits for the outcome as long as the operator
 * wants.
 *
 * Differs from booth: waiting has a limit. Without `-w`, a site that falls silent after it accepted the
 * request ends the command as "not decided"; with `-w`, the client waits as long as a lease and its
 * acquire-after can last, plus any wait that the site announces.
 */
import type { MemberId } from '../base/address.ts';
import type { Problem, Result } from '../base/problem.ts';
import type { RingConfig, RingMember } from '../ring/config/model.ts';
import type { ClientAnswer, ClientOptions, ClientRequest } from '../ring/wire/message.ts';
import { msOfValidFor } from '../ring/wire/valid-for.ts';
import {
  failedChange,
  MAX_REDIRECTS,
  reactToAnswer,
  type AskedChange,
  type ChangeEnd,
  type ChangeReaction,
  type HeardAnswer,
} from './change-reaction.ts';
import { silence, type Conversation, type Dial } from './dial.ts';
import { exitCode } from './exit-code.ts';

export interface ChangeQuestion {
  readonly change: 'grant' | 'revoke';
  readonly ticket: string;
  readonly options: ClientOptions;
  readonly server: RingMember;
  /** The member in whose name the client sends. */
  readonly from: MemberId;
  /** A revoke is not passed on to the site that holds the ticket instead. */
  readonly isOnlyThere?: boolean;
  /** null: a limit that fits the ticket. */
  readonly requestTimeoutMs: number | null;
}

export interface ChangeReport extends Omit<ChangeEnd, 'kind'> {
  /** The member that gave the last answer. */
  readonly server: RingMember;
}

/** Called while the client waits, with a message for the operator or null, and the longest wait if it is known. */
export type Comment = (text: string | null, leftMs: number | null) => void;

/** Resolves when the change has ended, or when its outcome is still unknown after the wait. */
export async function requestChange(
  question: ChangeQuestion,
  ring: { readonly config: RingConfig; readonly dial: Dial },
  comment: Comment,
): Promise<ChangeReport> {
  let server = question.server;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    const conversation = ring.dial(server, requestOf(question));
    const reaction = await converse(question, { ...ring, server, conversation }, comment);
    conversation.close();
    if (reaction.kind === 'end') return { ...reaction, server };
    const next = ring.config.members.find((member) => member.id === reaction.to);
    if (next === undefined) {
      const text = `${server.address.text} refers to a member that is not in ${ring.config.path}: compare booth.conf on both hosts`;
      return { ...failedChange(text), server };
    }
    if (question.isOnlyThere === true)
      return { ...failedChange(`${next.address.text} holds ticket "${question.ticket}"`), server };
    server = next;
  }
  const text = `the sites disagree about who holds ticket "${question.ticket}" (more than ${MAX_REDIRECTS} redirects): try again, or compare "booth list -s SITE" for each site`;
  return { ...failedChange(text), server };
}

interface Talk {
  readonly config: RingConfig;
  readonly server: RingMember;
  readonly conversation: Conversation;
}

/** Reads the answers of one connection until the outcome or a redirect. */
async function converse(
  question: ChangeQuestion,
  talk: Talk,
  comment: Comment,
): Promise<Exclude<ChangeReaction, { kind: 'wait' }>> {
  const asked: AskedChange = { ...question, ...question.options };
  const limits = silenceLimits(question, talk.config);
  // The wait for the stops of another site can be much longer than the settings of the ticket suggest.
  let announcedMs = 0;
  for (let interimAnswers = 0; ; interimAnswers += 1) {
    const limitMs = interimAnswers === 0 ? limits.firstMs : limits.laterMs + announcedMs;
    const answer = await talk.conversation.next(limitMs);
    if (!answer.ok) return failureOf(answer.error, asked, interimAnswers);
    const heard = readAnswer(answer, talk);
    const reaction = reactToAnswer(asked, heard, { interimAnswers });
    if (reaction.kind !== 'wait') return reaction;
    if (question.requestTimeoutMs === null) announcedMs = reaction.leftMs ?? 0;
    comment(reaction.comment, reaction.leftMs);
  }
}

function readAnswer(
  { value }: Extract<Result<ClientAnswer, Problem>, { ok: true }>,
  { config: { leaseUnit, members }, server }: Talk,
): HeardAnswer {
  if (value.form === 'text') return { result: 'success', leader: null };
  const { result, reason } = value;
  const why = reason === undefined ? {} : { reason };
  if (value.form === 'header') return { result, leader: null, ...why };
  const { leader, validFor } = value;
  const holder = members.find(({ id }) => id === leader)?.address.text;
  return {
    result,
    leader,
    site: server.address.text,
    leftMs: msOfValidFor(validFor, leaseUnit),
    ...(holder === undefined ? {} : { holder }),
    ...why,
  };
}

const requestOf = (question: ChangeQuestion): ClientRequest => ({
  command: question.change === 'grant' ? 'grant' : 'revoke-request',
  from: question.from,
  ticket: question.ticket,
  options: question.options,
});

/** Timing of tickets that are not in this host's configuration: booth's defaults. */
const defaults = { expireMs: 600_000, acquireAfterMs: 0, timeoutMs: 5_000, retries: 10 };
/** Long, because a booth daemon does not answer while its crm_ticket runs. */
const FIRST_ANSWER_MS = 30_000;

function silenceLimits(
  question: ChangeQuestion,
  config: RingConfig,
): { readonly firstMs: number; readonly laterMs: number } {
  const ticket = config.tickets.find(({ name }) => name === question.ticket) ?? defaults;
  const electionMs = ticket.timeoutMs * (ticket.retries + 1);
  const patientMs = ticket.expireMs + ticket.acquireAfterMs + electionMs;
  const laterMs = FIRST_ANSWER_MS + (question.options.isWaiting ? patientMs : ticket.timeoutMs);
  return {
    firstMs: question.requestTimeoutMs ?? FIRST_ANSWER_MS,
    laterMs: question.requestTimeoutMs ?? laterMs,
  };
}

/** A request that was sent may have been carried out, even if no answer came. */
function failureOf(found: Problem, asked: AskedChange, interimAnswers: number): ChangeEnd {
  const isCutShort = [silence, 'closed-early', 'connection-lost'].includes(found.code);
  if (interimAnswers === 0 && !isCutShort) return failedChange(found.message);
  if (interimAnswers === 0 || found.code !== silence) {
    return failedChange(
      `${found.message}; the outcome of the ${asked.change} is unknown, see "geo status"`,
    );
  }
  return {
    kind: 'end',
    outcome: 'undecided',
    exit: exitCode.undecided,
    level: 'info',
    comment: `the outcome of the ${asked.change} of ticket "${asked.ticket}" is not known yet: ${found.message}; see "booth list" later`,
  };
}
