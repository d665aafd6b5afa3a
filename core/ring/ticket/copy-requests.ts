/** Requests to the holder to change the record of copies. Each succeeds only when a quorum has stored it (R20). */
import type { MemberId } from '../../base/address.ts';
import { isBehind, isNewer } from '../wire/copies.ts';
import type { ResultCode } from '../wire/message.ts';
import { storeCopies } from './copies.ts';
import { announceFloor, storeFloor } from './floor.ts';
import type { CopyInput, PeerMessage } from './input.ts';
import { sendHeartbeat, standAbove } from './leader-renewal.ts';
import type { CopyChange, CopyRequest } from './requests.ts';
import { type Turn, answer, change, isSiteId, nameOf, tell } from './turn.ts';

/** Even a request that changes nothing is stored again: an earlier change to the contrary may be on its way. */
export function onCopyRequest(turn: Turn, input: CopyInput): void {
  const { request, wanted } = input;
  const refusal = refusalOf(turn, input);
  if (refusal !== null) return answer(turn, request, refusal, true);
  const { copies, floor, term, copyRequests } = turn.state;
  const writtenTerm = Math.max(copies?.term ?? 0, floor?.term ?? 0);
  if (writtenTerm > term) {
    answer(turn, request, 'failed', true);
    return standAbove(turn, writtenTerm);
  }
  if (wanted.kind === 'next-floor') {
    store(turn, wanted);
    announceFloor(turn);
    return answer(turn, request, 'success', true);
  }
  const isSameSubject = (open: CopyRequest): boolean =>
    subjectOf(open.wanted) === subjectOf(wanted);
  for (const open of copyRequests.filter(isSameSubject)) answer(turn, open.request, 'failed', true);
  const isNews = !isMet(turn, wanted);
  // A holder that can send but hears nothing would spread a mark that it cannot use, and so prevent the failover. A new mark
  // therefore waits for one round, which proves that a quorum answers.
  const isSent = wanted.kind !== 'behind' || !isNews;
  if (isSent) store(turn, wanted);
  const others = copyRequests.filter((open) => !isSameSubject(open));
  change(turn, { copyRequests: [...others, { request, wanted, isNews, isSent }] });
  sendHeartbeat(turn);
}

const subjectOf = (wanted: CopyChange): MemberId | string =>
  'site' in wanted ? wanted.site : wanted.kind;

function store(turn: Turn, wanted: CopyChange): void {
  if (wanted.kind === 'generation') return storeCopies(turn, { generation: wanted.value });
  if (!('site' in wanted)) return storeFloor(turn, wanted.value);
  const others = (turn.state.copies?.behind ?? []).filter((id) => id !== wanted.site);
  storeCopies(turn, { behind: wanted.kind === 'behind' ? [wanted.site, ...others] : others });
}

function refusalOf(turn: Turn, { wanted, token, isUnderstood }: CopyInput): ResultCode | null {
  const { state, context } = turn;
  const isOtherSite =
    !('site' in wanted) || (wanted.site !== context.self.id && isSiteId(context, wanted.site));
  if (context.config.mode === 'manual' || !isOtherSite) return 'invalid-argument';
  if (!runsService(turn)) return 'redirect';
  if (token !== null && token !== state.lease?.since) return 'term-outdated';
  if (!isUnderstood) return 'prerequisite-failed';
  return context.isJournalUsable ? null : 'failed';
}

const runsService = ({ state: { role, lease, commit, revokeRequest } }: Turn): boolean =>
  role === 'leader' && lease !== null && commit.wanted === 'granted' && revokeRequest === null;

function isMet({ state: { copies, floor } }: Turn, wanted: CopyChange): boolean {
  if ('site' in wanted) return isBehind(copies, wanted.site) === (wanted.kind === 'behind');
  return wanted.kind === 'generation'
    ? (copies?.generation ?? 0) >= wanted.value
    : floor?.value === wanted.value;
}

/**
 * Answers the requests after each step. Every change starts a new round, so a round that has renewed the lease has
 * carried all of them.
 */
export function settleCopyRequests(turn: Turn): void {
  const { copyRequests, copies, term, round } = turn.state;
  if (copyRequests.length === 0) return;
  if (!runsService(turn) || (copies?.term ?? 0) > term || !turn.context.isJournalUsable)
    return failCopyRequests(turn, 'failed');
  if (round?.isCounted !== true) return;
  for (const { request, wanted, isNews } of copyRequests.filter(({ isSent }) => isSent)) {
    const isStored = isMet(turn, wanted);
    if (isStored && isNews) logChange(turn, wanted);
    answer(turn, request, isStored ? 'success' : 'failed', true);
  }
  const waiting = copyRequests.filter(({ isSent }) => !isSent);
  for (const { wanted } of waiting) store(turn, wanted);
  change(turn, { copyRequests: waiting.map((open) => ({ ...open, isSent: true })) });
  if (waiting.length > 0) sendHeartbeat(turn);
}

/** A member that keeps no record, or has a newer one, acknowledges a heartbeat without storing the change. */
export function endRequestsInDoubt(turn: Turn, { command, handover }: PeerMessage): void {
  const { copies } = handover;
  if (command === 'ack' && copies === undefined) failCopyRequests(turn, 'prerequisite-failed');
  if (copies && isNewer(copies, turn.state.copies)) failCopyRequests(turn, 'failed');
}

export function failCopyRequests(turn: Turn, result: ResultCode): void {
  const { copyRequests } = turn.state;
  if (copyRequests.length === 0) return;
  for (const { request } of copyRequests) answer(turn, request, result, true);
  change(turn, { copyRequests: [] });
}

function logChange(turn: Turn, wanted: CopyChange): void {
  if (!('site' in wanted)) return;
  const site = nameOf(turn.context, wanted.site);
  if (wanted.kind === 'behind') {
    const message = `the copy of the data at ${site} is behind: that site cannot take over`;
    tell(turn, 'warning', { event: 'copy-behind', message, fields: { site } });
  } else {
    const message = `the copy of the data at ${site} is current again: that site can take over`;
    tell(turn, 'info', { event: 'copy-current', message, fields: { site } });
  }
}
