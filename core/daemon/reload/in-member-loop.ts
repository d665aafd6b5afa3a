/** Puts a new configuration into a running member, as one input of its loop. */
import { problem, type Problem } from '../../base/problem.ts';
import type { MemberEffect } from '../../ring/member/effect.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { ClusterPort, ClusterTicket } from '../../ring/member/ports.ts';
import {
  beginningTickets,
  reloadMember,
  reloadObstacles,
  type NewConfiguration,
} from '../../ring/member/reload.ts';

export interface RunningLoop {
  readonly member: Member;
  readonly cluster: ClusterPort | null;
  readonly defer: (afterMs: number, call: () => void) => void;
  /** Does nothing once the loop has stopped. */
  readonly react: (input: (moment: Moment) => readonly MemberEffect[]) => void;
}

/**
 * Applies the configuration between two inputs; `done` gets the reasons when it is refused. New
 * tickets are first loaded from the cluster, as at a start (R8).
 */
export function reloadInLoop(
  { member, cluster, defer, react }: RunningLoop,
  next: NewConfiguration,
  done: (reasons: readonly Problem[]) => void,
): void {
  const decide = (stored: ReadonlyMap<string, ClusterTicket> | null): void => {
    let reasons: readonly Problem[] = [stopped];
    react((moment) => {
      reasons = reloadObstacles(member, moment.now, next);
      return reasons.length > 0 ? [] : reloadMember(member, moment, next, stored);
    });
    cluster?.follow?.([...member.tickets.keys()]);
    done(reasons);
  };
  const names = beginningTickets(member, next);
  if (cluster === null || names.length === 0)
    defer(0, () => {
      decide(new Map());
    });
  else
    cluster.load(names, (loaded) => {
      decide(loaded.ok ? loaded.value : null);
    });
}

const stopped = problem('reload-stopped', 'the daemon is stopping');
