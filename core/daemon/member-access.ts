/** How the rest of a daemon reaches its member, whether that runs in the lease thread or in the same one. */
import type { Problem } from '../base/problem.ts';
import type { Member } from '../ring/member/model.ts';
import type { MemberNote } from '../ring/member/notes.ts';
import type { NewConfiguration } from '../ring/member/reload.ts';
import type { ChangeNotices } from './change-notices.ts';
import type { ProbeLine } from './network/probe-line.ts';

export interface MemberAccess {
  /** For reading only. After each `await`, begin at this object again: that brings it up to date. */
  readonly member: Member;
  readonly changes: ChangeNotices;
  readonly probes: Pick<ProbeLine, 'ping' | 'listen'>;
  /** `member` shows the result at once. */
  readonly note: (note: MemberNote) => void;
  /** Sets the tickets for which this site lets other sites stand for election first. */
  readonly yieldTickets: (tickets: ReadonlySet<string>) => void;
  /** Sets the held tickets for which another site is ready. */
  readonly noteSuccessors: (tickets: readonly string[]) => void;
  /** Reasons why this configuration cannot be put in force now; empty: it can. */
  readonly obstaclesTo: (next: NewConfiguration) => readonly Problem[];
  /**
   * Puts another configuration in force between two inputs, all of it or nothing. `done` gets the reasons
   * of a refusal; none: it is in force.
   */
  readonly reload: (next: NewConfiguration, done: (reasons: readonly Problem[]) => void) => void;
  /** Calls back when the services would survive a restart of this daemon, or when that cannot be arranged. */
  readonly prepareExit: (done: () => void) => void;
}
