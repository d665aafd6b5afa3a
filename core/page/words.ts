/** How the page writes states, times and spans. */
import type { Readiness, VerdictState } from '../ring/view/explanation.ts';
import type { Severity } from '../base/problem.ts';
import { spanText } from '../base/span.ts';

interface StateWords {
  /** Distinguishes the states without colours. */
  readonly mark: string;
  readonly word: string;
}

const stateWords: Readonly<Record<VerdictState, StateWords>> = {
  up: { mark: '●', word: 'up' },
  starting: { mark: '◔', word: 'starting' },
  stopping: { mark: '◕', word: 'stopping' },
  partly: { mark: '▲', word: 'partly down' },
  down: { mark: '✖', word: 'down' },
  nobody: { mark: '○', word: 'not held' },
  unknown: { mark: '?', word: 'unknown here' },
};

/** What is in the way of one ticket. */
type Findings = Readiness['findings'];

export const isMoving = (findings: Findings): boolean =>
  findings.some(({ state }) => state === 'being-moved');

type Ticket = Readiness['tickets'][number];

/** From the silence of the holder until the service starts at a site that takes over without an operator. */
export function isFailingOver({ standing, failover, since, verdict }: Ticket): boolean {
  if (verdict?.state === 'starting')
    return since?.by === 'failover' && standing === 'commit-pending';
  const isLost = ['holder-silent', 'unheld', 'electing'].includes(standing);
  return isLost && (failover?.obstacle === null || failover?.unreadySites !== undefined);
}

/** The findings that the verdict does not include already. */
export const beyondVerdict = (verdict: Ticket['verdict'], findings: Findings): Findings =>
  findings.filter(({ state }) => state !== 'failover-paused' || verdict?.explainsPause !== true);

/** Only a protected service is green. */
export const toneOf = ({ verdict, level }: Ticket): Severity =>
  level === 'unprotected' && urgency(verdict) === 0 ? 'warning' : (verdict?.weight ?? 'notice');

/** The verdict in a word or two; some states have a better one in what else is known. */
export function wordsOf(ticket: Ticket, findings: Findings): StateWords {
  const { verdict, standing } = ticket;
  const state = verdict?.state ?? 'unknown';
  if (state === 'starting' && isMoving(findings)) return { mark: '◆', word: 'moving' };
  if (state === 'unknown' && findings.some((one) => one.state === 'failover-paused'))
    return { mark: '▲', word: 'not failing over' };
  if (isFailingOver(ticket)) return { mark: '▲', word: 'failing over' };
  if (standing === 'held-twice' && state === 'up') return { mark: '▲', word: 'held twice' };
  return state === 'up' ? wordsWhileUp(ticket) : stateWords[state];
}

function wordsWhileUp({ verdict, level, failover, withoutQuorum }: Ticket): StateWords {
  if (withoutQuorum !== undefined && verdict?.text.startsWith('DANGER') !== true)
    return { mark: '▲', word: 'up without a quorum' };
  if (verdict?.weight === 'error') return { mark: '▲', word: 'in danger' };
  if (verdict?.isFailing === true) return { mark: '▲', word: 'up, but failing repeatedly' };
  if (level === 'unprotected') return { mark: '▲', word: 'up, but unprotected' };
  if (failover?.obstacle?.cause === 'unconfirmed')
    return { mark: '▲', word: 'up, but failover is not confirmed' };
  if (level === 'unknown') return stateWords.unknown;
  return urgency(verdict) > 0 ? { mark: '▲', word: 'up, with a warning' } : stateWords.up;
}

/** 0: nothing to do. */
export const urgency = ({ weight }: { readonly weight: Severity } = { weight: 'good' }): number =>
  weight === 'error' ? 2 : weight === 'warning' ? 1 : 0;

const clock: Intl.DateTimeFormatOptions = { hour: '2-digit', minute: '2-digit' };
const today: Intl.DateTimeFormatOptions = { ...clock, second: '2-digit' };
const otherDay: Intl.DateTimeFormatOptions = {
  ...clock,
  weekday: 'short',
  day: 'numeric',
  month: 'short',
};

/** `14:02:31` for today, else `Mon 14 Dec, 14:02`. */
export function timeText(epochMs: number, nowEpochMs: number): string {
  const date = new Date(epochMs);
  const isToday = date.toDateString() === new Date(nowEpochMs).toDateString();
  return date.toLocaleString('en-GB', isToday ? today : otherDay);
}

/** Whole seconds, so that a countdown does not flicker. */
export const leftText = (ms: number): string =>
  ms < 120_000 ? `${String(Math.max(0, Math.ceil(ms / 1000)))} s` : spanText(ms);
