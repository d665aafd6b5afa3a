/**
 * Decides how the client of a grant or revoke reacts to each answer: wait,
 * ask another member, or end with a message and an exit code.
 *
 * Differs from booth: after the third interim answer without `-w` it exits with 3, not 0.
 * Differs from booth: a grant never follows a redirect (the other site would get the ticket, not the one
 * that the operator chose) and does not count "not owned" as a success.
 */
import type { MemberId } from '../base/address.ts';
import type { AnswerReason, ResultCode } from '../ring/wire/message.ts';
import { exitCode, type ExitCode } from './exit-code.ts';
import { secondsText } from '../base/span.ts';

export interface AskedChange {
  readonly change: 'grant' | 'revoke';
  /** As typed, or the only ticket of the configuration. */
  readonly ticket: string;
  readonly isWaiting: boolean;
  readonly isWaitingForCommit: boolean;
  /** The grant is a step of a move. */
  readonly isHandedOver?: boolean | undefined;
}

/** How a change ended, as `--output-format json` shows it. */
export type ChangeOutcome =
  'succeeded' | 'commit-pending' | 'not-owned' | 'accepted' | 'undecided' | 'failed';

export type ChangeReaction =
  | {
      readonly kind: 'wait';
      readonly comment: string | null;
      /** The longest wait; null: unknown. */
      readonly leftMs: number | null;
    }
  | { readonly kind: 'redirect'; readonly to: MemberId }
  | ChangeEnd;

export interface ChangeEnd {
  readonly kind: 'end';
  readonly outcome: ChangeOutcome;
  readonly exit: ExitCode;
  readonly level: 'info' | 'error';
  readonly comment: string;
  /** The answer cannot say why the handler failed, but the report of that site does. */
  readonly hasHandlerFailed?: boolean;
}

/** Without `-w`, the third interim answer ends the request. */
const MAX_INTERIM_ANSWERS = 3;
/** Normally there is at most one redirect; more mean that members disagree about the leader. */
export const MAX_REDIRECTS = 3;

/** Answers received so far, over all connections of the request. */
export interface ChangeProgress {
  readonly interimAnswers: number;
}

export interface HeardAnswer {
  readonly result: ResultCode;
  readonly leader: MemberId | null;
  readonly reason?: AnswerReason;
  /** Address of the leader, if it is a member of this host's configuration. */
  readonly holder?: string;
  /** Address of the site that answers. */
  readonly site?: string;
  /** How long the lease lasts, or the wait for another site. */
  readonly leftMs?: number;
}

/** The reaction to one answer, which `progress` does not count yet. */
export function reactToAnswer(
  asked: AskedChange,
  answer: HeardAnswer,
  progress: ChangeProgress,
): ChangeReaction {
  if (answer.result === 'more') return reactToInterim(asked, answer, progress);
  if (answer.result === 'pending') return reactToPending(asked, answer, progress);
  if (answer.result === 'redirect') return reactToRedirect(asked, answer.leader);
  if (answer.reason === 'local-fail') return failedChange(withoutJournal(asked));
  if (answer.reason === 'step-down') return failedChange(withoutStop(asked));
  if (answer.reason === 'reacquire')
    return failedChange(
      `grant of ticket "${asked.ticket}" failed: ${withoutQuorum(asked, answer)}`,
    );
  if (answer.reason === 'split') return failedChange(withoutData(asked));
  if (answer.reason === 'ticket-lost' && answer.result === 'failed')
    return failedChange(withoutMemory(asked));
  if (answer.reason === 'admin' && answer.result === 'failed')
    return failedChange(withoutRoom(asked));
  if (answer.result === 'overgrant') return reactToHeld(asked, answer);
  return finalReaction(asked, answer.result);
}

function reactToInterim(
  asked: AskedChange,
  answer: HeardAnswer,
  progress: ChangeProgress,
): ChangeReaction {
  const { reason, leftMs = 0 } = answer;
  const count = progress.interimAnswers + 1;
  if (reason === 'step-down' && (asked.isWaiting || count < MAX_INTERIM_ANSWERS)) {
    const comment = `waiting until the resources have stopped at the other site, ${atMost(leftMs)} if it stops answering ...`;
    return { kind: 'wait', comment, leftMs };
  }
  // The interim answer has no field for the reason, for example that the cluster cannot store a revoke.
  const why =
    reason === 'reacquire'
      ? withoutQuorum(asked, answer)
      : `"geo booth ticket explain ${asked.ticket}" shows the reason`;
  if (asked.isWaiting || count < MAX_INTERIM_ANSWERS) {
    const comments = new Map([
      [1, `${asked.change} request sent, waiting for the result ...`],
      [MAX_INTERIM_ANSWERS, `still waiting; ${why}`],
    ]);
    return { kind: 'wait', comment: comments.get(count) ?? null, leftMs: null };
  }
  return {
    kind: 'end',
    outcome: 'undecided',
    exit: exitCode.undecided,
    level: 'info',
    comment: `the outcome of the ${asked.change} of ticket "${asked.ticket}" is not known yet; ${why}, "booth list" later shows the holder; -w waits for the outcome`,
  };
}

const atMost = (leftMs: number): string => `at most ${secondsText(leftMs, Math.ceil)}`;

/** booth gives no reason, and the lease as the time that is left. */
function reactToPending(
  asked: AskedChange,
  { reason, leftMs = 0 }: HeardAnswer,
  progress: ChangeProgress,
): ChangeReaction {
  if (asked.isWaitingForCommit) {
    const isKnown = reason === 'step-down';
    const end = isKnown ? `, ${atMost(leftMs)}` : '';
    const comment = `${asked.change} accepted, waiting until the cluster has stored the ticket${end} ...`;
    const isFirst = progress.interimAnswers === 0;
    return { kind: 'wait', comment: isFirst ? comment : null, leftMs: isKnown ? leftMs : null };
  }
  return end(
    'commit-pending',
    `${asked.change} succeeded; the cluster has not stored the ticket yet`,
  );
}

function reactToRedirect(asked: AskedChange, leader: MemberId | null): ChangeReaction {
  if (asked.change === 'grant') {
    return failedChange(
      `the grant was refused, because the site refers to another site; to grant ticket "${asked.ticket}" to that one, name it with -s`,
    );
  }
  return leader === null
    ? failedChange(
        `the site does not hold ticket "${asked.ticket}" and does not say which site does; see "booth list" and try again`,
      )
    : { kind: 'redirect', to: leader };
}

function reactToHeld(
  { ticket, isHandedOver }: AskedChange,
  { holder, site }: HeardAnswer,
): ChangeEnd {
  const where = holder === undefined ? ' ("booth list" shows the site)' : ` to ${holder}`;
  const isThere = holder !== undefined && holder === site;
  // The target of a move takes the ticket by itself if the grant comes late (R25).
  if (isHandedOver === true)
    return isThere
      ? end('succeeded', 'grant succeeded')
      : failedChange(
          `${site ?? 'the target'} says that ticket "${ticket}" is still granted${where}; if it has missed the revoke, check that UDP packets reach it: geo status`,
        );
  const next = isThere ? '' : `; to move it: geo move ${ticket} ${site ?? 'SITE'}`;
  return failedChange(`ticket "${ticket}" is already granted${where}${next}`);
}

const withoutQuorum = ({ ticket }: AskedChange, { site = 'SITE' }: HeardAnswer): string =>
  `no quorum votes for that site; if the other members are lost and stay switched off: geo grant ${ticket} ${site} --force --without-quorum`;

const withoutStop = ({ ticket }: AskedChange): string =>
  `grant of ticket "${ticket}" failed: another site has lost the ticket, but its resources do not stop there (a failed stop, maintenance mode or an unmanaged resource); "geo booth ticket explain ${ticket}" names the site; ${FORCE_ADVICE}`;

const withoutMemory = ({ ticket }: AskedChange): string =>
  `grant of ticket "${ticket}" failed: another site does not answer, and too many members have lost their journals to know how long its resources may run; ${FORCE_ADVICE}`;

const withoutData = ({ ticket }: AskedChange): string =>
  `grant of ticket "${ticket}" refused: the copy of the data at that site is behind, or too few members know whether it is; "geo booth ticket explain ${ticket}" shows the copies; if the site with the newest data is lost permanently, repeat the grant with -F (geo: --force), which loses the writes that only that site has`;

const FORCE_ADVICE =
  'make sure that they have stopped, then repeat the grant with -F (geo: --force)';

const withoutRoom = ({ ticket }: AskedChange): string =>
  `grant of ticket "${ticket}" refused: the site holds as many tickets as its cluster can revoke in time; grant it to another site, or raise expire in booth.conf`;

const withoutJournal = ({ change, ticket }: AskedChange): string =>
  `${change} of ticket "${ticket}" failed: the site cannot write its journal, and neither votes nor renews until it can; free disk space in its state directory, or see the reason in the log of its daemon`;

function finalReaction(asked: AskedChange, result: ResultCode): ChangeReaction {
  const { change, ticket } = asked;
  switch (result) {
    case 'success':
    case 'sync-success':
      return end('succeeded', `${change} succeeded`);
    case 'async':
      return end(
        'accepted',
        `${change} request accepted; the outcome follows later, see "booth list"`,
      );
    case 'ticket-idle':
      return change === 'revoke'
        ? end('not-owned', `ticket "${ticket}" is not owned by any site`)
        : failedChange(
            `the site answered the grant of ticket "${ticket}" with "not owned"; see "booth list"`,
          );
    case 'handler-failed':
      return {
        ...failedChange(
          `${change} denied: the before-acquire-handler of ticket "${ticket}" failed`,
        ),
        hasHandlerFailed: true,
      };
    case 'prerequisite-failed':
      return failedChange(`${change} denied: attr-prereq of ticket "${ticket}" is not met`);
    case 'failed':
      return failedChange(
        `${change} failed: another grant, revoke or election of ticket "${ticket}" is in progress, or the cluster of the site refused; the log of that site's daemon has the reason`,
      );
    default:
      return failedChange(describeFailure(result, { what: change, ticket, attribute: '' }));
  }
}

/** Message for a result that means failure for any request. */
export function describeFailure(
  result: ResultCode,
  asked: { readonly what: string; readonly ticket: string; readonly attribute: string },
): string {
  if (result === 'invalid-argument') {
    return asked.ticket === ''
      ? `the site does not support the request "${asked.what}"`
      : `ticket "${asked.ticket}" does not exist`;
  }
  if (result === 'auth-failed')
    return 'authentication failed; compare the clocks and the authfiles of both hosts';
  if (result === 'no-attribute') return `attribute "${asked.attribute}" not set`;
  if (result === 'failed' || result === 'sync-fail') return `${asked.what} failed`;
  return `the site answered ${asked.what} with an unexpected code (${result})`;
}

const end = (outcome: ChangeOutcome, comment: string): ChangeEnd => ({
  kind: 'end',
  outcome,
  exit: exitCode.success,
  level: 'info',
  comment,
});

/** The end of a failed change; the comment has the reason. */
export const failedChange = (comment: string): ChangeEnd => ({
  kind: 'end',
  outcome: 'failed',
  exit: exitCode.failure,
  level: 'error',
  comment,
});
