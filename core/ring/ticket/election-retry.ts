/** Calculates how long an election lasts, and when a site that has lost one stands again. */
import { type Instant, after, earliest, later } from '../../base/instant.ts';
import { jitterMs, longestJitterMs, rankedSites } from './election-times.ts';
import type { Election, TicketState } from './state.ts';
import type { TicketContext, Turn } from './turn.ts';

/** An election beside booth takes longer, because a booth leader may count its lease up to 1 s longer than its followers do. */
export const longestElectionMs = ({ timeoutMs }: TicketContext['config']): number =>
  timeoutMs + Math.min(timeoutMs, 1000);

export const RETRY_MS_MIN = 100;

/** After a split vote: until the rival has ended its election, has paused, and its next request has arrived. */
export const splitVoteMs = (config: TicketContext['config']): number =>
  longestElectionMs(config) + RETRY_MS_MIN + longestJitterMs(config) + config.timeoutMs;

/** Without a quorum the wait between elections doubles, up to 8 times the first one, or twice with a short lease. */
const BACK_OFF_DOUBLINGS_MAX = 4;

/**
 * The service is stopped, and no other site stands. A vote for one, or a higher term, is left from an earlier election, as of a site that
 * was cut off. A new term at once is then quicker than a pause, or than the wait for a member that may be down.
 */
export const isFirstTryOfMove = ({ grantRequest, failedElections }: TicketState): boolean =>
  grantRequest?.isHandedOver === true && failedElections === 0;

export function retryMoment(turn: Turn, election: Election, isNewTermEnough: boolean): Instant {
  const { now, config, random, self } = turn.context;
  const pause = after(now, RETRY_MS_MIN + jitterMs(turn.context));
  if (isNewTermEnough) return pause;
  const promised = earliest(election.refusals.map(({ retryAt }) => retryAt));
  const votesLeft = election.refusals.length > 0 ? promised : null;
  if (votesLeft !== null) return later(pause, votesLeft);
  // Where datagrams take longer than the jitter, random waits would split the votes again and again.
  const candidates = rankedSites(turn.context).filter((id) =>
    election.votes.some(({ candidate }) => candidate === id),
  );
  // No rival can win while this site has the lease, and a wait would use up the time for its renewal.
  if (candidates.length > 1 && turn.state.lease !== null) return now;
  if (candidates.length > 1) return after(pause, candidates.indexOf(self.id) * splitVoteMs(config));
  const doublingsMax = config.shortLeaseMs === undefined ? BACK_OFF_DOUBLINGS_MAX : 2;
  const tries = Math.min(turn.state.failedElections, doublingsMax);
  const backOffMs = config.timeoutMs * (0.5 + random.next() / 2) * 2 ** Math.max(0, tries - 1);
  return later(pause, after(later(now, election.startedAt), backOffMs));
}
